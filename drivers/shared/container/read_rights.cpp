// Reads a container's privileges from the task's config. Submitting a job must not grant root on
// the host, so the plugin options must allow settings that weaken isolation.
#include <algorithm>
#include <cctype>

#include "drivers/shared/container/container_builder.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t profile_size_max = 1U << 20U;

// Normalizes a capability name: "cap_net_raw" becomes "NET_RAW".
std::string plain_capability(std::string name) {
    std::transform(name.begin(), name.end(), name.begin(), [](char c) {
        return static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    });
    return name.starts_with("CAP_") ? name.substr(4) : name;
}

bool holds(const std::vector<std::string>& names, const std::string& name) {
    return std::any_of(names.begin(), names.end(), [&](const std::string& one) {
        const std::string plain = plain_capability(one);
        return plain == name || plain == "ALL";
    });
}

// The capabilities that runtimes grant to every container by default.
constexpr const char* runtime_default_capabilities[]{
    "AUDIT_WRITE", "CHOWN",   "DAC_OVERRIDE",     "FOWNER", "FSETID",  "KILL",   "MKNOD",
    "NET_RAW",     "SETFCAP", "NET_BIND_SERVICE", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"};

void read_capabilities(ContainerBuilder& builder) {
    const auto added = builder.texts("cap_add");
    const auto& allowed = builder.policy.capabilities;
    ConfigValue::List add;
    for (const std::string& name : added) {
        const std::string plain = plain_capability(name);
        if (!holds(allowed, plain)) {
            builder.reader.refuse("cap_add",
                                  "asks for " + name +
                                      ", which allow_caps of this node's plugin does not "
                                      "name");
        }
        add.emplace_back(plain);
    }
    std::vector<std::string> dropped;
    for (const std::string& name : builder.texts("cap_drop")) {
        dropped.push_back(plain_capability(name));
    }
    // NET_RAW allows spoofing other containers, so a task gets it only through cap_add.
    for (const std::string name : runtime_default_capabilities) {
        const bool wanted = holds(allowed, name) && (name != "NET_RAW" || holds(added, name));
        if (!wanted && !holds(dropped, name)) dropped.push_back(name);
    }
    if (!add.empty()) builder.host["CapAdd"] = std::move(add);
    builder.host["CapDrop"] = list_of(dropped);
}

struct Mode {
    const char* key;
    const char* name;  // field name in the runtime's API
    const std::vector<std::string>* allowed;
    std::vector<std::string> harmless;
};

void read_modes(ContainerBuilder& builder) {
    const ContainerPolicy& policy = builder.policy;
    const Mode modes[]{{"pid_mode", "PidMode", &policy.pid_modes, {"private"}},
                       {"ipc_mode", "IpcMode", &policy.ipc_modes, {"private", "none", "shareable"}},
                       {"userns_mode", "UsernsMode", &policy.userns_modes, {"private"}},
                       {"uts_mode", "UTSMode", &policy.uts_modes, {"private"}},
                       {"cgroupns", "CgroupnsMode", nullptr, {"private", "host"}}};
    for (const Mode& mode : modes) {
        const std::string wanted = builder.reader.text(mode.key).value_or("");
        if (wanted.empty()) continue;
        const auto has = [&](const std::vector<std::string>& list) {
            return std::find(list.begin(), list.end(), wanted) != list.end();
        };
        const bool is_allowed =
            policy.privileged || (mode.allowed != nullptr && has(*mode.allowed));
        if (!has(mode.harmless) && !is_allowed) {
            builder.reader.refuse(mode.key, "must not be \"" + wanted +
                                                "\" here: neither allowed_modes nor "
                                                "allow_privileged of this node's plugin allows it");
        }
        if (wanted != "private" || std::string_view{mode.key} == "ipc_mode" ||
            std::string_view{mode.key} == "cgroupns") {
            builder.host[mode.name] = wanted;
        }
    }
}

// The job names a seccomp profile by path, but the runtime's API expects the profile's contents.
void read_security_options(ContainerBuilder& builder) {
    ConfigValue::List options;
    for (const std::string& option : builder.texts("security_opt")) {
        const auto separator = option.find_first_of("=:");
        const std::string name = option.substr(0, separator);
        const std::string value =
            separator == std::string::npos ? std::string{} : option.substr(separator + 1);
        if (name != "seccomp" || !value.starts_with('/')) {
            options.emplace_back(option);
            continue;
        }
        const auto profile = read_file(value, profile_size_max);
        if (!profile || !parse_json(*profile)) {
            builder.reader.refuse("security_opt",
                                  "names " + value + ", which is no seccomp profile");
        }
        options.emplace_back("seccomp=" + profile.value_or(""));
    }
    if (!options.empty()) builder.host["SecurityOpt"] = std::move(options);
}

}  // namespace

void read_rights(ContainerBuilder& builder) {
    ConfigReader& reader = builder.reader;
    const bool privileged = reader.truth("privileged").value_or(false);
    if (privileged && !builder.policy.privileged) {
        reader.refuse("privileged", "needs allow_privileged = true in this node's plugin");
    }
    if (privileged) builder.host["Privileged"] = true;
    read_capabilities(builder);
    if (privileged) builder.host.erase("CapDrop");
    read_modes(builder);
    read_security_options(builder);
    builder.copy_bool("readonly_rootfs", builder.host, "ReadonlyRootfs");
    builder.copy_texts("group_add", builder.host, "GroupAdd");
    const std::string runtime = reader.text("runtime").value_or("");
    const auto& runtimes = builder.policy.runtimes;
    if (runtime.empty()) return;
    if (std::find(runtimes.begin(), runtimes.end(), runtime) == runtimes.end()) {
        reader.refuse("runtime", "must be one of allow_runtimes of this node's plugin");
    }
    builder.host["Runtime"] = runtime;
}

}  // namespace drover::drivers
