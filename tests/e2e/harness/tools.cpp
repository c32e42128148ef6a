#include "tests/e2e/harness/tools.hpp"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>
#include <utility>

#include "engine/base/strings.hpp"

namespace drover::agent::hosts {
namespace {

// Creates an in-memory file, for use as a program's input or output.
UniqueFd file_with(const std::string& text) {
    UniqueFd file{::memfd_create("drover-test-tool", MFD_CLOEXEC)};
    if (::write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()) ||
        ::lseek(file.get(), 0, SEEK_SET) != 0)
        throw std::runtime_error{std::string{"no file in memory: "} + std::strerror(errno)};
    return file;
}

std::string content_of(const UniqueFd& file) {
    std::string text(4096, '\0');
    const ssize_t size = ::pread(file.get(), text.data(), text.size(), 0);
    text.resize(static_cast<std::size_t>(size < 0 ? 0 : size));
    return text;
}

pid_t spawn(const std::vector<std::string>& command, const UniqueFd& input, const UniqueFd& output,
            const InitProcess* host = nullptr) {
    std::vector<char*> arguments;
    for (const auto& one : command) arguments.push_back(const_cast<char*>(one.c_str()));
    arguments.push_back(nullptr);
    const pid_t pid = ::fork();
    if (pid != 0) return pid;
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::dup2(input.get(), STDIN_FILENO);
    ::dup2(output.get(), STDOUT_FILENO);
    ::dup2(output.get(), STDERR_FILENO);
    if (host != nullptr && !host->enter(InitProcess::files)) ::_exit(126);
    ::execvp(arguments[0], arguments.data());
    ::_exit(127);
}

std::pair<UniqueFd, UniqueFd> make_pipe() {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0)
        throw std::runtime_error{std::string{"no pipe: "} + std::strerror(errno)};
    return {UniqueFd{ends[0]}, UniqueFd{ends[1]}};
}

}  // namespace

void run_tool(const std::vector<std::string>& command, const std::string& input) {
    const UniqueFd given = file_with(input);
    const UniqueFd output = file_with("");
    int status = -1;
    ::waitpid(spawn(command, given, output), &status, 0);
    if (status == 0) return;
    const bool missing = WIFEXITED(status) && WEXITSTATUS(status) == 127;
    throw std::runtime_error{joined(command, " ") + ": " +
                             (missing ? "is not installed; run `make deps`" : content_of(output)) +
                             "\n" + input};
}

Tool::Tool(const std::vector<std::string>& command, const InitProcess& host)
    : output_{file_with("")} {
    auto [reading, writing] = make_pipe();
    pid_ = spawn(command, reading, output_, &host);
    input_ = std::move(writing);
}

Tool::~Tool() {
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
}

std::string Tool::output() const { return content_of(output_); }

NetworkNamespaceScope::NetworkNamespaceScope(const InitProcess& host)
    : own_{::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)} {
    if (!host.enter(InitProcess::network))
        throw std::runtime_error{std::string{"the host has ended: "} + std::strerror(errno)};
}

NetworkNamespaceScope::~NetworkNamespaceScope() { ::setns(own_.get(), CLONE_NEWNET); }

}  // namespace drover::agent::hosts
