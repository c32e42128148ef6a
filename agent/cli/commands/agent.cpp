// `drover agent`: loads the configuration from files and flags, and runs the agent until a signal.

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <thread>

#include "agent/cli/agent_key_flags.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/first_steps.hpp"
#include "agent/cli/text/text.hpp"
#include "agent/config/beside_nomad.hpp"
#include "agent/config/config.hpp"
#include "agent/config/release.hpp"
#include "agent/daemon/agent.hpp"
#include "agent/daemon/service_manager.hpp"
#include "agent/log/log.hpp"
#include "agent/migration/undo.hpp"
#include "drivers/shared/plugin/config.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/strings.hpp"
#include "engine/hcl/value.hpp"
#include "io/os/path.hpp"
#include "io/os/process.hpp"
#include "io/os/processes/open_files.hpp"
#include "io/os/signals.hpp"

namespace drover::agent::cli {
namespace {

// A leaving leader first transfers leadership. The removal then takes at most one election.
constexpr Duration leave_timeout = std::chrono::seconds{10};

Result<void> take_duration(const Flags& flags, std::string_view flag, Duration& target) {
    const std::string* const given = flags.value(flag);
    if (given == nullptr) return {};
    const auto duration = parse_duration(*given);
    if (!duration || duration->count() <= 0) {
        return fail(Errc::invalid_argument, "-" + std::string{flag} + " \"" + *given +
                                                "\": write a duration such as 1s or 5m");
    }
    target = *duration;
    return {};
}

template <class Integer>
Result<void> take_number(const Flags& flags, std::string_view flag, Integer& target) {
    const std::string* const given = flags.value(flag);
    if (given == nullptr) return {};
    const auto number = hcl::Number::parse(*given);
    const auto whole = number ? number->as_int64() : std::nullopt;
    if (!whole || *whole < 0 || *whole > 1000) {
        return fail(Errc::invalid_argument,
                    "-" + std::string{flag} + " \"" + *given + "\": must be a small whole number");
    }
    target = static_cast<Integer>(*whole);
    return {};
}

void take_text(const Flags& flags, std::string_view flag, std::string& target) {
    if (const std::string* given = flags.value(flag)) target = *given;
}

void take_list(const Flags& flags, std::string_view flag, std::vector<std::string>& target) {
    for (auto& value : flags.values(flag)) target.push_back(std::move(value));
}

// The join flags configure the server if it is enabled, and otherwise the client.
Result<void> apply_join_flags(Config& config, const Flags& flags) {
    JoinBlock& join = config.server.enabled ? config.server.join : config.client.join;
    take_list(flags, "join", join.start);
    take_list(flags, "retry-join", join.retry);
    for (const std::string& given : flags.values("servers")) {
        for (const std::string_view one : split(given, ',', EmptyParts::skip))
            config.client.servers.emplace_back(one);
    }
    if (auto taken = take_duration(flags, "retry-interval", join.retry_interval); !taken)
        return taken;
    return take_number(flags, "retry-max", join.retry_max);
}

Result<void> apply_dns_flag(DnsBlock& dns, const Flags& flags) {
    const std::string* const given = flags.value("dns-port");
    if (given == nullptr) return {};
    const auto number = hcl::Number::parse(*given);
    const auto port = number ? number->as_int64() : std::nullopt;
    if (!port || *port < 1 || *port > UINT16_MAX)
        return fail(Errc::invalid_argument, "-dns-port \"" + *given + "\": write 1 to 65535");
    dns.port = static_cast<std::uint16_t>(*port);
    dns.enabled = true;
    return {};
}

Result<void> apply_flags(Config& config, const Flags& flags) {
    take_text(flags, "data-dir", config.data_dir);
    take_text(flags, "bind", config.bind_addr);
    take_text(flags, "region", config.region);
    take_text(flags, "dc", config.datacenter);
    take_text(flags, "node", config.name);
    take_text(flags, "log-level", config.log_level);
    take_text(flags, "node-class", config.client.node_class);
    take_text(flags, "node-pool", config.client.node_pool);
    take_text(flags, "network-interface", config.client.network_interface);
    take_text(flags, "preferred-address-family", config.client.preferred_address_family);
    take_text(flags, "alloc-dir", config.client.alloc_dir);
    take_text(flags, "host-volumes-dir", config.client.host_volumes_dir);
    take_text(flags, "plugin-dir", config.client.plugin_dir);
    take_text(flags, "host-volume-plugin-dir", config.client.host_volume_plugin_dir);
    take_text(flags, "state-dir", config.client.state_dir);
    take_text(flags, "encrypt", config.security.gossip_key);
    take_text(flags, "client-intro-token", config.security.identity.introduction_token);
    config.security.acl.enabled = flags.on("acl-enabled", config.security.acl.enabled);
    config.takes_over = flags.on("take-over", config.takes_over);
    config.log_json = flags.on("log-json", config.log_json);
    config.log_outputs.include_location =
        flags.on("log-include-location", config.log_outputs.include_location);
    config.server.enabled = flags.on("server", config.server.enabled);
    config.client.enabled = flags.on("client", config.client.enabled);
    if (auto taken = apply_join_flags(config, flags); !taken) return taken;
    if (auto taken = apply_dns_flag(config.dns, flags); !taken) return taken;
    for (const auto& pair : flags.values("meta")) {
        const auto equals = pair.find('=');
        if (equals == std::string::npos)
            return fail(Errc::invalid_argument, "-meta \"" + pair + "\": write key=value");
        config.client.meta[pair.substr(0, equals)] = pair.substr(equals + 1);
    }
    if (auto taken = take_number(flags, "bootstrap-expect", config.server.bootstrap_expect); !taken)
        return taken;
    return take_number(flags, "raft-protocol", config.server.raft_protocol);
}

Result<Config> load(const Flags& flags) {
    Config config = flags.on("dev") ? dev_config() : Config{};
    for (const auto& path : flags.values("config")) {
        if (auto merged = merge_path(config, path); !merged) return tl::unexpected{merged.error()};
    }
    if (auto applied = apply_key_flags(config, flags); !applied)
        return tl::unexpected{applied.error()};
    if (auto applied = apply_flags(config, flags); !applied) return tl::unexpected{applied.error()};
    for (std::string* const path : {&config.data_dir, &config.server.data_dir,
                                    &config.client.alloc_dir, &config.client.state_dir})
        *path = os::with_slashes(*path);
    if (auto checked = check(config); !checked) return tl::unexpected{checked.error()};
    place_beside_nomad(config);
    if (auto wanted = confirm_takeover(config, flags.on("take-over")); !wanted)
        return tl::unexpected{wanted.error()};
    return config;
}

void print_banner(const Agent& agent) {
    const Config& config = agent.config();
    const Addressing addresses = agent.addressing();
    std::string bound;
    for (const auto& where : addresses.http.listen)
        bound += (bound.empty() ? "HTTP: " : ", ") + where;
    std::string given = "HTTP: " + agent.http_address();
    if (config.server.enabled) {
        bound +=
            "; RPC: " + addresses.rpc.listen.front() + "; Serf: " + addresses.serf.listen.front();
        given += "; RPC: " + addresses.rpc.advertised + "; Serf: " + addresses.serf.advertised;
    }
    const std::string files = joined(config.files, ", ");
    std::cout << "==> Loaded configuration from " << (files.empty() ? "no files" : files) << "\n"
              << "==> Drover agent configuration:\n\n"
              << key_values(
                     {{"           Advertise Addrs", given},
                      {"                Bind Addrs", bound},
                      {"                    Client", config.client.enabled ? "true" : "false"},
                      {"                  Data Dir", config.data_dir},
                      {"                 Log Level", config.log_level},
                      {"                    Region",
                       config.region + " (DC: " + config.datacenter + ")"},
                      {"                    Server", config.server.enabled ? "true" : "false"},
                      {"                   Version", std::string{release}}})
              << "\n";
    const auto node = agent.node();
    if (config.dev_mode && config.security.tls.http) {
        std::cout << "==> The API speaks HTTPS. In another terminal:\n\n"
                  << "    export NOMAD_ADDR=https://" << agent.http_address() << "\n\n";
    } else if (config.dev_mode && node) {
        std::cout << dev_welcome(agent.http_address(), missing_here(*node, os::is_root()));
    }
    std::cout << "==> Drover agent started! Log data will stream in below:\n" << std::endl;
}

Duration drain_time(const Config& config) {
    const auto& drain = config.client.drain_on_shutdown;
    if (!drain || !config.client.enabled) return {};
    return drain->deadline == Duration{} ? Duration::max() : drain->deadline;
}

// Leaves the cluster gracefully. A second SIGINT or SIGTERM exits immediately.
void leave(Agent& agent) {
    std::cout << "==> Gracefully shutting down agent..." << std::endl;
    std::atomic<bool> left{false};
    std::thread leaving{[&] {
        agent.leave(leave_timeout);
        left = true;
        os::post_signal(os::Signal::wake);
    }};
    while (!left) {
        const os::Signal received = os::wait_for_signal();
        if (received != os::Signal::interrupt && received != os::Signal::terminate) continue;
        std::cout << "==> Caught signal: " << os::name_of(received) << "; not waiting any longer"
                  << std::endl;
        std::_Exit(1);
    }
    leaving.join();
}

int run_agent(const Invocation& invocation, const ServiceManager& manager) {
    auto config = load(invocation.flags);
    if (!config) return report_error("==> " + config.error().message);
    if (const auto logs = configure_log(*config); !logs)
        return report_error("==> " + logs.error().message);
    for (const auto& warning : config->warnings) log(LogLevel::warn, "agent", warning);
    if (config->snapshot_schedule.is_enabled() && !config->server.enabled)
        log(LogLevel::warn, "agent", "snapshot_schedule has no effect here; set it on the servers");

    os::catch_signals();
    os::ignore_broken_pipes();
    drivers::raise_open_files();
    std::atomic<bool> halted{false};
    const auto halt = [&](const std::string&) {
        if (!halted.exchange(true)) os::post_signal(os::Signal::wake);
    };
    auto agent = Agent::start(std::move(*config), halt, [&] { return load(invocation.flags); });
    if (!agent) return report_error("==> Error starting agent: " + agent.error().message);
    print_banner(**agent);
    manager.ready("HTTP at " + (*agent)->http_address());
    while (true) {
        const os::Signal received = os::wait_for_signal();
        if (received == os::Signal::reload) {
            manager.reloading();
            (*agent)->reload();
            manager.ready("HTTP at " + (*agent)->http_address());
            continue;
        }
        const Config& given = (*agent)->config();
        const bool leaves = (received == os::Signal::interrupt && given.leave_on_interrupt) ||
                            (received == os::Signal::terminate && given.leave_on_terminate);
        manager.stopping(leaves ? drain_time(given) : Duration{});
        if (received != os::Signal::wake)
            std::cout << "==> Caught signal: " << os::name_of(received) << "\n";
        if (leaves) leave(**agent);
        break;
    }
    agent->reset();
    return halted ? 1 : 0;
}

int agent_command(const Invocation& invocation) {
    const ServiceManager manager;
    const int code = run_agent(invocation, manager);
    manager.stopped(code);
    // A log line that was lost, perhaps weeks ago, does not make this stop a failure.
    std::cout.flush();
    std::clearerr(stdout);
    return code;
}

}  // namespace

std::vector<Command> agent_commands() {
    std::vector<Command> commands{
        {.names = {"agent"},
         .summary = "Run an agent: a server, a client, or both",
         .help = "The agent runs until it receives SIGINT or SIGTERM. Tasks keep running after the "
                 "agent exits, except in dev mode. On SIGHUP the agent reloads its TLS "
                 "certificates and its log settings.",
         .flags =
             {{"dev", false, "run a server and a client for development, without persistent state"},
              {"config", true, "configuration file or directory (HCL or JSON); repeatable"},
              {"data-dir", true, "directory for the agent's state; required without -dev"},
              {"bind", true, "address to listen on (default: all interfaces)"},
              {"dns-port", true, "serve DNS for service discovery on this port"},
              {"region", true, "region of the agent (default global)"},
              {"dc", true, "datacenter of the agent (default dc1)"},
              {"node", true, "name of the agent (default: the host name)"},
              {"log-level", true,
               "log level: TRACE, DEBUG, INFO, WARN, ERROR or OFF (default INFO)"},
              {"log-json", false, "write log lines as JSON"},
              {"log-include-location", false, "include the source file and line in log lines"},
              {"server", false, "run a server"},
              {"client", false, "run a client"},
              {"bootstrap-expect", true,
               "number of servers to wait for before the first leader election"},
              {"raft-protocol", true, "Raft protocol version: 2 or 3 (default 3)"},
              {"join", true,
               "Serf address of a server to join at startup, which must be reachable; repeatable"},
              {"retry-join", true,
               "Serf address of a server to join, with retries until it responds; repeatable"},
              {"retry-interval", true,
               "time between join attempts (default 1s on a server, 15s on a client)"},
              {"retry-max", true, "maximum number of join attempts (default 0: no limit)"},
              {"encrypt", true,
               "base64 gossip key that encrypts traffic on the servers' Serf port"},
              {"acl-enabled", false, "enable ACLs"},
              {"client-intro-token", true,
               "introduction token that a new node presents when it registers"},
              {"servers", true, "comma-separated RPC addresses of the servers; repeatable"},
              {"node-class", true, "class of the node"},
              {"node-pool", true, "node pool of the node (default \"default\")"},
              {"meta", true, "node metadata, as key=value; repeatable"},
              {"network-interface", true,
               "network interface whose address the node uses (default: the interface of the "
               "default route)"},
              {"preferred-address-family", true,
               "family of the node's address: ipv4 or ipv6 (default: IPv4 if available)"},
              {"alloc-dir", true, "directory for allocations (default: alloc under -data-dir)"},
              {"state-dir", true,
               "directory for the client's state (default: client under -data-dir)"}},
         .run = agent_command,
         .uses_api = false},
    };
    for (const FlagSpec& flag : key_flags()) commands.front().flags.push_back(flag);
    return commands;
}

}  // namespace drover::agent::cli
