// The permission and the size limit for a request body on each route. A rule only decides whether
// the body is read; the servers still authorise the request itself.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "io/http/http.hpp"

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

[[nodiscard]] BodyRule body_rule_for(const io::HttpRequest& request);

// The memory budgets for a body's parsed JSON, and for the job that is built from it.
[[nodiscard]] std::size_t json_memory_max(std::size_t body_bytes);
[[nodiscard]] std::size_t job_memory_max(std::size_t body_bytes);

}  // namespace drover::agent
