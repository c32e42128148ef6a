// The parsed command line of `sim`, and its exit codes. command_line.hpp defines the options.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/tools/what_if/question.hpp"

namespace drover::sim {

struct Arguments {
    std::vector<std::string> files;
    std::string seed, seeds, trace, engines, output;
    std::string at, job, limit;
    unsigned server{};  // counts from 1
    std::uint64_t most{};
    std::uint64_t cases_max{5000};
    std::string from, to, like, keep;  // of upgrade-proof and downtime; `keep` also of --real
    unsigned threads{std::max(1U, std::thread::hardware_concurrency())};
    Question question;
    struct Hunt {
        std::string time, cpu, corpus{"hunt-corpus"}, failures{"hunt-failures"};
        unsigned failures_max{3};
    } hunt;
    std::string health_file;
    std::vector<std::string> kept_meta;
    std::string timeline, key_file, step;
    bool force{}, prints_state{}, real{};
    bool has_threads_option{};
    bool twice{}, verbose{}, progress{}, json{}, keep_going{};
};

inline constexpr int exit_usage = 2;
inline constexpr int exit_proof = 10;  // an upgrade path or a what-if fails

struct ExitCode {
    int code;
    std::optional<Class> verdict;
    std::string_view meaning;
};
inline constexpr std::array exit_codes{
    ExitCode{0, Class::pass, "every run ended as its scenario expects"},
    ExitCode{exit_usage, std::nullopt, "an argument or a scenario is invalid"},
    ExitCode{10, Class::safety, "safety: something happened that must never happen"},
    ExitCode{11, Class::liveness, "liveness: something did not happen in time"},
    ExitCode{12, Class::vacuous,
             "vacuous: what the scenario asks for never happened, so the run proves nothing"},
    ExitCode{13, Class::nondeterministic, "two runs with the same seed differ"},
    ExitCode{14, Class::budget, "the run used up its budget"},
    ExitCode{15, Class::crash, "the engine crashed"}};

}  // namespace drover::sim
