// Runs another program for a command, on the command's own terminal.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::agent::cli {

// The program ends when this process does.
class ForegroundProgram {
public:
    // With `uses_shell`, the words become one line for /bin/sh or cmd.exe.
    [[nodiscard]] static Result<ForegroundProgram> start(std::vector<std::string> words,
                                                         bool uses_shell);
    // Returns nothing while the program runs.
    [[nodiscard]] std::optional<int> exit_code() const;
    // The signal has Linux's number. On Windows the console passes on Ctrl-C, and others kill.
    void signal(int number) const;
    void kill_children() const;

private:
    struct Process;
    explicit ForegroundProgram(std::shared_ptr<Process> process) : process_{std::move(process)} {}
    std::shared_ptr<Process> process_;
};

// Calls `handler` for the signals that ask this process to end, instead of ending it.
void on_end_signals(void (*handler)(int));

// Returns the path of a new file for secrets. It lasts until this process, or the program that runs
// instead of it, ends. On Linux it lies in memory.
[[nodiscard]] std::string make_secret_file();
// Returns the program's exit code, or does not return at all.
[[nodiscard]] Result<int> run_instead(std::vector<std::string> command);

}  // namespace drover::agent::cli
