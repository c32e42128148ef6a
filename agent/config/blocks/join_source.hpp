// Parses the entries of retry_join that are no addresses: `exec=COMMAND` and `provider=aws
// KEY=VALUE`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::agent {

struct JoinSource {
    std::vector<std::string> command{};  // empty for AWS
    std::map<std::string, std::string> aws{};
};

[[nodiscard]] bool is_join_source(std::string_view text);
[[nodiscard]] bool join_may_hold_secret(std::string_view text);
// An error quotes no value that may be a secret.
[[nodiscard]] Result<JoinSource> parse_join_source(const std::string& text);

}  // namespace drover::agent
