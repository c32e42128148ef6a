// Log-in by JWT and OIDC on a server: it answers the host calls of the login routes.
#pragma once

#include <memory>

#include "agent/config/config.hpp"

namespace drover::agent {

class Reception;

class Logins {
public:
    // Both outlive it.
    [[nodiscard]] static std::unique_ptr<Logins> start(Reception& reception, const Config& config);
    Logins() = default;
    Logins(const Logins&) = delete;
    Logins& operator=(const Logins&) = delete;
    virtual ~Logins() = default;
};

}  // namespace drover::agent
