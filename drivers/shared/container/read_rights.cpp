// What the program may do beyond its container. Whoever may submit jobs must not become root on the
// machine by it: what opens the container needs the operator's word.
#include <algorithm>
#include <cctype>

#include "drivers/shared/container/task_draft.hpp"
#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t profile_size_max = 1U << 20U;

// "cap_net_raw" and "NET_RAW" are one.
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

// What engines give to every container unless told otherwise.
constexpr const char* given_by_engines[]{
    "AUDIT_WRITE", "CHOWN",   "DAC_OVERRIDE",     "FOWNER", "FSETID",  "KILL",   "MKNOD",
    "NET_RAW",     "SETFCAP", "NET_BIND_SERVICE", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"};

void read_capabilities(TaskDraft& draft) {
    const auto added = draft.texts("cap_add");
    const auto& allowed = draft.policy.capabilities;
    ConfigValue::List add;
    for (const std::string& name : added) {
        const std::string plain = plain_capability(name);
        if (!holds(allowed, plain)) {
            draft.reader.refuse("cap_add", "asks for " + name +
                                               ", which allow_caps of this node's plugin does not "
                                               "name");
        }
        add.emplace_back(plain);
    }
    std::vector<std::string> dropped;
    for (const std::string& name : draft.texts("cap_drop")) {
        dropped.push_back(plain_capability(name));
    }
    // NET_RAW lets a task pretend to be its neighbours: it is there for those who ask only.
    for (const std::string name : given_by_engines) {
        const bool wanted = holds(allowed, name) && (name != "NET_RAW" || holds(added, name));
        if (!wanted && !holds(dropped, name)) dropped.push_back(name);
    }
    if (!add.empty()) draft.host["CapAdd"] = std::move(add);
    draft.host["CapDrop"] = list_of(dropped);
}

struct Mode {
    const char* key;
    const char* name;  // in the engine's API
    const std::vector<std::string>* allowed;
    std::vector<std::string> harmless;
};

void read_modes(TaskDraft& draft) {
    const ContainerPolicy& policy = draft.policy;
    const Mode modes[]{{"pid_mode", "PidMode", &policy.pid_modes, {"private"}},
                       {"ipc_mode", "IpcMode", &policy.ipc_modes, {"private", "none", "shareable"}},
                       {"userns_mode", "UsernsMode", &policy.userns_modes, {"private"}},
                       {"uts_mode", "UTSMode", &policy.uts_modes, {"private"}},
                       {"cgroupns", "CgroupnsMode", nullptr, {"private", "host"}}};
    for (const Mode& mode : modes) {
        const std::string wanted = draft.reader.text(mode.key).value_or("");
        if (wanted.empty()) continue;
        const auto has = [&](const std::vector<std::string>& list) {
            return std::find(list.begin(), list.end(), wanted) != list.end();
        };
        const bool is_allowed =
            policy.privileged || (mode.allowed != nullptr && has(*mode.allowed));
        if (!has(mode.harmless) && !is_allowed) {
            draft.reader.refuse(mode.key, "must not be \"" + wanted +
                                              "\" here: neither allowed_modes nor "
                                              "allow_privileged of this node's plugin allows it");
        }
        if (wanted != "private" || std::string_view{mode.key} == "ipc_mode" ||
            std::string_view{mode.key} == "cgroupns") {
            draft.host[mode.name] = wanted;
        }
    }
}

// The engine wants the profile itself where people name its file.
void read_security_options(TaskDraft& draft) {
    ConfigValue::List options;
    for (const std::string& option : draft.texts("security_opt")) {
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
            draft.reader.refuse("security_opt", "names " + value + ", which is no seccomp profile");
        }
        options.emplace_back("seccomp=" + profile.value_or(""));
    }
    if (!options.empty()) draft.host["SecurityOpt"] = std::move(options);
}

}  // namespace

void read_rights(TaskDraft& draft) {
    ConfigReader& reader = draft.reader;
    const bool privileged = reader.truth("privileged").value_or(false);
    if (privileged && !draft.policy.privileged) {
        reader.refuse("privileged", "needs allow_privileged = true in this node's plugin");
    }
    if (privileged) draft.host["Privileged"] = true;
    read_capabilities(draft);
    if (privileged) draft.host.erase("CapDrop");
    read_modes(draft);
    read_security_options(draft);
    draft.copy_truth("readonly_rootfs", draft.host, "ReadonlyRootfs");
    draft.copy_texts("group_add", draft.host, "GroupAdd");
    const std::string runtime = reader.text("runtime").value_or("");
    const auto& runtimes = draft.policy.runtimes;
    if (runtime.empty()) return;
    if (std::find(runtimes.begin(), runtimes.end(), runtime) == runtimes.end()) {
        reader.refuse("runtime", "must be one of allow_runtimes of this node's plugin");
    }
    draft.host["Runtime"] = runtime;
}

}  // namespace drover::drivers
