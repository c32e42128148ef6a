// What a registry wants to know before it gives an image: a name and a password, from the task's
// config, from a file in the form of Docker's config.json, or from a credential helper.
#pragma once

#include <optional>
#include <string>

#include "engine/base/result.hpp"

namespace drover::drivers {

struct RegistryLogin {
    std::string user;
    std::string password;
    std::string email;
    std::string server;

    friend bool operator==(const RegistryLogin&, const RegistryLogin&) = default;
};

// Where the agent's operator keeps logins; both may be empty.
struct LoginSources {
    std::string config_file;
    std::string helper;  // "ecr-login" stands for the program docker-credential-ecr-login
};

// "docker.io" for a name without a registry.
[[nodiscard]] std::string registry_of(const std::string& image);
// None where neither source knows the registry.
[[nodiscard]] Result<std::optional<RegistryLogin>> find_login(const LoginSources& sources,
                                                              const std::string& image);
// The header that carries it to the engine.
[[nodiscard]] std::string login_header(const RegistryLogin& login);

}  // namespace drover::drivers
