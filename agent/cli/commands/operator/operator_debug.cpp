// `operator debug`: collects a cluster's state, logs and metrics over a period into one archive.

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <thread>

#include "agent/cli/allocations/streams.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/debug_bundle.hpp"
#include "agent/cli/text/text.hpp"
#include "agent/config/release.hpp"
#include "engine/base/duration.hpp"
#include "io/os/directory.hpp"

namespace drover::agent::cli {
namespace {

using namespace std::chrono_literals;
using schema::JsonValue;

std::atomic<bool> capture_has_ended{false};  // also set by the signal handler

// An agent whose log and profiles are collected.
struct Watched {
    std::string folder;
    Parameters parameters;
};

struct CapturePlan {
    Duration duration{}, interval{}, profile_duration{}, profile_interval{};
    std::int64_t event_index{};
    std::vector<Watched> servers{}, nodes{};
};

// Sanitizes an agent's name for use as a directory name, so that it cannot escape the bundle.
std::string folder_name(std::string name) {
    std::ranges::replace_if(name, [](char c) { return c == '/' || c < ' '; }, '_');
    return name.empty() || name.starts_with('.') ? "_" + name : name;
}

void choose_servers(const Invocation& invocation, CapturePlan& plan) {
    const auto members = invocation.api->get("/v1/agent/members");
    const std::string region = members ? text(members->json, "ServerRegion") : "";
    for (const std::string& wanted :
         split_at_commas({invocation.flags.value_or("server-id", "all")})) {
        const std::size_t before = plan.servers.size();
        if (wanted == "leader") plan.servers.push_back({"server/leader", {{"server_id", wanted}}});
        if (!members || wanted == "leader") continue;  // members.json records the error
        for (const JsonValue& one : list(members->json, "Members")) {
            const std::string name = text(one, "Name");
            if (!region.empty() && text(at(one, "Tags"), "region") != region) continue;
            if (wanted == "all" || name.starts_with(wanted) ||
                text(at(one, "Tags"), "id") == wanted)
                plan.servers.push_back({"server/" + folder_name(name), {{"server_id", name}}});
        }
        if (wanted != "all" && plan.servers.size() == before)
            throw CommandError{"No server with name or prefix \"" + wanted + "\" found"};
    }
}

void choose_nodes(const Invocation& invocation, CapturePlan& plan) {
    // Each log stream needs a connection, and an agent limits its connections.
    constexpr std::int64_t streams_max = 64;
    const Flags& flags = invocation.flags;
    const auto most = or_fail(flags.count("max-nodes", 10));
    const std::int64_t limit = most == 0 ? streams_max : std::min(most, streams_max);
    const Reply nodes = or_fail(invocation.api->list("/v1/nodes", {{"stale", "true"}}));
    const std::string* const node_class = flags.value("node-class");
    for (const std::string& wanted : split_at_commas({flags.value_or("node-id", "all")})) {
        bool is_found = wanted == "all";
        for (const JsonValue& one : elements(nodes.json)) {
            const std::string id = text(one, "ID");
            if (wanted == "all" ? text(one, "Status") == "down" : !id.starts_with(wanted)) continue;
            if (node_class != nullptr && text(one, "NodeClass") != *node_class) continue;
            is_found = true;
            if (std::ssize(plan.nodes) == limit) {
                std::cerr << "Warning: only the first " << limit << " nodes are captured\n";
                return;
            }
            plan.nodes.push_back({"client/" + folder_name(id), {{"node_id", id}}});
        }
        if (!is_found) throw CommandError{"No node(s) with prefix \"" + wanted + "\" found"};
    }
}

CapturePlan plan_capture(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    CapturePlan plan;
    plan.duration = or_fail(flags.duration("duration", 5min));
    plan.interval = or_fail(flags.duration("interval", std::min<Duration>(30s, plan.duration)));
    plan.profile_duration = or_fail(flags.duration("pprof-duration", 1s));
    plan.profile_interval = or_fail(flags.duration("pprof-interval", 30s));
    if (plan.interval > plan.duration || plan.interval == Duration{})
        throw CommandError{"-interval must be above 0 and at most -duration"};
    plan.event_index = or_fail(flags.count("event-index", 0));
    choose_nodes(invocation, plan);
    choose_servers(invocation, plan);
    return plan;
}

class Capture {
public:
    Capture(const Invocation& invocation, const CapturePlan& plan, DebugBundle& bundle)
        : flags_{invocation.flags}, api_{*invocation.api}, plan_{plan}, bundle_{bundle} {}

    void run() {
        std::vector<Watched> agents = plan_.servers;
        agents.insert(agents.end(), plan_.nodes.begin(), plan_.nodes.end());
        std::vector<std::thread> streams;
        for (const Watched& one : agents) streams.emplace_back([this, &one] { follow_log(one); });
        if (flags_.value_or("event-topic", "none") != "none")
            streams.emplace_back([this] { follow_events(); });
        const auto begin = std::chrono::steady_clock::now();
        const auto passed = [&] { return std::chrono::steady_clock::now() - begin; };
        save_cluster(agents);
        std::int64_t rounds = 0, profiles = 0;
        do {
            if (passed() >= plan_.interval * rounds) save_round(numbered(rounds++));
            if (plan_.profile_duration > 0s && passed() >= plan_.profile_interval * profiles &&
                (profiles == 0 || plan_.profile_interval > 0s))
                save_profiles(agents, numbered(profiles++));
            std::this_thread::sleep_for(20ms);
        } while (passed() < plan_.duration && !capture_has_ended);
        capture_has_ended = true;
        for (std::thread& stream : streams) stream.join();
    }

    [[nodiscard]] int unanswered() const { return unanswered_; }

private:
    static std::string numbered(std::int64_t count) {
        const std::string digits = std::to_string(count);
        return std::string(4 - std::min<std::size_t>(digits.size(), 4), '0') + digits;
    }

    void note(const std::string& name, const Error& error) {
        ++unanswered_;
        bundle_.add_text("errors.log", name + ": " + error.message + "\n");
        if (flags_.on("verbose")) std::cerr << name + ": " + error.message + "\n";
    }

    void save(const std::string& name, const std::string& path, Parameters parameters = {}) {
        if (flags_.on("stale")) parameters.emplace_back("stale", "true");
        auto reply = api_.get_despite(429, path, parameters);
        if (!reply) note(name, reply.error());
        bundle_.add_json(name, reply ? std::move(reply->json)
                                     : JsonValue::Object{{"error", reply.error().message}});
    }

    void save_cluster(const std::vector<Watched>& agents) {
        save("cluster/agent-self.json", "/v1/agent/self");
        save("cluster/members.json", "/v1/agent/members");
        save("cluster/leader.json", "/v1/status/leader");
        for (const std::string name : {"namespaces", "nodes", "regions"})
            save("cluster/" + name + ".json", "/v1/" + name);
        for (const Watched& one : agents) {
            if (capture_has_ended) return;
            save(one.folder + "/agent-host.json", "/v1/agent/host", one.parameters);
            export_log(one);
        }
    }

    void save_round(const std::string& round) {
        std::cout << "    Capture interval " << round << std::endl;
        const std::string folder = "interval/" + round + "/";
        const Parameters everywhere{{"namespace", "*"}};
        for (const std::string name : {"allocations", "deployments", "evaluations", "jobs"})
            save(folder + name + ".json", "/v1/" + name,
                 api_.namespace_name().empty() ? everywhere : Parameters{});
        save(folder + "nodes.json", "/v1/nodes");
        save(folder + "metrics.json", "/v1/metrics");
        save(folder + "csi-plugins.json", "/v1/plugins", {{"type", "csi"}});
        save(folder + "csi-volumes.json", "/v1/volumes", {{"type", "csi"}});
        save(folder + "operator-autopilot-health.json", "/v1/operator/autopilot/health");
        save(folder + "operator-raft.json", "/v1/operator/raft/configuration");
        save(folder + "operator-scheduler.json", "/v1/operator/scheduler/configuration");
    }

    void save_profiles(const std::vector<Watched>& agents, const std::string& round) {
        const std::string seconds =
            std::to_string(std::max<std::int64_t>(plan_.profile_duration / 1s, 1));
        for (const Watched& one : agents) {
            for (const std::string kind : {"goroutine", "heap", "profile"}) {
                const std::string name = one.folder + "/" + kind + "_" + round + ".prof";
                if (capture_has_ended) return;
                Parameters parameters = one.parameters;
                if (kind == "profile") parameters.emplace_back("seconds", seconds);
                const auto done =
                    api_.stream("/v1/agent/pprof/" + kind, parameters, [&](std::string_view piece) {
                        bundle_.add_bytes(name, std::string{piece});
                        return true;
                    });
                if (!done) note(name, done.error());
            }
        }
    }

    // Saves a log stream. Only complete lines are added, so that redaction never sees half a
    // secret.
    Result<void> save_log(ApiClient& api, const std::string& name, const std::string& path,
                          const Parameters& parameters) {
        constexpr std::size_t line_bytes_max = std::size_t{1} << 20;
        std::string rest;
        auto done = stream_objects(api, path, parameters, [&](const JsonValue& frame) {
            rest += frame_data(frame);
            const std::size_t whole =
                rest.size() > line_bytes_max ? rest.size() : rest.rfind('\n') + 1;
            if (whole > 0) bundle_.add_text(name, rest.substr(0, whole));
            rest.erase(0, whole);
            return !capture_has_ended;
        });
        bundle_.add_text(name, rest);
        return done;
    }

    void export_log(const Watched& agent) {
        if (!flags_.on("log-file-export")) return;
        Parameters parameters = agent.parameters;
        parameters.emplace_back("on_disk", "true");
        const std::string name = agent.folder + "/monitor_export.log";
        if (const auto done = save_log(api_, name, "/v1/agent/monitor/export", parameters); !done)
            note(name, done.error());
    }

    // Runs `read` until the capture ends. A read cannot be interrupted, so it has a short timeout
    // and the stream is reopened after each timeout.
    void keep_open(const std::string& name, const std::function<Result<void>(ApiClient&)>& read) {
        auto api = ApiClient::create(flags_, 2s);
        if (!api) return note(name, api.error());
        while (!capture_has_ended) {
            const auto done = read(*api);
            if (done) return;
            if (done.error().code != Errc::timed_out) return note(name, done.error());
        }
    }

    void follow_log(const Watched& agent) {
        Parameters parameters = agent.parameters;
        parameters.emplace_back("log_level", flags_.value_or("log-level", "TRACE"));
        const std::string name = agent.folder + "/monitor.log";
        keep_open(name, [&](ApiClient& api) {
            return save_log(api, name, "/v1/agent/monitor", parameters);
        });
    }

    void follow_events() {
        const std::string name = "cluster/eventstream.json";
        std::int64_t next = plan_.event_index;
        keep_open(name, [&](ApiClient& api) {
            Parameters parameters{{"index", std::to_string(next)}};
            for (const std::string& topic : split_at_commas(flags_.values("event-topic")))
                parameters.emplace_back("topic", topic == "all" ? "*" : topic);
            const std::int64_t first = next;
            return stream_objects(api, "/v1/event/stream", parameters,
                                  [&](const JsonValue& message) {
                                      if (integer(message, "Index") < first)
                                          return !capture_has_ended;
                                      for (const JsonValue& event : list(message, "Events"))
                                          bundle_.add_json(name, event, false);
                                      if (message.find("Index") != nullptr)
                                          next = integer(message, "Index") + 1;
                                      return !capture_has_ended;
                                  });
        });
    }

    const Flags& flags_;
    ApiClient& api_;
    const CapturePlan& plan_;
    DebugBundle& bundle_;
    std::atomic<int> unanswered_{0};
};

// The first SIGINT or SIGTERM ends the capture early. A second one terminates the process.
int capture_into(DebugBundle& bundle, const Invocation& invocation, const CapturePlan& plan) {
    capture_has_ended = false;
    const auto end_early = [](int signal) {
        capture_has_ended = true;
        std::signal(signal, SIG_DFL);
    };
    const auto on_interrupt = std::signal(SIGINT, end_early);
    const auto on_terminate = std::signal(SIGTERM, end_early);
    Capture capture{invocation, plan, bundle};
    capture.run();
    std::signal(SIGINT, on_interrupt);
    std::signal(SIGTERM, on_terminate);
    return capture.unanswered();
}

int operator_debug(const Invocation& invocation) {
    constexpr int not_written = 2;
    const auto plan =
        in_context("Error preparing the capture", [&] { return plan_capture(invocation); });
    // The bundle is named like Nomad's, because scripts and tools look for that name.
    const std::string name = utc_clock_text("nomad-debug-%Y-%m-%d-%H%M%SZ");
    const std::string* const output = invocation.flags.value("output");
    std::error_code ignored;  // the call below reports any failure
    if (output != nullptr) std::filesystem::create_directories(*output, ignored);
    const std::string folder = output != nullptr ? *output + "/" + name : name + ".part";
    if (!os::make_directory(folder, 0700))
        return report_error("Error creating " + folder + ": " + std::strerror(errno), not_written);
    std::vector<std::string> secrets;
    for (const auto& [header, value] : invocation.api->options().headers) secrets.push_back(value);
    DebugBundle bundle{folder, std::move(secrets)};
    const JsonValue::Object settings{{"Release", std::string{release}},
                                     {"Servers", std::to_string(plan.servers.size())},
                                     {"Clients", std::to_string(plan.nodes.size())},
                                     {"Interval", drover::duration_text(plan.interval)},
                                     {"Duration", drover::duration_text(plan.duration)}};
    bundle.add_json("cluster/cli-flags.json", settings);
    std::cout << "Starting debugger...\n\n";
    for (const auto& [key, value] : settings) std::cout << key << ": " << *value.text() << "\n";
    std::cout << "\nCapturing cluster data..." << std::endl;
    if (const int count = capture_into(bundle, invocation, plan); count > 0)
        std::cerr << "Warning: " << count << " requests failed; errors.log names them\n";
    auto done = bundle.finish();
    if (output == nullptr) {
        if (done) done = bundle.pack(name + ".tar.gz", name);
        std::filesystem::remove_all(folder, ignored);
    }
    if (!done)
        return report_error("Error writing the capture: " + done.error().message, not_written);
    std::cout << (output != nullptr ? "Created debug directory: " + folder
                                    : "Created debug archive: " + name + ".tar.gz")
              << "\n";
    return 0;
}

std::vector<FlagSpec> debug_flags() {
    std::vector<FlagSpec> flags{
        {"duration", true, "duration of the capture (default 5m)"},
        {"interval", true, "time between captures of the cluster's state (default 30s)"},
        {"log-level", true, "log level to capture (default TRACE)"},
        {"log-include-location", false, ""},
        {"log-file-export", false, "include each agent's log_file"},
        {"log-lookback", true, ""},
        {"server-id", true,
         "comma-separated names of the servers to capture, \"leader\", or \"all\" (default)"},
        {"node-id", true, "comma-separated IDs of the nodes to capture, or \"all\" (default)"},
        {"node-class", true, "capture only nodes of this class"},
        {"max-nodes", true, "maximum number of nodes to capture (default 10, at most 64)"},
        {"event-topic", true,
         "events to capture: \"all\", \"none\" (default), or topics such as Job:web,Node"},
        {"event-index", true, "capture events starting at this index"},
        {"pprof-duration", true,
         "duration of each CPU profile (default 1s); 0s disables profiling"},
        {"pprof-interval", true, "time between profiles (default 30s)"},
        {"stale", false, "allow stale reads, which work even if the cluster has no leader"},
        {"output", true,
         "write the capture to a subdirectory of this directory instead of an archive"},
        {"verbose", false, "print the requests that fail"}};
    for (const char* const idle :
         {"consul-http-addr", "consul-auth", "consul-token", "consul-token-file",
          "consul-client-cert", "consul-client-key", "consul-ca-cert", "consul-ca-path",
          "vault-address", "vault-token", "vault-ca-cert", "vault-ca-path", "vault-client-cert",
          "vault-client-key"})
        flags.push_back({idle, true, ""});
    return flags;
}

}  // namespace

std::vector<Command> operator_debug_commands() {
    return {
        {.names = {"operator debug", "debug"},
         .summary = "Collect state, logs and metrics of a cluster into an archive",
         .help =
             "The command writes nomad-debug-<time>.tar.gz to the current directory, with the same "
             "layout as Nomad's debug archive. Ctrl-C ends the capture early and keeps the data "
             "collected so far.\n\nTokens, keys, passwords, environment variables, templates, "
             "payloads and driver configuration are replaced by <redacted>. Names, addresses, "
             "metadata and log lines are kept, so review the archive before you share it.",
         .exits = "0 success, 1 error, 2 the archive could not be written",
         .flags = debug_flags(),
         .run = operator_debug}};
}

}  // namespace drover::agent::cli
