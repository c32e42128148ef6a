// The request that the agent sends to a getter process, and the outcome that the getter returns.
// Both are sent as JSON through pipes.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "agent/client/artifacts/getter/source.hpp"
#include "engine/base/result.hpp"

namespace drover::agent::fetch {

struct FetchRequest {
    std::string source;
    std::map<std::string, std::string> options, headers;
    Mode mode{};
    bool insecure{};
    std::int64_t seconds{1800};
    std::int64_t download_bytes_max{}, unpacked_bytes_max{}, unpacked_files_max{};
};

[[nodiscard]] std::string to_text(const FetchRequest& request);
[[nodiscard]] Result<FetchRequest> parse_request(std::string_view text);

struct Outcome {
    std::string error;  // empty on success; the result is then in the directory `out`
    bool recoverable{true};
};
[[nodiscard]] std::string to_text(const Outcome& outcome);
// Input that is empty or malformed, as after a crash of the getter, yields a recoverable error.
[[nodiscard]] Outcome parse_outcome(std::string_view text);

// The entry point of `drover fetch-artifact`. It works in the current directory. If the source is a
// local file, that file is open as descriptor 3.
int fetch_main();

}  // namespace drover::agent::fetch
