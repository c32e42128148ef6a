// Searches a task's log backwards through its rotated files. One call reads a bounded amount, and
// returns the position from which the next call continues.
#pragma once

#include <cstdint>
#include <string>

#include "engine/base/result.hpp"

namespace drover::schema {
class LogMatches;
}

namespace drover::agent {

struct LogSearch {
    bool is_stderr{};
    bool is_regex{};        // otherwise the pattern is literal, and letter case is ignored
    std::string pattern{};  // an empty one matches every line
    std::string before{};   // "FILE:OFFSET"; empty means the end of the log
    std::uint32_t limit = 200;
    std::uint32_t context{};  // lines before and after each match
};

inline constexpr std::int64_t searched_bytes_max = 16 << 20;

[[nodiscard]] Result<schema::LogMatches> search_log(const std::string& log_dir,
                                                    const std::string& task,
                                                    const LogSearch& search);

}  // namespace drover::agent
