// The limits on a request body. A rule only decides whether the body is read; the servers still
// authorise the request itself. The route table supplies the rule (routing/router.hpp).
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <vector>

namespace drover::agent {

// The body limit of routes that need no token. It equals the limit of a login request.
constexpr std::size_t open_body_bytes_max = std::size_t{96} << 10;

struct BodyRule {
    std::size_t bytes_max{};
    bool is_open = false;  // the caller needs no token
    // The caller needs one of these permissions (see schema::AccessCheck). If the list is empty,
    // any valid token is enough.
    std::vector<std::string_view> one_of{};
    // A replica passes the write on as it is, and only the authority may know the token.
    bool is_global = false;
};

// Parsed JSON takes many times the size of its text, so even a small body may use this much memory.
constexpr std::size_t body_memory_floor = std::size_t{32} << 20;

// The memory budgets for a body's parsed JSON, and for the job that is built from it. These two and
// the body itself add up to ten times the body's size.
[[nodiscard]] constexpr std::size_t json_memory_max(std::size_t body_bytes) {
    return std::max(body_memory_floor, 6 * body_bytes);
}
[[nodiscard]] constexpr std::size_t job_memory_max(std::size_t body_bytes) {
    return std::max(body_memory_floor, 3 * body_bytes);
}

}  // namespace drover::agent
