#include "io/os/processes/spawn.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "io/os/files/posix.hpp"
#include "io/os/process.hpp"
#include "io/os/unix/system_calls.hpp"

namespace drover::drivers {
namespace {

std::vector<char*> null_terminated(std::vector<std::string>& words) {
    std::vector<char*> pointers;
    pointers.reserve(words.size() + 1);
    for (std::string& word : words) pointers.push_back(word.data());
    pointers.push_back(nullptr);
    return pointers;
}

// Returns the flags that the actions need.
int add_file_actions(const Spawn& plan, posix_spawn_file_actions_t& actions) {
    if (!plan.directory.empty())
        ::posix_spawn_file_actions_addchdir_np(&actions, plan.directory.c_str());
    int target = 0;
    for (const int source : plan.descriptors) {
        if (source == Spawn::null_device)
            ::posix_spawn_file_actions_addopen(&actions, target, "/dev/null", O_RDWR, 0);
        if (source >= 0) ::posix_spawn_file_actions_adddup2(&actions, source, target);
        ++target;
    }
    return plan.closes_other_descriptors ? os::close_others(actions, target) : 0;
}

void set_spawn_attributes(const Spawn& plan, int more_flags, posix_spawnattr_t& attributes) {
    sigset_t every;
    sigset_t none;
    sigfillset(&every);
    sigemptyset(&none);
    ::posix_spawnattr_setsigdefault(&attributes, &every);
    ::posix_spawnattr_setsigmask(&attributes, &none);
    const int flags = more_flags | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK |
                      (plan.has_own_group ? POSIX_SPAWN_SETPGROUP : 0);
    ::posix_spawnattr_setflags(&attributes, static_cast<short>(flags));
}

}  // namespace

Result<pid_t> spawn_program(const Spawn& plan, const std::string& what) {
    const std::string& program = plan.command.front();
    std::vector<std::string> words = plan.command;
    if (program.starts_with("/proc/self/")) words.front() = "drover";
    std::vector<std::string> variables = plan.environment.value_or(std::vector<std::string>{});
    const std::vector<char*> arguments = null_terminated(words);
    const std::vector<char*> environment = null_terminated(variables);
    posix_spawn_file_actions_t actions{};
    posix_spawnattr_t attributes{};
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawnattr_init(&attributes);
    set_spawn_attributes(plan, add_file_actions(plan, actions), attributes);
    pid_t child = 0;
    const int error =
        ::posix_spawnp(&child, program.c_str(), &actions, &attributes, arguments.data(),
                       plan.environment ? environment.data() : os::environment_block());
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&actions);
    if (error == 0) return child;
    return fail_errno(what.empty() ? "cannot run" : "cannot start " + what, program, error);
}

int wait_for_child(pid_t child) {
    int status = 0;
    while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    return status;
}

}  // namespace drover::drivers
