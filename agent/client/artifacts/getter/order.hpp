// What the agent asks of its fetcher, a process that works in one folder and may touch nothing
// else; and how that went. Both travel as JSON, through pipes.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "agent/client/artifacts/getter/source.hpp"
#include "engine/base/result.hpp"

namespace drover::agent::fetch {

struct Order {
    std::string source;
    std::map<std::string, std::string> options, headers;
    Mode mode{};
    bool insecure{};
    std::int64_t seconds{1800};
    std::int64_t download_bytes_max{}, unpacked_bytes_max{}, unpacked_files_max{};
};

[[nodiscard]] std::string to_text(const Order& order);
[[nodiscard]] Result<Order> parse_order(std::string_view text);

struct Outcome {
    std::string error;  // empty: what was asked for lies in the folder `out`
    bool recoverable{true};
};
[[nodiscard]] std::string to_text(const Outcome& outcome);
// Also where the fetcher ended without a word.
[[nodiscard]] Outcome parse_outcome(std::string_view text);

// `drover fetch-artifact`. The working directory is the folder; descriptor 3 is the file, where the
// source is a local one.
int fetch_main();

}  // namespace drover::agent::fetch
