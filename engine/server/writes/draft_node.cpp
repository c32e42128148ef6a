// Requests of nodes about themselves, and about nodes. See draft.hpp.
#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "engine/control/watchers/node_changes.hpp"
#include "engine/scheduler/feasible/node_class.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/allocation_ends.hpp"
#include "engine/schema/objects/disk_problem.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::server {
namespace {

tl::unexpected<Error> no_such_node(const std::string& id) {
    return fail(Errc::not_found, "node not found: " + state::to_uuid(id).text() +
                                     "; its agent registers it when it starts");
}

Result<void> check_registration(const schema::Node& node) {
    if (!Uuid::from_raw(node.id())) {
        return fail(Errc::invalid_argument, "node.id is not a UUID of 16 bytes");
    }
    if (node.name().empty()) return fail(Errc::invalid_argument, "node.name is empty");
    if (node.datacenter().empty()) return fail(Errc::invalid_argument, "node.datacenter is empty");
    if (node.secret_id().empty()) return fail(Errc::invalid_argument, "node.secret_id is empty");
    return {};
}

// Below that level any name will do.
Result<void> check_pool_of(const state::StateView& view, const schema::Node& node) {
    if (node.node_pool() == state::all_nodes &&
        state::effective_level(view.feature_level()) >= state::names_level) {
        return fail(Errc::invalid_argument,
                    "node.node_pool is \"all\", which every node is in; name another one, or "
                    "leave it out for \"default\"");
    }
    return state::may_name_pool(view.tables(), node.node_pool())
               ? Result<void>{}
               : check_pool_name(node.node_pool());
}

void copy_evaluations(std::vector<schema::Evaluation> from,
                      google::protobuf::RepeatedPtrField<schema::Evaluation>& to) {
    for (schema::Evaluation& evaluation : from) *to.Add() = std::move(evaluation);
}

using DeviceInstance = std::tuple<std::string, std::string, std::string, std::string, bool>;

std::set<DeviceInstance> instances_of(const schema::Node& node) {
    std::set<DeviceInstance> all;
    for (const auto& devices : node.node_resources().devices()) {
        for (const auto& one : devices.instances()) {
            all.emplace(devices.vendor(), devices.type(), devices.name(), one.id(), one.healthy());
        }
    }
    return all;
}

// Those that tasks may have to themselves, wherever they are.
std::set<std::uint32_t> cores_of(const schema::Node& node) {
    const auto& cores = node.node_resources().cpu().reservable_cpu_cores();
    return {cores.begin(), cores.end()};
}

// What the scheduler would decide differently by; plain CPU and memory are capacity, and blocked
// evaluations hear of that. Instances of devices and single cores are no part of the class.
bool looks_different(const schema::Node& a, const schema::Node& b) {
    return a.computed_class() != b.computed_class() || a.name() != b.name() ||
           instances_of(a) != instances_of(b) || cores_of(a) != cores_of(b);
}

std::string fingerprint_bytes(const schema::Node& node) {
    schema::Node parts;
    parts.set_http_addr(node.http_addr());
    *parts.mutable_attributes() = node.attributes();
    *parts.mutable_meta() = node.meta();
    *parts.mutable_drivers() = node.drivers();
    *parts.mutable_node_resources() = node.node_resources();
    return parts.SerializeAsString();
}

// An agent sends the latest log index that it knows as modify_index; before 0.4.0 it sends none. A
// registration that waited in a paused server must not undo a later one. An agent that still waits
// for the answer tries again with the index of the refusal.
bool may_be_outdated(const schema::Node& node, const schema::Node& stored) {
    if (node.modify_index() == 0 || node.modify_index() >= stored.modify_index()) return false;
    return looks_different(stored, node) || fingerprint_bytes(stored) != fingerprint_bytes(node);
}

// System jobs have no reschedule policy, so a registration brings back those that the node lacks.
// One that has crashed the agent stays away, or each start of the agent would bring it back.
std::vector<schema::Evaluation> missing_system_jobs(const DraftContext& context,
                                                    const schema::Node& node) {
    struct Held {
        std::int64_t live{};
        bool quarantined{};
    };
    std::map<state::JobKey, Held> held;
    for (const state::AllocationPtr& row : context.view.allocations_on(state::to_uuid(node.id()))) {
        if (row->job->type() != "system") continue;
        Held& job = held[state::key_of(*row->job)];
        if (!row->terminal()) ++job.live;
        const bool is_quarantined =
            row->body.client_description().starts_with(schema::crash_quarantine_prefix);
        if (is_quarantined && row->body.next_allocation().empty()) job.quarantined = true;
    }
    auto evaluations = control::node_evaluations(context.view, node, context.mint);
    std::erase_if(evaluations, [&](const schema::Evaluation& evaluation) {
        const state::JobKey key{evaluation.namespace_(), evaluation.job_id()};
        const state::JobPtr job = context.view.job(key);
        if (!job || job->type() != "system") return true;
        std::int64_t wanted = 0;
        for (const auto& one : job->task_groups()) wanted += one.has_count() ? one.count() : 1;
        return held[key].quarantined || held[key].live >= wanted;
    });
    return evaluations;
}

bool has_one_of(const state::StateView& view, const schema::ServerIds& servers) {
    return std::ranges::any_of(servers.raft_ids(),
                               [&](std::uint64_t id) { return view.server(id) != nullptr; });
}

constexpr const char* disk_subsystem = "Storage";
constexpr const char* disk_recovered = "Node has disk space again";

bool last_disk_event_is_a_problem(const schema::Node& node) {
    for (auto event = node.events().rbegin(); event != node.events().rend(); ++event) {
        if (event->subsystem() == disk_subsystem) return event->message() != disk_recovered;
    }
    return false;
}

// A registration cannot add an event, so the heartbeat that follows it does. The status stays.
Draft draft_disk_event(const DraftContext& context, const schema::Node& node) {
    const std::string problem{schema::disk_problem(node)};
    if (problem.empty() != last_disk_event_is_a_problem(node)) return Draft{nullptr};
    auto entry = entry_for(context);
    auto& body = *entry->mutable_change_node_status();
    body.set_node_id(node.id());
    body.set_status(node.status());
    body.set_updated_at_s(node.status_updated_at());
    control::add_node_event(
        *body.mutable_event(), disk_subsystem,
        problem.empty() ? disk_recovered : "Node takes no new allocations: " + problem,
        context.mint.wall);
    return Draft{sealed(std::move(entry))};
}

// The entry for a disk event restates the node's status, and the one for a missing pool restates
// the whole node. If either is dropped, a later heartbeat writes it.
bool restates_node(const state::StateView& view, const schema::Entry& entry) {
    if (entry.has_register_node()) {
        const schema::Node& copy = entry.register_node().node();
        const state::NodePtr node = view.node(state::to_uuid(copy.id()));
        return node && node->modify_index() == copy.modify_index();
    }
    if (!entry.has_change_node_status()) return false;
    const schema::NodeStatusChange& change = entry.change_node_status();
    const state::NodePtr node = view.node(state::to_uuid(change.node_id()));
    return node && node->status() == change.status() &&
           node->status_updated_at() == change.updated_at_s();
}

const std::string* registering_node(const schema::Request& request) {
    return &request.register_node().node().id();
}

bool known_status(const std::string& status) {
    return status == "initializing" || status == "ready" || status == "down" ||
           status == "disconnected";
}

Result<Draft> draft_register_node(const DraftContext& context) {
    const auto& request = context.request.register_node();
    if (const auto checked = check_registration(request.node()); !checked) {
        return tl::unexpected{checked.error()};
    }
    auto entry = entry_for(context);
    auto& body = *entry->mutable_register_node();
    schema::Node& node = *body.mutable_node();
    node = request.node();
    if (node.node_pool().empty()) node.set_node_pool("default");
    if (const auto checked = check_pool_of(context.view, node); !checked) {
        return tl::unexpected{checked.error()};
    }
    body.set_create_node_pool(state::effective_level(context.view.feature_level()) >=
                              state::names_level);
    node.set_status_updated_at(context.mint.wall.value() / 1'000'000'000);
    node.set_computed_class(scheduler::computed_class(node));
    const state::NodePtr stored = context.view.node(state::to_uuid(node.id()));
    if (!stored && request.has_owner() && !has_one_of(context.view, request.owner())) {
        return fail(Errc::conflict,
                    "node " + state::to_uuid(node.id()).text() +
                        " holds allocations of a cluster that these servers do not know; restore "
                        "its snapshot, or run `drover node abandon-cluster` on the node");
    }
    if (!stored) {
        // Only a heartbeat makes a node ready.
        node.set_status("initializing");
        return Draft{sealed(std::move(entry))};
    }
    if (!stored->secret_id().empty() && stored->secret_id() != node.secret_id()) {
        return fail(Errc::permission_denied,
                    "node.secret_id does not match the registered one of node " +
                        state::to_uuid(node.id()).text() +
                        "; a copied data_dir needs an id of its own");
    }
    if (may_be_outdated(node, *stored)) {
        return fail(Errc::timed_out, "node.modify_index is " + std::to_string(node.modify_index()) +
                                         ", and the node was changed at index " +
                                         std::to_string(stored->modify_index()) +
                                         "; register it again with that index");
    }
    node.set_modify_index(stored->modify_index());
    node.set_status(stored->status());
    const bool has_space_again =
        !schema::disk_problem(*stored).empty() && schema::disk_problem(node).empty();
    if (stored->status() == "down" || has_space_again || looks_different(*stored, node)) {
        copy_evaluations(control::node_evaluations(context.view, node, context.mint),
                         *body.mutable_evaluations());
    } else if (state::ready_for_placement(*stored)) {
        copy_evaluations(missing_system_jobs(context, node), *body.mutable_evaluations());
    }
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_purge_node(const DraftContext& context) {
    const state::NodePtr node = context.view.node(state::to_uuid(context.request.purge_node()));
    if (!node) return no_such_node(context.request.purge_node());
    auto entry = entry_for(context);
    entry->mutable_purge_node()->set_node_id(node->id());
    copy_evaluations(control::node_evaluations(context.view, *node, context.mint),
                     *entry->mutable_purge_node()->mutable_evaluations());
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_evaluate_node(const DraftContext& context) {
    const state::NodePtr node = context.view.node(state::to_uuid(context.request.evaluate_node()));
    if (!node) return no_such_node(context.request.evaluate_node());
    auto entry = entry_for(context);
    auto& evaluations = *entry->mutable_upsert_evaluations()->mutable_evaluations();
    copy_evaluations(control::node_evaluations(context.view, *node, context.mint), evaluations);
    return Draft{evaluations.empty() ? nullptr : sealed(std::move(entry))};
}

Result<Draft> draft_node_status(const DraftContext& context) {
    const auto& request = context.request.update_node_status();
    const state::NodePtr node = context.view.node(state::to_uuid(request.node_id()));
    if (!node) return no_such_node(request.node_id());
    if (!known_status(request.status())) {
        return fail(Errc::invalid_argument, "status is \"" + request.status() +
                                                "\"; it can be initializing, ready, down or "
                                                "disconnected");
    }
    if (!state::may_name_pool(context.view.tables(), node->node_pool())) {
        // Its registration was on its way when pools became objects: it is made good for.
        auto entry = entry_for(context);
        *entry->mutable_register_node()->mutable_node() = *node;
        entry->mutable_register_node()->set_create_node_pool(true);
        return Draft{sealed(std::move(entry))};
    }
    const std::string status = control::granted_status(context.view, *node, request.status());
    if (status == node->status()) {
        const Draft confirmation = draft_restore_confirmation(context);
        return confirmation.entry ? confirmation : draft_disk_event(context, *node);
    }
    auto entry = entry_for(context);
    auto& body = *entry->mutable_change_node_status();
    body.set_node_id(node->id());
    body.set_status(status);
    body.set_updated_at_s(context.mint.wall.value() / 1'000'000'000);
    if (node->status() == "down") {
        control::add_node_event(*body.mutable_event(), "Cluster", "Node re-registered",
                                context.mint.wall);
    }
    if (control::status_change_matters(node->status(), status)) {
        copy_evaluations(control::node_evaluations(context.view, *node, context.mint),
                         *body.mutable_evaluations());
    }
    return Draft{sealed(std::move(entry))};
}

const char* drain_event(const schema::Node& node, bool begins) {
    if (!begins) return "Node drain disabled";
    return node.has_drain_strategy() ? "Node drain strategy updated" : "Node drain strategy set";
}

// The deadline is an instant from here on: whoever leads by then reads the same one.
void fill_strategy(schema::DrainStrategy& strategy, const schema::DrainSpec& spec,
                   const schema::Node& node, WallTime wall) {
    const bool goes_on = node.has_drain_strategy();
    strategy.set_deadline(spec.deadline());
    strategy.set_ignore_system_jobs(spec.ignore_system_jobs());
    strategy.set_started_at(goes_on ? node.drain_strategy().started_at() : wall.value());
    if (spec.deadline() < 0) strategy.set_force_deadline(wall.value());
    if (spec.deadline() > 0) {
        strategy.set_force_deadline((wall + Duration{spec.deadline()}).value());
    }
}

Result<Draft> draft_node_drain(const DraftContext& context) {
    const auto& request = context.request.update_node_drain();
    const state::NodePtr node = context.view.node(state::to_uuid(request.node_id()));
    if (!node) return no_such_node(request.node_id());
    const bool begins = request.has_spec();
    const bool changes = begins || node->has_drain_strategy() ||
                         (request.mark_eligible() && !state::ready_for_placement(*node));
    if (!changes) return Draft{nullptr};
    auto entry = entry_for(context);
    auto& body = *entry->mutable_change_node_drain();
    body.set_node_id(node->id());
    body.set_updated_at_ns(context.mint.wall.value());
    *body.mutable_meta() = request.meta();
    control::add_node_event(*body.mutable_event(), "Drain", drain_event(*node, begins),
                            context.mint.wall);
    if (begins) {
        fill_strategy(*body.mutable_strategy(), request.spec(), *node, context.mint.wall);
    } else {
        body.set_outcome("canceled");
        body.set_mark_eligible(request.mark_eligible());
        if (request.mark_eligible()) {
            copy_evaluations(control::node_evaluations(context.view, *node, context.mint),
                             *body.mutable_evaluations());
        }
    }
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_node_eligibility(const DraftContext& context) {
    const auto& request = context.request.update_node_eligibility();
    const state::NodePtr node = context.view.node(state::to_uuid(request.node_id()));
    if (!node) return no_such_node(request.node_id());
    const std::string& wanted = request.eligibility();
    if (wanted != "eligible" && wanted != "ineligible") {
        return fail(Errc::invalid_argument,
                    "eligibility is \"" + wanted + "\"; it can be eligible or ineligible");
    }
    if (wanted == "eligible" && node->has_drain_strategy()) {
        return fail(Errc::invalid_argument,
                    "can not set node's scheduling eligibility to eligible while it is draining");
    }
    if (node->scheduling_eligibility() == wanted) return Draft{nullptr};
    auto entry = entry_for(context);
    auto& body = *entry->mutable_change_node_eligibility();
    body.set_node_id(node->id());
    body.set_eligibility(wanted);
    control::add_node_event(*body.mutable_event(), "Cluster",
                            "Node marked as " + wanted + " for scheduling", context.mint.wall);
    if (wanted == "eligible") {
        copy_evaluations(control::node_evaluations(context.view, *node, context.mint),
                         *body.mutable_evaluations());
    }
    return Draft{sealed(std::move(entry))};
}

// A request that changes nothing writes no entry, so it must not overtake one that is in flight.
std::optional<std::uint64_t> scheduling_state(const state::StateView& view,
                                              const schema::Request& request) {
    const state::NodePtr node = view.node(state::to_uuid(
        request.has_update_node_drain() ? request.update_node_drain().node_id()
                                        : request.update_node_eligibility().node_id()));
    if (!node) return std::nullopt;
    return node->has_drain_strategy() ? 2 : node->scheduling_eligibility() == "eligible" ? 1 : 0;
}

constexpr SettledView settled_scheduling{scheduling_state, "the node is being changed; try again"};

}  // namespace

std::span<const Write> node_writes() {
    static constexpr std::array table{
        Write{schema::Request::kRegisterNode, OrderedView{registering_node}, draft_register_node,
              [](const AppliedWrite& written) {
                  fill_node_response(written, written.entry.register_node().evaluations());
              }},
        Write{schema::Request::kUpdateNodeStatus, RecheckedView{restates_node},
              draft_node_status,
              [](const AppliedWrite& written) {
                  fill_node_response(written, written.entry.change_node_status().evaluations());
              }},
        Write{schema::Request::kUpdateNodeEligibility, settled_scheduling, draft_node_eligibility,
              [](const AppliedWrite& written) {
                  fill_node_response(written,
                                     written.entry.change_node_eligibility().evaluations());
              }},
        Write{schema::Request::kUpdateNodeDrain, settled_scheduling, draft_node_drain,
              [](const AppliedWrite& written) {
                  fill_node_response(written, written.entry.change_node_drain().evaluations());
              }},
        // A purge evaluates every job on its node, also one that a plan in flight brings there.
        Write{schema::Request::kPurgeNode, FutureView{}, draft_purge_node,
              [](const AppliedWrite& written) {
                  fill_node_response(written, written.entry.purge_node().evaluations());
              }},
        Write{schema::Request::kFenceNode,
              ScheduledView{fence_awaits_plan,
                            "the scheduler has not marked the node's allocations as lost yet; "
                            "try again"},
              draft_fence_node,
              [](const AppliedWrite& written) {
                  fill_node_response(written,
                                     written.entry.fence_node().allocations().evaluations());
                  fill_node_response(written, written.entry.transition_allocations().evaluations());
              }},
        Write{schema::Request::kEvaluateNode, AppliedView{}, draft_evaluate_node,
              [](const AppliedWrite& written) {
                  fill_node_response(written, written.entry.upsert_evaluations().evaluations());
              }},
    };
    return table;
}

}  // namespace drover::server
