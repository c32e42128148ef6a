#include <set>

#include "drivers/shared/process/isolation_config.hpp"
#include "io/os/directory.hpp"

#include <linux/capability.h>

namespace drover::drivers {
namespace {

const std::vector<std::string>& default_capabilities() {
    static const std::vector<std::string> names{
        "audit_write",      "chown",   "dac_override", "fowner",  "fsetid", "kill",      "mknod",
        "net_bind_service", "setfcap", "setgid",       "setpcap", "setuid", "sys_chroot"};
    return names;
}

CapabilitySet read_capabilities(ConfigReader& reader, std::string_view key) {
    const auto set = parse_capabilities(reader.texts(key));
    if (!set) reader.refuse(key, "cannot be read: " + set.error().message);
    return set.value_or(0);
}

// Reads a namespace mode. Returns true for "host" and false for "private".
bool read_mode(ConfigReader& reader, std::string_view key, bool usual) {
    const auto mode = reader.text(key);
    if (!mode || mode->empty()) return usual;
    if (*mode != "private" && *mode != "host") {
        reader.refuse(key, "must be \"private\" or \"host\", not \"" + *mode + "\"");
    }
    return *mode == "host";
}

bool is_valid_path(const std::string& path) {
    return path.size() > 1 && path.front() == '/' && !path.contains("/../") &&
           !path.ends_with("/..");
}

// The task's directory is the root itself, and keeps its own folders.
void add_entries_of(const std::string& source, Isolation& isolation) {
    static const std::set<std::string> own{"alloc", "container", "dev",     "executor", "local",
                                           "proc",  "private",   "secrets", "sys",      "tmp"};
    for (const std::string& name : os::names_in(source).value_or(std::vector<std::string>{})) {
        if (!own.contains(name))
            isolation.host_paths.push_back({source + "/" + name, "/" + name, true, "private"});
    }
}

}  // namespace

const std::map<std::string, std::string>& default_host_paths() {
    static const std::map<std::string, std::string> paths{
        {"/bin", "/bin"},     {"/etc", "/etc"},
        {"/lib", "/lib"},     {"/lib32", "/lib32"},
        {"/lib64", "/lib64"}, {"/sbin", "/sbin"},
        {"/usr", "/usr"},     {"/run/resolvconf", "/run/resolvconf"}};
    return paths;
}

IsolationOptions read_isolation_options(ConfigReader& plugin) {
    IsolationOptions read;
    read.host_paths = plugin.pairs("chroot_env");
    if (read.host_paths.empty()) read.host_paths = default_host_paths();
    for (const auto& [source, place] : read.host_paths) {
        if (is_valid_path(source) && (is_valid_path(place) || place == "/")) continue;
        plugin.refuse("chroot_env", "\"" + source + "\" = \"" + place +
                                        "\": both must be absolute paths below /");
    }
    read.allowed = plugin.has("allow_caps")
                       ? read_capabilities(plugin, "allow_caps")
                       : parse_capabilities(default_capabilities()).value_or(0);
    plugin.accept("allow_caps");
    read.sees_host_processes = read_mode(plugin, "default_pid_mode", false);
    read.shares_host_memory = read_mode(plugin, "default_ipc_mode", false);
    return read;
}

Isolation isolation_of(const TaskSpec& spec, const IsolationOptions& options) {
    Isolation isolation;
    isolation.task_dir = spec.task_dir;
    isolation.alloc_dir = spec.alloc_dir;
    for (const auto& [source, place] : options.host_paths) {
        place == "/" ? add_entries_of(source, isolation)
                     : isolation.host_paths.push_back({source, place, true, "private"});
    }
    isolation.volumes = spec.mounts;
    isolation.hostname = spec.network.hostname;
    isolation.hosts_file = spec.network.hosts_file;
    isolation.resolv_conf = spec.network.resolv_conf;
    isolation.pivots = options.pivots;
    return isolation;
}

Isolation read_isolation(ConfigReader& task, const TaskSpec& spec,
                         const IsolationOptions& options) {
    Isolation isolation = isolation_of(spec, options);
    isolation.sees_host_processes = read_mode(task, "pid_mode", options.sees_host_processes);
    isolation.shares_host_memory = read_mode(task, "ipc_mode", options.shares_host_memory);

    const CapabilitySet added = read_capabilities(task, "cap_add");
    const CapabilitySet dropped = read_capabilities(task, "cap_drop");
    if ((added & ~options.allowed) != 0) {
        task.refuse("cap_add", "asks for " + capability_names(added & ~options.allowed) +
                                   ", which allow_caps of the agent's plugin does not hold");
    }
    isolation.capabilities_of_root = (options.allowed & ~dropped) | added;
    constexpr CapabilitySet low_ports = CapabilitySet{1} << unsigned{CAP_NET_BIND_SERVICE};
    isolation.capabilities_of_others = (options.allowed & low_ports & ~dropped) | added;
    return isolation;
}

void complete_isolated(TaskOrder& order) {
    if (order.user.empty()) order.user = "nobody";
    const bool has_path = std::ranges::any_of(
        order.environment, [](const std::string& one) { return one.starts_with("PATH="); });
    if (!has_path) {
        order.environment.emplace_back(
            "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
    }
}

}  // namespace drover::drivers
