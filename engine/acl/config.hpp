// How a server is set to guard its cluster.
#pragma once

#include <chrono>

#include "engine/acl/policy/limits.hpp"

namespace drover::acl {

struct Config {
    bool enabled = false;
    LifetimeBounds token_lifetime;
    Duration expired_token_age = std::chrono::hours{1};  // then it is removed
    bool requires_introduction = false;  // of a node that registers for the first time
};

}  // namespace drover::acl
