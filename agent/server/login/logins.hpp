// JWT and OIDC login on a server: handles the host calls that the login routes make.
#pragma once

#include <memory>

#include "agent/config/config.hpp"

namespace drover::agent {

class FrontEnd;

class Logins {
public:
    // Both arguments must outlive the returned object.
    [[nodiscard]] static std::unique_ptr<Logins> start(FrontEnd& front_end, const Config& config);
    Logins() = default;
    Logins(const Logins&) = delete;
    Logins& operator=(const Logins&) = delete;
    virtual ~Logins() = default;
};

}  // namespace drover::agent
