#include "drivers/shared/isolation/capabilities.hpp"

#include <grp.h>
#include <linux/capability.h>
#include <sched.h>
#include <seccomp.h>
#include <sys/capability.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <unistd.h>

#include <cerrno>
#include <memory>

#include "engine/base/strings.hpp"

namespace drover::drivers {
namespace {

constexpr CapabilitySet bit(int capability) { return CapabilitySet{1} << capability; }

CapabilitySet all_capabilities() { return bit(::cap_max_bits()) - 1; }

Result<void> set_capabilities(CapabilitySet set) {
    __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
    const auto low = static_cast<__u32>(set);
    const auto high = static_cast<__u32>(set >> 32U);
    std::array<__user_cap_data_struct, 2> data{{{low, low, low}, {high, high, high}}};
    if (::capset(&header, data.data()) == 0) return {};
    return fail_errno("cannot set", "capabilities", errno);
}

Result<void> change_user(const UserIds& user) {
    if (::setgroups(user.groups.size(), user.groups.data()) != 0 || ::setgid(user.group) != 0 ||
        ::setuid(user.user) != 0) {
        return fail_errno("cannot become user", std::to_string(user.user), errno);
    }
    return {};
}

// A seccomp rule that denies a system call. If `where` is set, only calls with a matching argument
// are denied. Any capability in `spared_by` lifts the rule.
struct Denied {
    int call;
    CapabilitySet spared_by = 0;
    int error = EPERM;
    std::optional<scmp_arg_cmp> where{};
};

std::vector<Denied> denied_calls() {
    constexpr CapabilitySet admin = bit(CAP_SYS_ADMIN);
    constexpr CapabilitySet tracing = bit(CAP_SYS_PTRACE);
    std::vector<Denied> denied{
        {SCMP_SYS(acct), bit(CAP_SYS_PACCT)},
        {SCMP_SYS(add_key)},
        {SCMP_SYS(bpf), admin | bit(CAP_BPF)},
        {SCMP_SYS(clock_adjtime), bit(CAP_SYS_TIME)},
        {SCMP_SYS(clock_settime), bit(CAP_SYS_TIME)},
        // seccomp cannot read clone3's flags, so ENOSYS makes the caller fall back to clone().
        {SCMP_SYS(clone3), admin, ENOSYS},
        {SCMP_SYS(delete_module), bit(CAP_SYS_MODULE)},
        {SCMP_SYS(finit_module), bit(CAP_SYS_MODULE)},
        {SCMP_SYS(fsconfig), admin},
        {SCMP_SYS(fsmount), admin},
        {SCMP_SYS(fsopen), admin},
        {SCMP_SYS(fspick), admin},
        {SCMP_SYS(init_module), bit(CAP_SYS_MODULE)},
        {SCMP_SYS(io_uring_enter)},
        {SCMP_SYS(io_uring_register)},
        {SCMP_SYS(io_uring_setup)},
        {SCMP_SYS(ioperm), bit(CAP_SYS_RAWIO)},
        {SCMP_SYS(iopl), bit(CAP_SYS_RAWIO)},
        {SCMP_SYS(kcmp), tracing},
        {SCMP_SYS(kexec_file_load), bit(CAP_SYS_BOOT)},
        {SCMP_SYS(kexec_load), bit(CAP_SYS_BOOT)},
        {SCMP_SYS(keyctl)},
        {SCMP_SYS(lookup_dcookie), admin},
        {SCMP_SYS(mount), admin},
        {SCMP_SYS(mount_setattr), admin},
        {SCMP_SYS(move_mount), admin},
        {SCMP_SYS(name_to_handle_at), bit(CAP_DAC_READ_SEARCH)},
        {SCMP_SYS(open_by_handle_at), bit(CAP_DAC_READ_SEARCH)},
        {SCMP_SYS(open_tree), admin},
        {SCMP_SYS(perf_event_open), admin | bit(CAP_PERFMON)},
        {SCMP_SYS(pivot_root), admin},
        {SCMP_SYS(process_vm_readv), tracing},
        {SCMP_SYS(process_vm_writev), tracing},
        {SCMP_SYS(quotactl), admin},
        {SCMP_SYS(reboot), bit(CAP_SYS_BOOT)},
        {SCMP_SYS(request_key)},
        {SCMP_SYS(setns), admin},
        {SCMP_SYS(settimeofday), bit(CAP_SYS_TIME)},
        {SCMP_SYS(swapoff), admin},
        {SCMP_SYS(swapon), admin},
        {SCMP_SYS(syslog), bit(CAP_SYSLOG)},
        {SCMP_SYS(umount2), admin},
        {SCMP_SYS(unshare), admin},
        {SCMP_SYS(userfaultfd), tracing},
        {SCMP_SYS(vhangup), bit(CAP_SYS_TTY_CONFIG)},
    };
    // a parent may still trace its children
    for (const auto request : {PTRACE_ATTACH, PTRACE_SEIZE}) {
        denied.push_back({SCMP_SYS(ptrace), tracing, EPERM,
                          scmp_arg_cmp{0, SCMP_CMP_EQ, static_cast<scmp_datum_t>(request), 0}});
    }
    for (const auto space : {CLONE_NEWNS, CLONE_NEWCGROUP, CLONE_NEWUTS, CLONE_NEWIPC,
                             CLONE_NEWUSER, CLONE_NEWPID, CLONE_NEWNET}) {
        const auto flag = static_cast<scmp_datum_t>(space);
        denied.push_back(
            {SCMP_SYS(clone), admin, EPERM, scmp_arg_cmp{0, SCMP_CMP_MASKED_EQ, flag, flag}});
    }
    // TIOCSTI injects input into an attached terminal. The kernel reads only 32 bits of the request
    // number, hence the mask.
    denied.push_back(
        {SCMP_SYS(ioctl), admin, EPERM, scmp_arg_cmp{1, SCMP_CMP_MASKED_EQ, 0xffffffff, TIOCSTI}});
    return denied;
}

}  // namespace

Result<CapabilitySet> parse_capabilities(const std::vector<std::string>& names) {
    CapabilitySet set = 0;
    for (const std::string& name : names) {
        std::string known = ascii_lower(name);
        if (known == "all") {
            set |= all_capabilities();
            continue;
        }
        if (!known.starts_with("cap_")) known.insert(0, "cap_");
        cap_value_t value = 0;
        if (::cap_from_name(known.c_str(), &value) != 0) {
            return fail(Errc::invalid_argument,
                        "\"" + name + "\" is no capability; give one such as \"net_raw\", or all");
        }
        set |= bit(value);
    }
    return set;
}

std::string capability_names(CapabilitySet set) {
    std::string names;
    for (int value = 0; value < ::cap_max_bits(); ++value) {
        if ((set & bit(value)) == 0) continue;
        const std::unique_ptr<char, int (*)(void*)> name{::cap_to_name(value), ::cap_free};
        const std::string_view text = name ? name.get() : "cap_unknown";
        names += (names.empty() ? "" : ", ") + std::string{text.substr(4)};
    }
    return names;
}

Result<void> drop_privileges(const UserIds& user, CapabilitySet capabilities) {
    for (int value = 0; value < ::cap_max_bits(); ++value) {
        if ((capabilities & bit(value)) == 0 && ::cap_drop_bound(value) != 0) {
            return fail_errno("cannot give up", capability_names(bit(value)), errno);
        }
    }
    ::prctl(PR_SET_KEEPCAPS, 1);
    if (auto changed = change_user(user); !changed) return changed;
    if (auto set = set_capabilities(capabilities); !set) return set;
    for (int value = 0; value < ::cap_max_bits(); ++value) {
        if ((capabilities & bit(value)) != 0 && ::cap_set_ambient(value, CAP_SET) != 0) {
            return fail_errno("cannot keep", capability_names(bit(value)), errno);
        }
    }
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0) return {};
    return fail_errno("cannot give up", "new privileges", errno);
}

Result<void> deny_system_calls(CapabilitySet capabilities) {
    const std::unique_ptr<void, void (*)(void*)> filter{::seccomp_init(SCMP_ACT_ALLOW),
                                                        ::seccomp_release};
    if (!filter) return fail(Errc::internal, "cannot make a filter of system calls");
#if defined(__x86_64__)
    constexpr std::uint32_t others[]{SCMP_ARCH_X86, SCMP_ARCH_X32};
    for (const std::uint32_t other : others) ::seccomp_arch_add(filter.get(), other);
#elif defined(__aarch64__)
    ::seccomp_arch_add(filter.get(), SCMP_ARCH_ARM);
#endif
    for (const Denied& denied : denied_calls()) {
        if ((capabilities & denied.spared_by) != 0) continue;
        const auto action = SCMP_ACT_ERRNO(static_cast<unsigned>(denied.error));
        const scmp_arg_cmp where = denied.where.value_or(scmp_arg_cmp{});
        const int added = ::seccomp_rule_add_array(filter.get(), action, denied.call,
                                                   denied.where ? 1 : 0, &where);
        if (added != 0) return fail_errno("cannot deny", "a system call", -added);
    }
    const int loaded = ::seccomp_load(filter.get());
    if (loaded != 0) return fail_errno("cannot deny", "system calls", -loaded);
    return {};
}

}  // namespace drover::drivers
