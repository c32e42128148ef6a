// The process through which a further command comes into a task that runs (`alloc exec`). It stands
// in no relation to the task's executor, and ends everything that it let in once its session is
// over: when the command, the task or the agent has ended, or nobody wants it any more.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "drivers/shared/os/process.hpp"
#include "drivers/shared/plugin/exec_session.hpp"

namespace drover::drivers {

// The hidden sub-command `entrance`. Standard input is a socket of packets: the order comes in;
// the report of the start goes out with the descriptors of the command's streams, and at last how
// it ended. Returns the process's exit code.
int entrance_main(int argc, char** argv);

struct EntranceOrder {
    ProcessId task;  // its main process
    ExecCommand command;

    [[nodiscard]] std::string encode() const;
    [[nodiscard]] static Result<EntranceOrder> parse(std::string_view bytes);
};
constexpr std::size_t entrance_packet_max = std::size_t{128} << 10;

// What it reports: of the start, and of the end.
[[nodiscard]] std::string encode_outcome(const Result<int>& outcome);
[[nodiscard]] Result<int> parse_outcome(std::string_view bytes);

}  // namespace drover::drivers
