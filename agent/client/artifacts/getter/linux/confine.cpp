// Drops the getter's privileges and restricts its file access, because it processes untrusted
// input.
#include <fcntl.h>
#include <grp.h>
#include <linux/landlock.h>
#include <mntent.h>
#include <poll.h>
#include <pwd.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <thread>
#include <vector>

#include "agent/client/artifacts/getter/steps.hpp"
#include "drivers/shared/os/linux/oom_score.hpp"
#include "io/system_ca/system_ca.hpp"

namespace drover::agent::fetch {
namespace {

constexpr std::uint64_t reading =
    LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR;
constexpr std::uint64_t everything = (LANDLOCK_ACCESS_FS_REFER << 1U) - 1;
constexpr std::uint64_t of_files =
    LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE;

void allow(int rules, const char* path, std::uint64_t access) {
    const int place = ::open(path, O_PATH | O_CLOEXEC);
    if (place < 0) return;  // a missing path needs no rule
    landlock_path_beneath_attr rule{};
    rule.parent_fd = place;
    rule.allowed_access = access;
    (void)::syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    (void)::close(place);
}

// Restricts file access with Landlock. Older kernels lack Landlock or forbid moving files between
// directories under it. On those kernels, only the unprivileged user confines the getter.
void restrict_files() {
    const long version =
        ::syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION);
    if (version < 2) return;
    landlock_ruleset_attr handled{};
    handled.handled_access_fs = everything;
    const int rules = static_cast<int>(
        ::syscall(SYS_landlock_create_ruleset, &handled, sizeof handled.handled_access_fs, 0));
    if (rules < 0) return;
    for (const char* const path : {"/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc", "/nix",
                                   "/run/resolvconf", "/run/systemd/resolve"})
        allow(rules, path, reading);
    if (const char* const file = io::system_ca_file())
        allow(rules, file, LANDLOCK_ACCESS_FS_READ_FILE);
    allow(rules, io::system_ca_directory(), reading);
    allow(rules, "/dev/null", of_files);
    for (const char* const path : {"/dev/urandom", "/dev/random", "/dev/zero"})
        allow(rules, path, LANDLOCK_ACCESS_FS_READ_FILE);
    allow(rules, ".", everything);
    (void)::syscall(SYS_landlock_restrict_self, rules, 0);
    (void)::close(rules);
}

// A new namespace has a copy of each mount, which keeps its file system in use. The host's unmount
// reaches that copy only below a shared mount. The working directory lies in DATA_DIR/artifacts.
void drop_volume_mounts() {
    std::error_code ignored;
    const std::string here = std::filesystem::current_path(ignored).string();
    const std::string data_dir = here.substr(0, here.rfind("/artifacts/"));
    FILE* const table = ::setmntent("/proc/self/mounts", "re");
    if (table == nullptr) return;
    std::vector<std::string> paths;
    while (const mntent* const mount = ::getmntent(table)) paths.emplace_back(mount->mnt_dir);
    ::endmntent(table);
    for (const std::string& path : paths) {
        if (path.starts_with(data_dir + "/csi/") || path.starts_with(data_dir + "/host_volumes/"))
            (void)::umount2(path.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW);
    }
}

// Mounts the working directory on /tmp in a private mount namespace. git resolves absolute paths,
// and the unprivileged user may not traverse the directories of the original path.
void move_to_tmp() {
    if (::unshare(CLONE_NEWNS) != 0 ||
        ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0)
        return;
    drop_volume_mounts();
    if (::mount(".", "/tmp", nullptr, MS_BIND, nullptr) == 0 && ::chdir("/tmp") == 0)
        (void)::setenv("HOME", "/tmp", 1);
}

// The agent holds the other end of the standard output. PR_SET_PDEATHSIG would fire as soon as the
// agent's thread exits that started this process.
void end_with_agent() {
    std::thread{[] {
        pollfd output{STDOUT_FILENO, 0, 0};
        while (::poll(&output, 1, -1) < 0 && errno == EINTR) {
        }
        (void)::kill(::getpgrp() == ::getpid() ? 0 : ::getpid(), SIGKILL);
    }}.detach();
}

}  // namespace

void end_after(unsigned seconds) { ::alarm(seconds); }

std::string home_directory() {
    const passwd* const user = ::getpwuid(::geteuid());
    return user == nullptr ? "" : user->pw_dir;
}

void confine() {
    ::umask(022);  // the enclosing directory keeps other users out
    drivers::drop_oom_protection();
    const rlimit no_cores{0, 0};
    (void)::setrlimit(RLIMIT_CORE, &no_cores);
    if (::geteuid() == 0) {
        move_to_tmp();
        const passwd* const nobody = ::getpwnam("nobody");
        const uid_t user = nobody == nullptr ? 65534 : nobody->pw_uid;
        const gid_t group = nobody == nullptr ? 65534 : nobody->pw_gid;
        if (::fchownat(AT_FDCWD, ".", user, group, 0) != 0 || ::setgroups(0, nullptr) != 0 ||
            ::setresgid(group, group, group) != 0 || ::setresuid(user, user, user) != 0)
            give_up("the fetcher could not become the user nobody: " +
                    std::string{::strerrordesc_np(errno)});
    }
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0) restrict_files();
    end_with_agent();
}

}  // namespace drover::agent::fetch
