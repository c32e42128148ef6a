// The exec helper is the process that runs an `alloc exec` command inside a running task. It is
// independent of the task's executor. It kills every process it started when the command, the task
// or the agent exits, or when the caller disconnects.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "drivers/shared/plugin/exec_session.hpp"
#include "io/os/processes/process.hpp"

namespace drover::drivers {

// Implements the hidden subcommand `entrance` and returns its exit code. Standard input is a packet
// socket. The helper receives one request on it, replies with the start result and the command's
// stream descriptors, and finally sends the command's exit status.
int exec_helper_main(int argc, char** argv);

struct ExecHelperRequest {
    ProcessId task;      // the task's main process
    ProcessId executor;  // holds the task's environment
    ExecCommand command;

    [[nodiscard]] std::string encode() const;
    [[nodiscard]] static Result<ExecHelperRequest> parse(std::string_view bytes);
};
constexpr std::size_t exec_packet_max = std::size_t{128} << 10;

// Encode and parse the helper's two replies: the start result and the exit status.
[[nodiscard]] std::string encode_outcome(const Result<int>& outcome);
[[nodiscard]] Result<int> parse_outcome(std::string_view bytes);

}  // namespace drover::drivers
