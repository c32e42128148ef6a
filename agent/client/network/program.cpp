#include "agent/client/network/program.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "drivers/shared/os/posix.hpp"

namespace drover::network {
namespace {

using drivers::UniqueFd;

constexpr std::size_t output_max = 1U << 20U;

// The standard streams are in-memory files, so no thread has to drain a pipe while the program
// runs.
struct Streams {
    UniqueFd input{::memfd_create("input", MFD_CLOEXEC)};
    UniqueFd output{::memfd_create("output", MFD_CLOEXEC)};
    UniqueFd errors{::memfd_create("errors", MFD_CLOEXEC)};
};

std::string content_of(const UniqueFd& file) {
    std::string text(output_max, '\0');
    const ssize_t size = ::pread(file.get(), text.data(), text.size(), 0);
    text.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
    return text;
}

Result<pid_t> spawn(const std::string& file, const Streams& streams,
                    const std::vector<std::string>& environment,
                    const std::vector<std::string>& arguments) {
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawnattr_init(&attributes);
    ::posix_spawn_file_actions_adddup2(&actions, streams.input.get(), STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, streams.output.get(), STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, streams.errors.get(), STDERR_FILENO);
    sigset_t none, all;
    ::sigemptyset(&none);
    ::sigfillset(&all);
    ::posix_spawnattr_setsigmask(&attributes, &none);
    ::posix_spawnattr_setsigdefault(&attributes, &all);
    ::posix_spawnattr_setpgroup(&attributes, 0);
    ::posix_spawnattr_setflags(
        &attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP);
    std::vector<char*> variables;
    for (const auto& one : environment) variables.push_back(const_cast<char*>(one.c_str()));
    variables.push_back(nullptr);
    std::vector<char*> words{const_cast<char*>(file.c_str())};
    for (const auto& one : arguments) words.push_back(const_cast<char*>(one.c_str()));
    words.push_back(nullptr);
    pid_t pid = 0;
    const int failed =
        ::posix_spawn(&pid, file.c_str(), &actions, &attributes, words.data(), variables.data());
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&actions);
    if (failed != 0) return drivers::fail_errno("cannot run", file, failed);
    return pid;
}

}  // namespace

Result<ProgramOutput> run_program(const std::string& file, std::string_view input,
                                  const std::vector<std::string>& environment, Duration time,
                                  const std::vector<std::string>& arguments) {
    const Streams streams;
    if (!streams.input.valid() || !streams.output.valid() || !streams.errors.valid())
        return drivers::fail_errno("cannot run", file, errno);
    if (auto written = drivers::write_fully(streams.input.get(), input, file); !written)
        return tl::unexpected{written.error()};
    ::lseek(streams.input.get(), 0, SEEK_SET);
    const auto pid = spawn(file, streams, environment, arguments);
    if (!pid) return tl::unexpected{pid.error()};
    const UniqueFd process{static_cast<int>(::syscall(SYS_pidfd_open, *pid, 0))};
    const auto limit = std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
    pollfd ended{process.get(), POLLIN, 0};
    int ready = 0;
    do {
        ready = ::poll(&ended, 1, static_cast<int>(limit));
    } while (ready < 0 && errno == EINTR);
    if (ready == 0) ::kill(-*pid, SIGKILL);
    ProgramOutput printed;
    while (::waitpid(*pid, &printed.status, 0) < 0 && errno == EINTR) {
    }
    if (ready == 0) {
        return fail(Errc::timed_out, file + " has not ended within " +
                                         std::to_string(limit / 1000) + " s and was killed");
    }
    printed.output = content_of(streams.output);
    printed.errors = content_of(streams.errors);
    return printed;
}

}  // namespace drover::network
