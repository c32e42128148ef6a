// Commands that change a node: its drain and its eligibility.
#include <chrono>
#include <iostream>
#include <map>
#include <optional>
#include <set>
#include <thread>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/waits.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/simulator.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr std::int64_t default_deadline_ns = 3'600'000'000'000;
constexpr std::chrono::milliseconds poll_interval{1000};

// The node that is named, or the agent's own.
JsonValue find_node(const Invocation& invocation) {
    const bool self = invocation.flags.on("self");
    if (self == !invocation.arguments().empty())
        throw CommandError{"Name one node, or use -self for the agent's own node"};
    return node_by_prefix(invocation,
                          self ? own_node_id(*invocation.api) : invocation.arguments()[0]);
}

// Tells what changes on a node that is drained, until nothing is left to wait for.
class DrainMonitor {
public:
    DrainMonitor(ApiClient& api, const JsonValue& node)
        : api_{api},
          id_{text(node, "ID")},
          ignores_system_{truth(at(node, "DrainStrategy"), "IgnoreSystemJobs")} {}

    int follow() {
        line("Monitoring node \"" + id_ + "\": Ctrl-C to detach monitoring");
        WaitMonitor waits{api_, node_scope(id_), ""};
        while (true) {
            const auto node = api_.get("/v1/node/" + id_);
            const auto allocations = api_.get("/v1/node/" + id_ + "/allocations");
            if (!node) return report_error("Error monitoring node: " + node.error().message);
            if (!allocations) {
                return report_error("Error monitoring allocations: " + allocations.error().message);
            }
            const std::size_t running = tell_allocations(allocations->json);
            tell_node(node->json);
            if (complete_ && running == 0) {
                line("All allocations on node \"" + id_ + "\" have stopped");
                return 0;
            }
            if (canceled_) return 0;
            waits.poll();
            std::this_thread::sleep_for(poll_interval);
        }
    }

private:
    static void line(const std::string& what) {
        std::cout << clock_text() << ": " << on_one_line(what) << std::endl;
    }

    void tell_node(const JsonValue& node) {
        if (truth(node, "Drain") || complete_) return;
        canceled_ = text(at(node, "LastDrain"), "Status") == "canceled";
        complete_ = !canceled_;
        line(canceled_ ? "Node \"" + id_ + "\" drain was canceled"
                       : "Drain complete for node " + id_);
    }

    // How many still run that the drain waits for.
    std::size_t tell_allocations(const JsonValue& allocations) {
        std::size_t running = 0;
        if (allocations.array() == nullptr) return 0;
        for (const auto& one : *allocations.array()) {
            const std::string& status = text(one, "ClientStatus");
            const std::string type = text(at(one, "Job"), "Type");
            const bool on_every_node = type == "system" || type == "sysbatch";
            if (ignores_system_ && on_every_node) continue;
            if (status == "pending" || status == "running") ++running;
            tell_allocation(one, status);
        }
        return running;
    }

    void tell_allocation(const JsonValue& one, const std::string& status) {
        const std::string id = text(one, "ID");
        if (truth(at(one, "DesiredTransition"), "Migrate") && marked_.insert(id).second &&
            (status == "pending" || status == "running")) {
            line("Alloc \"" + id + "\" marked for migration");
        }
        const auto known = statuses_.find(id);
        if (known == statuses_.end()) {
            statuses_.emplace(id, status);
            return;
        }
        if (known->second == status) return;
        line("Alloc \"" + id + "\" status " + known->second + " -> " + status);
        known->second = status;
    }

    ApiClient& api_;
    std::string id_;
    bool ignores_system_;
    bool complete_ = false;
    bool canceled_ = false;
    std::map<std::string, std::string> statuses_;
    std::set<std::string> marked_;
};

struct DrainOrder {
    bool enable{};
    std::int64_t deadline_ns = default_deadline_ns;
};

// What the flags ask for; an error names those that do not go together.
DrainOrder read_order(const Flags& flags) {
    DrainOrder order{flags.on("enable") || flags.on("what-if")};
    const auto* deadline = flags.value("deadline");
    const int deadlines = (deadline != nullptr ? 1 : 0) + (flags.on("force") ? 1 : 0) +
                          (flags.on("no-deadline") ? 1 : 0);
    if (order.enable == flags.on("disable"))
        throw CommandError{"Either the '-enable' or '-disable' flag must be set"};
    if (deadlines > 1)
        throw CommandError{
            "-deadline, -force and -no-deadline exclude each other; give one of them"};
    if (!order.enable && deadlines > 0)
        throw CommandError{"-disable cancels a drain and cannot be combined with a deadline"};
    if (flags.on("force")) order.deadline_ns = -1;
    if (flags.on("no-deadline")) order.deadline_ns = 0;
    if (deadline == nullptr) return order;
    const auto parsed = parse_duration(*deadline);
    if (!parsed || parsed->count() <= 0)
        throw CommandError{"-deadline is \"" + *deadline +
                           "\"; give a duration above zero, such as 30m"};
    order.deadline_ns = parsed->count();
    return order;
}

JsonValue read_meta(const Flags& flags) {
    JsonValue::Object meta = meta_of(flags);
    if (const auto* message = flags.value("m")) meta.emplace(meta.begin(), "message", *message);
    return meta;
}

JsonValue drain_body(const Flags& flags, const std::string& id, const DrainOrder& order,
                     JsonValue meta) {
    JsonValue spec;
    if (order.enable) {
        spec = JsonValue::Object{{"Deadline", order.deadline_ns},
                                 {"IgnoreSystemJobs", flags.on("ignore-system")}};
    }
    return JsonValue::Object{{"NodeID", id},
                             {"DrainSpec", std::move(spec)},
                             {"MarkEligible", !order.enable && !flags.on("keep-ineligible")},
                             {"Meta", std::move(meta)}};
}

int predict_drain(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    if (flags.on("disable") || flags.on("monitor"))
        return report_error("-what-if predicts a new drain; leave out -disable and -monitor",
                            simulation_error);
    const DrainOrder order = read_order(flags);
    const JsonValue node = find_node(invocation);
    const std::int64_t ns = order.deadline_ns;
    const std::string deadline = ns < 0 ? "force" : ns == 0 ? "none" : std::to_string(ns) + "ns";
    std::vector<std::string> options{"--drain=" + text(node, "ID"), "--drain-deadline=" + deadline};
    if (flags.on("ignore-system")) options.emplace_back("--ignore-system");
    if (flags.on("json")) options.emplace_back("--json");
    return run_what_if(invocation, std::move(options));
}

int node_drain(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    if (flags.on("what-if"))
        return reporting_errors(simulation_error, [&] { return predict_drain(invocation); });
    if (flags.on("json") || flags.value("max-outage") != nullptr)
        return report_error("-json and -max-outage need -what-if");
    const bool only_watches = flags.on("monitor") && !flags.on("enable") && !flags.on("disable");
    const DrainOrder order = only_watches ? DrainOrder{} : read_order(flags);
    JsonValue meta = read_meta(flags);
    const JsonValue node = find_node(invocation);
    const std::string id = text(node, "ID");
    if (only_watches) {
        if (truth(node, "Drain")) return DrainMonitor{*invocation.api, node}.follow();
        std::cout << "No drain strategy set for node " << id << "\n";
        return 0;
    }
    const std::string verb = order.enable ? "enable" : "disable";
    if (!confirms(invocation,
                  "Are you sure you want to " + verb + " drain mode for node \"" + id + "\"?")) {
        std::cout << "Canceling drain toggle\n";
        return 0;
    }
    or_fail(invocation.api->put("/v1/node/" + id + "/drain",
                                drain_body(flags, id, order, std::move(meta))),
            "Error updating drain specification");
    std::cout << "Node \"" << id << "\" drain strategy " << (order.enable ? "set" : "unset")
              << std::endl;
    if (!order.enable || flags.on("detach")) return 0;
    const Reply draining = or_fail(invocation.api->get("/v1/node/" + id), "Error querying node");
    return DrainMonitor{*invocation.api, draining.json}.follow();
}

int node_eligibility(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    if (flags.on("enable") == flags.on("disable")) {
        return report_error("Either the '-enable' or '-disable' flag must be set");
    }
    const JsonValue node = find_node(invocation);
    const std::string id = text(node, "ID");
    const char* const eligibility = flags.on("enable") ? "eligible" : "ineligible";
    or_fail(invocation.api->put("/v1/node/" + id + "/eligibility",
                                JsonValue::Object{{"NodeID", id}, {"Eligibility", eligibility}}),
            "Error updating scheduling eligibility");
    std::cout << "Node \"" << id << "\" scheduling eligibility set: " << eligibility
              << " for scheduling\n";
    return 0;
}

// A purged node can still be waited for, so a full ID is not looked up.
int node_fence(const Invocation& invocation) {
    std::string id = invocation.arguments()[0];
    if (!Uuid::from_text(id)) id = text(node_by_prefix(invocation, id), "ID");
    or_fail(invocation.api->put("/v1/node/" + id + "/fence", JsonValue::Object{}),
            "Error fencing the node");
    std::cout << "Node \"" << id << "\" is fenced: its lost allocations count as ended\n";
    return 0;
}

int node_gc(const Invocation& invocation) {
    const JsonValue node = find_node(invocation);
    const auto done =
        invocation.api->put("/v1/client/gc", JsonValue::Object{}, {{"node_id", text(node, "ID")}});
    return done ? 0 : report_error("Error collecting garbage: " + done.error().message);
}

int node_abandon_cluster(const Invocation& invocation) {
    or_fail(invocation.api->put("/v1/client/abandon-cluster", JsonValue::Object{}),
            "Error abandoning the cluster");
    std::cout << "The node joins the servers that it reaches, and stops the allocations that they "
                 "do not have.\nTheir files stay until `drover node gc -self` removes them.\n";
    return 0;
}

}  // namespace

std::vector<Command> node_change_commands() {
    return {
        {.names = {"node drain", "node-drain"},
         .usage = "[options] [node]",
         .summary = "Drain a node: migrate its allocations to other nodes",
         .help =
             "A draining node receives no new allocations. Service allocations migrate according "
             "to their migrate blocks, batch allocations may run to completion, and system "
             "allocations are stopped last. Allocations that still run at the deadline are "
             "stopped. Without -detach, the command reports progress until the node is empty.",
         .flags = {{"enable", false, "start a drain, or update the current drain"},
                   {"disable", false, "cancel the drain and make the node eligible again"},
                   {"deadline", true, "maximum duration of the drain (default 1h)"},
                   {"force", false, "stop all allocations immediately"},
                   {"no-deadline", false, "drain without a time limit"},
                   {"ignore-system", false, "leave system jobs running"},
                   {"keep-ineligible", false, "with -disable: keep the node ineligible"},
                   {"m", true, "message to record with the drain"},
                   {"meta", true, "metadata to record with the drain, as key=value; repeatable"},
                   {"monitor", false, "only report the progress of a drain"},
                   {"detach", false, "return as soon as the drain has begun"},
                   what_if_flag,
                   max_outage_flag,
                   {"json", false, "with -what-if: print the prediction as JSON"},
                   this_node_flag,
                   yes_flag},
         .run = node_drain},
        {.names = {"node eligibility", "node-eligibility"},
         .usage = "[options] [node]",
         .summary = "Set whether a node is eligible for new allocations",
         .flags = {{"enable", false, "make the node eligible for new allocations"},
                   {"disable", false,
                    "make the node ineligible; its existing allocations keep running"},
                   this_node_flag},
         .run = node_eligibility},
        {.names = {"node fence"},
         .usage = "[options] <node>",
         .summary = "Declare that a node's machine is off, and end the waits for it",
         .help = "Replacements wait for an unreachable node if their group has "
                 "stop_on_client_after or an exclusive CSI volume, or after a restore. This "
                 "command lets them start at once. Switch the machine off first: if it still runs, "
                 "two copies run and may write to one volume. Name a purged node by its full ID.",
         .run = node_fence},
        {.names = {"node abandon-cluster"},
         .summary = "Let a node whose cluster is lost join a new cluster",
         .help = "A node that has allocations does not register with servers that belong to a "
                 "different cluster. After this command, the node joins those servers and stops "
                 "its tasks. Point -address at the node's own agent.",
         .run = node_abandon_cluster},
        {.names = {"node gc"},
         .usage = "[options] [node]",
         .summary = "Garbage-collect the files of a node's terminal allocations",
         .flags = {this_node_flag},
         .run = node_gc},
    };
}

}  // namespace drover::agent::cli
