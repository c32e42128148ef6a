// Runs a short-lived program to completion and returns its output.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::network {

// The search path for programs such as iptables. Plugins and the agent use it regardless of the
// agent's PATH.
constexpr const char* system_folders =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

struct ProgramOutput {
    int status{};  // as returned by waitpid()
    std::string output;
    std::string errors;
};

// The program gets only `environment`. If it runs longer than `time`, its process group is killed.
[[nodiscard]] Result<ProgramOutput> run_program(const std::string& file, std::string_view input,
                                                const std::vector<std::string>& environment,
                                                Duration time,
                                                const std::vector<std::string>& arguments = {});

}  // namespace drover::network
