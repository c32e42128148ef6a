// Who may send a body to which route, and how large it may be. A rule only decides whether the body
// is read: the route then asks the servers about the request itself.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "io/http/http.hpp"

namespace drover::agent {

// Routes that need no token take this much, which is what a login may have.
constexpr std::size_t open_body_bytes_max = std::size_t{96} << 10;

struct BodyRule {
    std::size_t bytes_max{};
    bool is_open = false;  // the caller needs no token
    // The caller needs one of these, as schema::AccessCheck names them; empty: any valid token.
    std::vector<std::string_view> one_of{};
};

[[nodiscard]] BodyRule body_rule_for(const io::HttpRequest& request);

// What the JSON of a body may take in memory, and then the job that is made of it.
[[nodiscard]] std::size_t json_memory_max(std::size_t body_bytes);
[[nodiscard]] std::size_t job_memory_max(std::size_t body_bytes);

}  // namespace drover::agent
