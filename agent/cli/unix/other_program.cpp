#include "agent/cli/other_program.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>

#include "io/os/unix/system_calls.hpp"

namespace drover::agent::cli {
namespace {

std::vector<char*> pointers_to(std::vector<std::string>& words) {
    std::vector<char*> pointers;
    for (std::string& word : words) pointers.push_back(word.data());
    pointers.push_back(nullptr);
    return pointers;
}

}  // namespace

// Without a terminal the program gets its own process group, so that signals reach its children.
struct ForegroundProgram::Process {
    pid_t pid{};
    bool has_group{};
};

Result<ForegroundProgram> ForegroundProgram::start(std::vector<std::string> words,
                                                   bool uses_shell) {
    if (uses_shell) {
        std::string line;
        for (const std::string& word : words) line += (line.empty() ? "" : " ") + word;
        words = {"/bin/sh", "-c", line};
    }
    const std::vector<char*> arguments = pointers_to(words);
    const std::string complaint = "Error running \"" + words[0] + "\": it cannot be executed\n";
    const bool has_group = ::isatty(STDIN_FILENO) == 0;
    const pid_t child = ::fork();
    if (child < 0) return fail(Errc::overloaded, "fork() failed");
    if (has_group) ::setpgid(child, child);  // in parent and child: either may run first
    if (child > 0) return ForegroundProgram{std::make_shared<Process>(Process{child, has_group})};
    os::end_with_parent();
    ::signal(SIGPIPE, SIG_DFL);
    ::execvp(arguments[0], arguments.data());
    (void)!::write(STDERR_FILENO, complaint.data(), complaint.size());
    ::_exit(127);
}

std::optional<int> ForegroundProgram::exit_code() const {
    int status = 0;
    if (::waitpid(process_->pid, &status, WNOHANG) == 0) return std::nullopt;
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

void ForegroundProgram::signal(int number) const {
    ::kill(process_->has_group ? -process_->pid : process_->pid, number);
}

void ForegroundProgram::kill_children() const {
    if (process_->has_group) signal(SIGKILL);
}

void on_end_signals(void (*handler)(int)) {
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) ::signal(number, handler);
}

std::string make_secret_file() { return os::make_unnamed_file(); }

Result<int> run_instead(std::vector<std::string> command) {
    ::execv(command.front().c_str(), pointers_to(command).data());
    return fail(Errc::not_found, std::strerror(errno));
}

}  // namespace drover::agent::cli
