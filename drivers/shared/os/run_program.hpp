// Runs a short-lived program to completion and returns its output.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::drivers {

struct ProgramOutput {
    int status{};  // as returned by waitpid()
    // Each holds the first MiB of its stream.
    std::string output;
    std::string errors;
};

// See Spawn for `command` and `environment`. If the program runs longer than `time`, or an
// io::CancelScope of this thread is canceled, its process group is killed.
[[nodiscard]] Result<ProgramOutput> run_to_end(std::vector<std::string> command,
                                               std::string_view input,
                                               std::optional<std::vector<std::string>> environment,
                                               Duration time);

}  // namespace drover::drivers
