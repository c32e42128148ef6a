// Defines the driver interface for `alloc exec`, which runs a command inside a running task.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

struct ExecCommand {
    std::vector<std::string> arguments;  // the first element is the program
    bool tty = false;                    // allocate a terminal, which merges stdout and stderr
};

// The callbacks run on a driver thread. They may block, which pauses the command's output.
struct ExecReceiver {
    std::function<void(std::string_view output, bool is_stderr)> on_output;
    // Called once, after the last output. The code is 128 + signal if a signal killed the command.
    std::function<void(Result<int> exit_code)> on_end;
};

// A running command. Destroying the session kills the command and stops all callbacks.
class ExecSession {
public:
    ExecSession() = default;
    ExecSession(const ExecSession&) = delete;
    ExecSession& operator=(const ExecSession&) = delete;
    virtual ~ExecSession() = default;

    // Writes to the command's stdin. Blocks while the input buffer is full.
    virtual void write(std::string_view input) = 0;
    // Unblocks a pending write() and drops later input. Any thread may call this when the caller
    // has disconnected, so that the session can be destroyed.
    virtual void interrupt() {}
    virtual void close_input() = 0;
    // Resizes the command's terminal, if it has one.
    virtual void resize(int rows, int columns) = 0;
};

}  // namespace drover::drivers
