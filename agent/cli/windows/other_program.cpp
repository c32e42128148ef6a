#include "agent/cli/other_program.hpp"

#include <csignal>
#include <cstdlib>
#include <filesystem>

#include "io/os/directory.hpp"
#include "io/os/processes/signals.hpp"
#include "io/os/processes/windows/child.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::cli {
namespace {

struct SecretFiles {
    ~SecretFiles() {
        for (const std::string& path : paths) os::remove_file(path);
    }
    std::vector<std::string> paths;
};

}  // namespace

struct ForegroundProgram::Process {
    os::Handle job;
    drivers::Child child;
};

Result<ForegroundProgram> ForegroundProgram::start(std::vector<std::string> words,
                                                   bool uses_shell) {
    if (uses_shell) {
        std::string line;
        for (const std::string& word : words) line += (line.empty() ? "" : " ") + word;
        words = {os::system_folder() + "/cmd.exe", "/d", "/s", "/c", line};
    }
    const char* const path = std::getenv("PATH");
    std::vector<std::string> folders = drivers::folders_in_path(path != nullptr ? path : "");
    if (words.front().find_first_of("/\\") != std::string::npos) folders = {"."};
    const std::string name =
        std::exchange(words.front(), drivers::find_program(words.front(), folders));
    if (words.front().empty()) return fail(Errc::not_found, "\"" + name + "\" was not found");
    auto job = drivers::create_job();
    if (!job) return tl::unexpected{job.error()};
    auto child = drivers::create_child({.command = std::move(words),
                                        .descriptors = std::vector(3, drivers::Spawn::inherited),
                                        .environment = std::nullopt},
                                       {job->get()});
    if (!child) return tl::unexpected{child.error()};
    child->resume();
    return ForegroundProgram{
        std::make_shared<Process>(Process{std::move(*job), std::move(*child)})};
}

std::optional<int> ForegroundProgram::exit_code() const {
    const auto code = process_->child.exit_code(0);
    return code ? std::optional{static_cast<int>(*code)} : std::nullopt;
}

void ForegroundProgram::signal(int number) const {
    if (number != drivers::interrupt_signal) kill_children();
}

void ForegroundProgram::kill_children() const {
    ::TerminateJobObject(process_->job.get(), 128 + drivers::kill_signal);
}

void on_end_signals(void (*handler)(int)) { std::signal(SIGINT, handler); }

std::string make_secret_file() {
    static SecretFiles files;
    std::error_code ignored;
    std::string path = (std::filesystem::temp_directory_path(ignored) / "drover-").string() +
                       std::to_string(io::entropy_seed().value_or(0));
    if (!drivers::UniqueFd{os::open_file(path, O_WRONLY | O_CREAT | O_EXCL)}.valid()) return {};
    files.paths.push_back(path);
    return path;
}

// Ctrl-C ends only the program, so that this process still removes its secret files.
Result<int> run_instead(std::vector<std::string> command) {
    ::SetConsoleCtrlHandler([](DWORD) -> BOOL { return TRUE; }, TRUE);
    return drivers::spawn_program({.command = std::move(command),
                                   .descriptors = std::vector(3, drivers::Spawn::inherited),
                                   .environment = std::nullopt})
        .map(drivers::wait_for_child);
}

}  // namespace drover::agent::cli
