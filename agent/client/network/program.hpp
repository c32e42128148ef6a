// Runs a short program to its end and returns what it printed.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::network {

// Where plugins and the agent look for programs such as iptables, whatever the agent's PATH is.
constexpr const char* system_folders =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

struct Printed {
    int status{};  // as of waitpid()
    std::string output;
    std::string errors;
};

// With this environment alone. It is killed, with all it has started, after the time that it has.
[[nodiscard]] Result<Printed> run_program(const std::string& file, std::string_view input,
                                          const std::vector<std::string>& environment,
                                          Duration time,
                                          const std::vector<std::string>& arguments = {});

}  // namespace drover::network
