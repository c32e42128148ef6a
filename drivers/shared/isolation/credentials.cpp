// Reads the credentials of a process from /proc and applies them to the calling process.
#include <grp.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <sstream>

#include "drivers/shared/isolation/capabilities.hpp"
#include "drivers/shared/isolation/process_context.hpp"

namespace drover::drivers {
namespace {

constexpr int capabilities_max = 64;

bool holds(std::uint64_t set, int one) { return (set >> static_cast<unsigned>(one) & 1U) != 0; }

Result<void> set_capabilities(std::uint64_t inheritable, std::uint64_t permitted,
                              std::uint64_t effective) {
    __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
    std::array<__user_cap_data_struct, 2> data{};
    for (unsigned half = 0; half < 2; ++half) {
        data[half].inheritable = static_cast<std::uint32_t>(inheritable >> (32 * half));
        data[half].permitted = static_cast<std::uint32_t>(permitted >> (32 * half));
        data[half].effective = static_cast<std::uint32_t>(effective >> (32 * half));
    }
    if (::syscall(SYS_capset, &header, data.data()) != 0)
        return fail_errno("cannot take over", "the task's capabilities", errno);
    return {};
}

Result<void> limit_bounding_set(std::uint64_t allowed) {
    for (int one = 0; one < capabilities_max; ++one) {
        if (holds(allowed, one) || ::prctl(PR_CAPBSET_READ, one) != 1) continue;
        if (::prctl(PR_CAPBSET_DROP, one) != 0)
            return fail_errno("cannot give up capability", std::to_string(one), errno);
    }
    return {};
}

Result<void> become(const Credentials& meant) {
    const bool done = ::setgroups(meant.groups.size(), meant.groups.data()) == 0 &&
                      ::setresgid(meant.group[0], meant.group[1], meant.group[2]) == 0 &&
                      ::prctl(PR_SET_KEEPCAPS, 1) == 0 &&
                      ::setresuid(meant.user[0], meant.user[1], meant.user[2]) == 0;
    if (!done) return fail_errno("cannot become", "the task's user", errno);
    return {};
}

}  // namespace

Result<Credentials> Credentials::parse(const std::string& status) {
    Credentials found;
    bool has_user = false;
    std::istringstream lines{status};
    for (std::string line; std::getline(lines, line);) {
        const std::size_t colon = line.find(':');
        if (colon == std::string::npos) continue;
        const std::string name = line.substr(0, colon);
        std::istringstream values{line.substr(colon + 1)};
        if (name == "Uid") {
            has_user = !!(values >> found.user[0] >> found.user[1] >> found.user[2]);
        } else if (name == "Gid") {
            values >> found.group[0] >> found.group[1] >> found.group[2];
        } else if (name == "Groups") {
            for (gid_t group = 0; values >> group;) found.groups.push_back(group);
        } else if (name == "Umask") {
            values >> std::oct >> found.umask;
        } else if (name == "NoNewPrivs") {
            values >> found.no_new_privileges;
        } else if (name == "Seccomp_filters") {
            values >> found.system_call_filters;
        } else if (name.starts_with("Cap")) {
            std::uint64_t set = 0;
            values >> std::hex >> set;
            if (name == "CapInh") found.inheritable = set;
            if (name == "CapPrm") found.permitted = set;
            if (name == "CapEff") found.effective = set;
            if (name == "CapBnd") found.bounding = set;
            if (name == "CapAmb") found.ambient = set;
        }
    }
    if (!has_user) return fail(Errc::corrupt, "the process's status file has no Uid line");
    return found;
}

Result<void> ProcessContext::adopt_credentials() const {
    const Credentials& meant = credentials_;
    if (::geteuid() == 0) {
        // A program that root executes gains the whole bounding set, so limit that set too.
        const bool as_root = meant.user[1] == 0;
        const std::uint64_t allowed = as_root ? meant.permitted : ~std::uint64_t{0};
        if (auto done = limit_bounding_set(meant.bounding & allowed); !done) return done;
        if (auto done = become(meant); !done) return done;
        if (auto done = set_capabilities(meant.inheritable, meant.permitted, meant.effective);
            !done) {
            return done;
        }
    } else if (::geteuid() != meant.user[1]) {
        return fail(Errc::permission_denied,
                    "the task runs as another user than the agent, which is not root");
    }
    ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0);
    for (int one = 0; one < capabilities_max; ++one) {
        if (holds(meant.ambient, one) &&
            ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, one, 0, 0) != 0) {
            return fail_errno("cannot take over ambient capability", std::to_string(one), errno);
        }
    }
    if (meant.no_new_privileges && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
        return fail_errno("cannot give up", "new privileges", errno);
    // /proc shows only how many seccomp filters a process has. If the task has more than this
    // process, assume the filter that Drover installs for tasks.
    const bool is_filtered = meant.system_call_filters > own_filters_;
    return is_filtered ? deny_system_calls(meant.bounding) : Result<void>{};
}

}  // namespace drover::drivers
