// Ends a command from any depth. The dispatcher prints the message to standard error, and exits
// with the command's error code. Only a command's own thread may throw it.
#pragma once

#include <string>
#include <type_traits>
#include <utility>

#include "engine/base/result.hpp"

namespace drover::agent::cli {

struct CommandError {
    std::string message;
};

// Returns the value, or ends the command with the message "CONTEXT: ERROR".
template <class T>
T or_fail(Result<T> result, const std::string& context = {}) {
    if (!result)
        throw CommandError{(context.empty() ? "" : context + ": ") + result.error().message};
    if constexpr (!std::is_void_v<T>) return std::move(*result);
}

// Runs `action`, and puts "CONTEXT: " before the message of a CommandError that it throws.
template <class Action>
auto in_context(const std::string& context, const Action& action) {
    try {
        return action();
    } catch (const CommandError& error) {
        throw CommandError{context + ": " + error.message};
    }
}

}  // namespace drover::agent::cli
