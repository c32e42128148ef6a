// The parsed command line of `sim`. command_line.hpp defines the options.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <thread>
#include <vector>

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
    std::string health_file;
    std::vector<std::string> kept_meta;
    std::string timeline, key_file, step;
    bool force{}, prints_state{}, real{};
    bool has_threads_option{};
    bool twice{}, verbose{}, progress{}, json{}, keep_going{};
};

inline constexpr int exit_usage = 2;
inline constexpr int exit_proof = 10;  // an upgrade path or a what-if fails

}  // namespace drover::sim
