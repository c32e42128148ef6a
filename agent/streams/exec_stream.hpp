// The interface of an `alloc exec` session, whether the task runs on this node or on another. Input
// and output have flow control, so the slower side sets the pace.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent {

struct ExecRequest {
    Uuid allocation;
    std::string task;
    std::vector<std::string> arguments;  // the program, then its arguments
    bool tty{};
    std::string token{};   // the caller's ACL token
    bool sees_node{};      // the task has no file isolation, so alloc-node-exec is required
    std::string region{};  // empty means this agent's region
};

struct CommandInput {
    std::string bytes;
    bool ends{};  // closes the command's standard input
    struct Size {
        int rows{}, columns{};
    };
    std::optional<Size> size{};  // the new size of the terminal
};

struct CommandOutput {
    std::string bytes{};  // an empty first output signals that the command has started
    bool is_error{};
    // The last output of a session has either an exit code or a failure.
    std::optional<int> exit_code{};
    std::optional<Error> failure{};
    std::size_t credit{};  // flow-control credit that the receiver returns with consumed()

    [[nodiscard]] bool is_last() const { return exit_code || failure; }
};

// The callbacks are called in order, from any thread, and must not block.
struct CommandReceiver {
    std::function<void(CommandOutput)> on_output;
    std::function<void()> on_writable;  // called when a rejected write can be retried
};

// The methods may be called from any thread, including from a receiver's callback.
class ExecStream {
public:
    ExecStream() = default;
    ExecStream(const ExecStream&) = delete;
    ExecStream& operator=(const ExecStream&) = delete;
    // Ends the command. The receiver may still be called shortly afterwards.
    virtual ~ExecStream() = default;

    // Returns Errc::overloaded if the input buffer is full. The caller then retries the same input.
    [[nodiscard]] virtual Result<void> write(const CommandInput& input) = 0;
    virtual void consumed(std::size_t credit) = 0;
};

}  // namespace drover::agent
