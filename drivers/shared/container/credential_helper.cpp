#include "drivers/shared/container/credential_helper.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>

#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {
namespace {

constexpr auto read_timeout = std::chrono::seconds{30};
constexpr std::size_t answer_size_max = 1U << 20U;

struct Pipe {
    UniqueFd out;
    UniqueFd in;

    [[nodiscard]] bool open() {
        std::array<int, 2> ends{};
        if (::pipe2(ends.data(), O_CLOEXEC) != 0) return false;
        out = UniqueFd{ends[0]};
        in = UniqueFd{ends[1]};
        return true;
    }
};

Result<pid_t> start(const std::string& program, const Pipe& question, const Pipe& answer) {
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, question.out.get(), STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, answer.in.get(), STDOUT_FILENO);
    std::string name = program;
    std::string word = "get";
    std::array<char*, 3> arguments{name.data(), word.data(), nullptr};
    pid_t pid = 0;
    const int error =
        ::posix_spawnp(&pid, program.c_str(), &actions, nullptr, arguments.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
    if (error != 0) return fail_errno("cannot start", program, error);
    return pid;
}

// Reads until EOF or the timeout.
std::string read_answer(int file) {
    const auto deadline = std::chrono::steady_clock::now() + read_timeout;
    std::string answer;
    std::array<char, 4096> bytes;
    while (answer.size() < answer_size_max) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(
            deadline - std::chrono::steady_clock::now());
        pollfd wanted{file, POLLIN, 0};
        if (left.count() <= 0 || ::poll(&wanted, 1, static_cast<int>(left.count())) <= 0) break;
        const ssize_t got = ::read(file, bytes.data(), bytes.size());
        if (got <= 0) break;
        answer.append(bytes.data(), static_cast<std::size_t>(got));
    }
    return answer;
}

}  // namespace

Result<std::string> ask_credential_helper(const std::string& name, const std::string& registry) {
    if (!is_plain_name(name)) {
        return fail(Errc::invalid_argument, "credential helper \"" + name + "\" is no plain name");
    }
    const std::string program = "docker-credential-" + name;
    Pipe question;
    Pipe answer;
    if (!question.open() || !answer.open()) return fail_errno("cannot start", program, errno);
    (void)!::write(question.in.get(), registry.data(), registry.size());
    question.in.reset();
    const auto pid = start(program, question, answer);
    if (!pid) return tl::unexpected{pid.error()};
    answer.in.reset();
    std::string text = read_answer(answer.out.get());
    ::kill(*pid, SIGKILL);  // the helper has closed its output or timed out
    int status = 0;
    while (::waitpid(*pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (text.starts_with('{')) return text;
    return fail(Errc::not_found, program + " has no login for " + registry + ": " + text);
}

}  // namespace drover::drivers
