#include "drivers/podman/podman.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include "drivers/podman/podman_runtimes.hpp"
#include "engine/base/strings.hpp"

namespace drover::drivers {
namespace {

constexpr const char* driver_name = "podman";
constexpr std::int64_t most_by_default = 1'048'576;

std::string default_socket() {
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

// Returns default ulimits that Podman can set. Its own default is about a million for each, which
// fails if it may not raise its limits that far. nproc is also capped by the kernel's pid_max.
std::map<std::string, std::int64_t> default_ulimits() {
    return {{"nofile", std::min(hard_limit(RLIMIT_NOFILE), most_by_default)},
            {"nproc", std::min({hard_limit(RLIMIT_NPROC), process_ids(), most_by_default})}};
}

// Reads the config keys that only the podman driver has.
void read_own_keys(ContainerBuilder& builder) {
    ConfigReader& reader = builder.reader;
    builder.copy_text("working_dir", builder.config, "WorkingDir");
    if (const auto bytes = builder.size("memory_reservation")) {
        builder.host["MemoryReservation"] = *bytes;
    }
    if (const auto bytes = builder.size("memory_swap")) builder.host["MemorySwap"] = *bytes;
    if (const auto share = reader.number("memory_swappiness")) {
        builder.host["MemorySwappiness"] = *share;
    }
    ConfigValue::Object in_memory;
    for (std::string& place : builder.texts("tmpfs")) {
        const std::string options = cut_off(place, ':');
        in_memory[place] = options;
    }
    if (!in_memory.empty()) builder.host["Tmpfs"] = std::move(in_memory);
    const ConfigValue host{builder.host};
    ConfigValue::List options = list_in(host, {"SecurityOpt"});
    if (const auto profile = reader.text("apparmor_profile"); profile && !profile->empty()) {
        options.emplace_back("apparmor=" + *profile);
    }
    for (const std::string& label : builder.texts("selinux_opts")) {
        options.emplace_back("label=" + label);
    }
    if (!options.empty()) builder.host["SecurityOpt"] = std::move(options);
    const std::string users = reader.text("userns").value_or("");
    if (users.contains('/') || users.starts_with("container:")) {
        reader.refuse("userns", "must not join another's users, as \"" + users + "\" does");
    }
    if (!users.empty()) builder.host["UsernsMode"] = users;
    reader.accept("socket");  // PodmanRuntimes has already used this key
}

// Podman's Docker-compatible API supports only the built-in init, so a custom init is mounted into
// the container and prepended to the entrypoint.
void read_init_path(ContainerBuilder& builder) {
    const std::string path = builder.reader.text("init_path").value_or("");
    if (path.empty()) return;
    if (!bool_in(builder.host, {"Init"}))
        return builder.accept_with_warning("init_path", "set init = true");
    if (!path.starts_with('/') || path.contains(':')) {
        builder.reader.refuse("init_path", "must be an absolute path without a colon");
    }
    if (!builder.policy.volumes) {
        builder.reader.refuse("init_path",
                              "needs volumes { enabled = true } in this node's plugin");
    }
    builder.host.erase("Init");
    builder.order.init_program = "/run/task-init";
    builder.order.binds.push_back({path, builder.order.init_program, "ro"});
}

// Nomad's Podman plugin calls its file-based log driver "nomad". Podman's equivalent is k8s-file.
void rename_log_driver(ContainerBuilder& builder) {
    if (text_in(builder.host, {"LogConfig", "Type"}) != "nomad") return;
    std::get<Config>(builder.host["LogConfig"].value)["Type"] = "k8s-file";
}

// In mode "bridge", Podman expects the endpoint under the network name "default".
void rename_bridge_endpoint(ContainerBuilder& builder) {
    const ConfigValue config{builder.config};
    const ConfigValue* endpoint =
        find_in(config, {"NetworkingConfig", "EndpointsConfig", "bridge"});
    if (endpoint == nullptr) return;
    builder.config["NetworkingConfig"] =
        Config{{"EndpointsConfig", Config{{"default", *endpoint}}}};
}

// Returns the options of each `socket` block, in order.
Result<std::vector<PluginOptions>> runtimes_of(const Config& options) {
    const auto common = podman_options_of(options);
    if (!common) return tl::unexpected{common.error()};
    std::vector<PluginOptions> engines;
    for (const Config& block : blocks_in(options, "socket")) {
        ConfigReader reader{"plugin \"podman\": socket", block};
        PluginOptions one = *common;
        const std::string name = reader.text("name").value_or(default_podman_runtime);
        one.containers.runtime_name = name;
        one.containers.address =
            address_in(reader, "socket_path", reader.text("socket_path").value_or(""));
        for (const PluginOptions& other : engines) {
            if (other.containers.runtime_name == name) {
                reader.refuse("name", "is \"" + name + "\" in two blocks; rename one");
            }
            // Two drivers on one socket would remove each other's containers as dangling.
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
    read.containers.address = address_in(reader, "socket_path", socket.value_or(default_socket()));
    read.containers.runtime_name = default_podman_runtime;
    reader.accept("socket");
    if (socket && reader.has("socket")) {
        reader.refuse("socket_path", "cannot be combined with socket blocks; move it into one");
    }
    read.containers.call_timeout =
        reader.duration("client_http_timeout").value_or(RuntimeApi::default_timeout);
    read.policy.dns_servers = reader.texts("dns_servers");
    read.containers.reports_oom = false;
    read.containers.checks_bind_sources = false;
    read.containers.follow_drops_lines = true;
    read.containers.frames_terminal_output = true;
    read.containers.images.searches_registries = true;
    read.policy.ulimits = default_ulimits();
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
    options.push_back({"networking", Form::block, false, {{"default_rootless_mode", Form::text}}});
    options.push_back({"client_http_timeout", Form::text});
    options.push_back({"dns_servers", Form::texts});
    options.push_back(
        {"socket", Form::blocks, true, {{"name", Form::text}, {"socket_path", Form::text}}});
    return {.name = driver_name,
            .options = std::move(options),
            .check = check_options<runtimes_of>,
            .make = [](const Config& configured) -> std::unique_ptr<Driver> {
                // check() has already rejected invalid options.
                return std::make_unique<PodmanRuntimes>(
                    runtimes_of(configured).value_or(std::vector<PluginOptions>(1)));
            }};
}

Podman::Podman(PluginOptions options)
    : ContainerDriver{driver_name, std::move(options.containers)},
      policy_{std::move(options.policy)} {}

Result<ContainerSpec> Podman::order_of(const TaskSpec& spec) const {
    ContainerBuilder builder{"task \"" + spec.task + "\": podman config", spec, policy_};
    read_shared_keys(builder);
    read_own_keys(builder);
    read_init_path(builder);
    rename_log_driver(builder);
    rename_bridge_endpoint(builder);
    if (std::string& path = builder.order.namespace_path; !path.empty()) {
        builder.host["NetworkMode"] = "ns:" + path;
        path.clear();
    }
    return builder.take_spec();
}

// Podman 4 implements Docker's wait call by busy polling: one task occupies a core, and a hundred
// lock other clients out of Podman's database. The native call accepts a polling interval.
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
    const bool rootless = bool_in(*info, {"host", "security", "rootless"});
    found.attributes["driver.podman.rootless"] = rootless ? "true" : "false";
    return found;
}

}  // namespace drover::drivers
