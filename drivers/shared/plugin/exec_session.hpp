// A command that somebody runs inside a task, beside its program: `alloc exec`.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

struct ExecCommand {
    std::vector<std::string> arguments;  // the program first
    bool tty = false;                    // it gets a terminal, and all its output comes as one
};

// Called on a thread of the driver, which may be held up: the command then waits with its output.
struct ExecReceiver {
    std::function<void(std::string_view output, bool is_stderr)> on_output;
    // Once, after the last output: the exit code, 128 + signal when a signal ended it.
    std::function<void(Result<int> exit_code)> on_end;
};

// One that runs. Destroying it ends the command; nothing is received afterwards.
class ExecSession {
public:
    ExecSession() = default;
    ExecSession(const ExecSession&) = delete;
    ExecSession& operator=(const ExecSession&) = delete;
    virtual ~ExecSession() = default;

    // Input that the command does not take yet waits, bounded in bytes: then the call blocks.
    virtual void write(std::string_view input) = 0;
    // From any thread: a write() that is held up returns, and what comes later is dropped. Whoever
    // asked for the command has gone; the session is destroyed as soon as nobody writes any more.
    virtual void interrupt() {}
    virtual void close_input() = 0;
    // Of its terminal, if it has one.
    virtual void resize(int rows, int columns) = 0;
};

}  // namespace drover::drivers
