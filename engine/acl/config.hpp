// A server's ACL settings.
#pragma once

#include <chrono>

#include "engine/policy/limits.hpp"

namespace drover::acl {

struct Config {
    bool enabled = false;
    LifetimeBounds token_lifetime;
    Duration expired_token_age = std::chrono::hours{1};  // expired tokens are deleted at this age
    bool requires_introduction = false;  // a new node needs an introduction token to register
};

}  // namespace drover::acl
