// A command that somebody runs in a task (`alloc exec`), wherever in the cluster the task is: input
// goes there, output comes back, both as slowly as the slower side takes it.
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

struct CommandWish {
    Uuid allocation;
    std::string task;
    std::vector<std::string> arguments;  // the program first
    bool tty{};
    std::string token{};  // of the caller
    bool sees_node{};     // its task has no file isolation, so it needs a further right
};

struct CommandInput {
    std::string bytes;
    bool ends{};  // nothing more will come
    struct Size {
        int rows{}, columns{};
    };
    std::optional<Size> size{};  // of the terminal, from now on
};

struct CommandOutput {
    std::string bytes{};  // empty: the command has begun, if this is the first
    bool is_error{};
    // The last one has either of them.
    std::optional<int> exit_code{};
    std::optional<Error> failure{};
    std::size_t charge{};  // to be given back through consumed()

    [[nodiscard]] bool is_last() const { return exit_code || failure; }
};

// Called in order, from any thread. None blocks.
struct CommandReceiver {
    std::function<void(CommandOutput)> on_output;
    std::function<void()> on_writable;  // after a refused write
};

// Any thread, also from inside a receiver.
class RunningCommand {
public:
    RunningCommand() = default;
    RunningCommand(const RunningCommand&) = delete;
    RunningCommand& operator=(const RunningCommand&) = delete;
    // Ends the command. Something may still be received for a moment.
    virtual ~RunningCommand() = default;

    // Errc::overloaded: the command takes nothing at the moment, and did not take this.
    [[nodiscard]] virtual Result<void> write(const CommandInput& input) = 0;
    virtual void consumed(std::size_t charge) = 0;
};

}  // namespace drover::agent
