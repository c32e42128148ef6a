#include "drivers/podman/podman.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include "drivers/podman/podman_engines.hpp"

namespace drover::drivers {
namespace {

constexpr const char* driver_name = "podman";
constexpr std::int64_t most_by_default = 1'048'576;

std::string usual_socket() {
    if (::geteuid() == 0) return "unix:///run/podman/podman.sock";
    return "unix:///run/user/" + std::to_string(::geteuid()) + "/podman/podman.sock";
}

std::int64_t hard_limit(int resource) {
    rlimit limit{};
    ::getrlimit(resource, &limit);
    return limit.rlim_max == RLIM_INFINITY ? most_by_default
                                           : static_cast<std::int64_t>(limit.rlim_max);
}

std::int64_t process_ids() {
    const auto text = read_file("/proc/sys/kernel/pid_max", 64);
    return text ? std::atoll(text->c_str()) : most_by_default;
}

// Podman asks for a million of each where it is told nothing, and fails where it may not raise its
// own limits so far. It never has more processes than the kernel has numbers for them.
std::map<std::string, std::int64_t> usual_limits() {
    return {{"nofile", std::min(hard_limit(RLIMIT_NOFILE), most_by_default)},
            {"nproc", std::min({hard_limit(RLIMIT_NPROC), process_ids(), most_by_default})}};
}

// What Podman's jobs call by names of their own.
void read_own_keys(TaskDraft& draft) {
    ConfigReader& reader = draft.reader;
    draft.copy_text("working_dir", draft.config, "WorkingDir");
    if (const auto bytes = draft.size("memory_reservation")) {
        draft.host["MemoryReservation"] = *bytes;
    }
    if (const auto bytes = draft.size("memory_swap")) draft.host["MemorySwap"] = *bytes;
    if (const auto share = reader.number("memory_swappiness")) {
        draft.host["MemorySwappiness"] = *share;
    }
    ConfigValue::Object in_memory;
    for (const std::string& place : draft.texts("tmpfs")) {
        const auto colon = place.find(':');
        in_memory[place.substr(0, colon)] =
            colon == std::string::npos ? std::string{} : place.substr(colon + 1);
    }
    if (!in_memory.empty()) draft.host["Tmpfs"] = std::move(in_memory);
    const ConfigValue host{draft.host};
    ConfigValue::List options = list_in(host, {"SecurityOpt"});
    if (const auto profile = reader.text("apparmor_profile"); profile && !profile->empty()) {
        options.emplace_back("apparmor=" + *profile);
    }
    for (const std::string& label : draft.texts("selinux_opts")) {
        options.emplace_back("label=" + label);
    }
    if (!options.empty()) draft.host["SecurityOpt"] = std::move(options);
    const std::string users = reader.text("userns").value_or("");
    if (users.find('/') != std::string::npos || users.starts_with("container:")) {
        reader.refuse("userns", "must not join another's users, as \"" + users + "\" does");
    }
    if (!users.empty()) draft.host["UsernsMode"] = users;
    reader.accept("socket");  // PodmanEngines has chosen this engine by it
}

// Podman's version of Docker's API knows its own init only. Another is mounted, and runs first.
void read_init_path(TaskDraft& draft) {
    const std::string path = draft.reader.text("init_path").value_or("");
    if (path.empty()) return;
    if (!truth_in(draft.host, {"Init"})) return draft.accept_idle("init_path", "set init = true");
    if (!path.starts_with('/') || path.find(':') != std::string::npos) {
        draft.reader.refuse("init_path", "must be an absolute path without a colon");
    }
    if (!draft.policy.volumes) {
        draft.reader.refuse("init_path", "needs volumes { enabled = true } in this node's plugin");
    }
    draft.host.erase("Init");
    draft.order.init_program = "/run/task-init";
    draft.order.binds.push_back({path, draft.order.init_program, "ro"});
}

// Nomad's plugin calls the files that it reads the output from "nomad".
void rename_log_driver(TaskDraft& draft) {
    if (text_in(draft.host, {"LogConfig", "Type"}) != "nomad") return;
    std::get<Config>(draft.host["LogConfig"].value)["Type"] = "k8s-file";
}

// Podman calls the network of the mode "bridge" "default".
void rename_bridge_endpoint(TaskDraft& draft) {
    const ConfigValue config{draft.config};
    const ConfigValue* endpoint =
        find_in(config, {"NetworkingConfig", "EndpointsConfig", "bridge"});
    if (endpoint == nullptr) return;
    draft.config["NetworkingConfig"] = Config{{"EndpointsConfig", Config{{"default", *endpoint}}}};
}

// The options of each engine that the plugin block names, in its order.
Result<std::vector<PluginOptions>> engines_of(const Config& options) {
    const auto common = podman_options_of(options);
    if (!common) return tl::unexpected{common.error()};
    std::vector<PluginOptions> engines;
    for (const Config& block : blocks_in(options, "socket")) {
        ConfigReader reader{"plugin \"podman\": socket", block};
        PluginOptions one = *common;
        const std::string name = reader.text("name").value_or(default_podman_engine);
        one.containers.engine_name = name;
        one.containers.address =
            address_in(reader, "socket_path", reader.text("socket_path").value_or(""));
        for (const PluginOptions& other : engines) {
            if (other.containers.engine_name == name) {
                reader.refuse("name", "is \"" + name + "\" in two blocks; rename one");
            }
            // Each would take the other's containers for dangling ones, and remove them.
            if (other.containers.address == one.containers.address) {
                reader.refuse("socket_path", "is the same in two blocks; remove one");
            }
        }
        if (auto finished = reader.finish(); !finished) return tl::unexpected{finished.error()};
        engines.push_back(std::move(one));
    }
    if (engines.empty()) engines.push_back(*common);
    return engines;
}

}  // namespace

Result<PluginOptions> podman_options_of(const Config& options) {
    ConfigReader reader{"plugin \"podman\"", options};
    PluginOptions read;
    read_plugin(reader, options, read);
    const auto socket = reader.text("socket_path");
    read.containers.address = address_in(reader, "socket_path", socket.value_or(usual_socket()));
    read.containers.engine_name = default_podman_engine;
    reader.accept("socket");
    if (socket && reader.has("socket")) {
        reader.refuse("socket_path", "must not stand beside socket blocks; move it into one");
    }
    read.containers.call_timeout =
        reader.duration("client_http_timeout").value_or(EngineApi::usual_timeout);
    read.policy.dns_servers = reader.texts("dns_servers");
    read.containers.tells_oom = false;
    read.containers.checks_bind_sources = false;
    read.containers.follow_drops_lines = true;
    read.policy.ulimits = usual_limits();
    read.policy.runtimes = {"crun", "runc"};
    for (const Config& logging : blocks_in(options, "logging")) {
        const ConfigValue block{logging};
        read.policy.logging_type = text_in(block, {"driver"});
        read.policy.logging_options = object_in(block, {"options"});
    }
    reader.accept("logging");
    if (auto finished = reader.finish(); !finished) return tl::unexpected{finished.error()};
    return read;
}

DriverKind podman::kind() {
    using Form = DriverOption::Form;
    std::vector<DriverOption> options = common_plugin_options();
    options.push_back({"socket_path", Form::text});
    options.push_back(
        {"logging", Form::block, true, {{"driver", Form::text}, {"options", Form::named_texts}}});
    options.push_back({"recover_stopped", Form::truth, false});
    options.push_back({"client_http_timeout", Form::text});
    options.push_back({"dns_servers", Form::texts});
    options.push_back(
        {"socket", Form::blocks, true, {{"name", Form::text}, {"socket_path", Form::text}}});
    return {.name = driver_name,
            .options = std::move(options),
            .check = [](const Config& told) -> Result<void> {
                return engines_of(told).map([](const auto&) {});
            },
            .make = [](const Config& told) -> std::unique_ptr<Driver> {
                // The agent has refused invalid options by now.
                return std::make_unique<PodmanEngines>(
                    engines_of(told).value_or(std::vector<PluginOptions>(1)));
            }};
}

Podman::Podman(PluginOptions options)
    : ContainerDriver{driver_name, std::move(options.containers)},
      policy_{std::move(options.policy)} {}

Result<ContainerOrder> Podman::order_of(const TaskSpec& spec) const {
    TaskDraft draft{"task \"" + spec.task + "\": podman config", spec, policy_};
    read_shared_keys(draft);
    read_own_keys(draft);
    read_init_path(draft);
    rename_log_driver(draft);
    rename_bridge_endpoint(draft);
    if (std::string& path = draft.order.namespace_path; !path.empty()) {
        draft.host["NetworkMode"] = "ns:" + path;
        path.clear();
    }
    return draft.take_order();
}

// Podman 4 serves Docker's call by polling without a pause: one task keeps a core busy, and a
// hundred lock other clients out of its database. Its own call takes an interval.
std::string Podman::wait_path(const std::string& container) const {
    return "/v4.0.0/libpod/containers/" + container + "/wait?interval=500ms";
}

DriverFingerprint Podman::fingerprint() {
    using Health = DriverFingerprint::Health;
    const auto info = describe("/v4.0.0/libpod/info");
    if (!info) return {Health::undetected, info.error().message, {}};
    DriverFingerprint found{Health::healthy, "Healthy", {}};
    found.attributes["driver.podman"] = "1";
    found.attributes["driver.podman.version"] = text_in(*info, {"version", "Version"});
    found.attributes["driver.podman.cgroupVersion"] = text_in(*info, {"host", "cgroupVersion"});
    const bool rootless = truth_in(*info, {"host", "security", "rootless"});
    found.attributes["driver.podman.rootless"] = rootless ? "true" : "false";
    return found;
}

}  // namespace drover::drivers
