// Connects the local standard streams to a command that runs in a task (`alloc exec`, `job
// action`).
#pragma once

#include <optional>
#include <string>

#include "agent/cli/api_client.hpp"

namespace drover::agent::cli {

struct SessionOptions {
    bool interactive = true;  // if false, the command's standard input is closed immediately
    bool tty = false;         // if true, the command gets a TTY and the local terminal is raw
    std::optional<char> escape;
};

// Reads the flags -i, -t and -e.
[[nodiscard]] SessionOptions session_options(const Flags& flags);
[[nodiscard]] const std::vector<FlagSpec>& session_flags();

// Runs the session until the command exits. Returns the command's exit code, or 1 if the command
// could not start or its exit code is unknown.
int run_session(ApiClient& api, const std::string& path, Parameters parameters,
                const SessionOptions& options);

}  // namespace drover::agent::cli
