// Wraps the arguments of posix_spawn, for starting executors and exec helpers.
#pragma once

#include <signal.h>
#include <spawn.h>

#include <string>
#include <vector>

namespace drover::drivers {

class SpawnPlan {
public:
    SpawnPlan() {
        ::posix_spawn_file_actions_init(&actions);
        ::posix_spawnattr_init(&attributes);
    }
    SpawnPlan(const SpawnPlan&) = delete;
    SpawnPlan& operator=(const SpawnPlan&) = delete;
    ~SpawnPlan() {
        ::posix_spawn_file_actions_destroy(&actions);
        ::posix_spawnattr_destroy(&attributes);
    }

    // Resets the child's signal mask and dispositions, since the agent blocks and ignores some
    // signals.
    void reset_signals() {
        sigset_t every;
        sigset_t none;
        ::sigfillset(&every);
        ::sigemptyset(&none);
        ::posix_spawnattr_setsigdefault(&attributes, &every);
        ::posix_spawnattr_setsigmask(&attributes, &none);
        ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
    }

    posix_spawn_file_actions_t actions{};
    posix_spawnattr_t attributes{};
};

// Builds a null-terminated argv. If the program's path is below /proc/self, argv[0] is "drover", so
// that process listings show a meaningful name.
[[nodiscard]] inline std::vector<char*> arguments_of(const std::vector<std::string>& command) {
    static std::string name = "drover";
    std::vector<char*> arguments;
    for (const auto& word : command) arguments.push_back(const_cast<char*>(word.c_str()));
    if (command.front().starts_with("/proc/self/")) arguments.front() = name.data();
    arguments.push_back(nullptr);
    return arguments;
}

}  // namespace drover::drivers
