// Runs the command line inside the test program, and captures what it prints.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

struct Outcome {
    int code;
    std::string out, error;
};

inline Outcome type(const std::vector<std::string>& arguments) {
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    const int code = run_command_line(arguments);
    std::string out = testing::internal::GetCapturedStdout();
    return {code, std::move(out), testing::internal::GetCapturedStderr()};
}

}  // namespace drover::agent::cli
