// Finds image registry credentials. They come from the task's config, a Docker config.json file or
// a credential helper.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

struct RegistryLogin {
    std::string user;
    std::string password;
    std::string email;
    std::string server;

    friend bool operator==(const RegistryLogin&, const RegistryLogin&) = default;
};

// The credential sources from the plugin options. Both are optional.
struct LoginSources {
    std::string config_file;
    std::string helper;  // "ecr-login" means the program docker-credential-ecr-login
};

// Whether the name has no registry host.
[[nodiscard]] bool is_short_name(const std::string& image);
// Returns the image's registry host, which defaults to "docker.io".
[[nodiscard]] std::string registry_of(const std::string& image);
// Returns nullopt if neither source has credentials for the image's registry.
[[nodiscard]] Result<std::optional<RegistryLogin>> find_login(const LoginSources& sources,
                                                              const std::string& image);
// Builds the X-Registry-Auth header that passes the credentials to the runtime.
[[nodiscard]] std::string login_header(const RegistryLogin& login);
// Builds Podman's form of that header, which gives each registry its own credentials. It is empty
// if there are none.
[[nodiscard]] Result<std::string> search_header(const LoginSources& sources,
                                                const std::vector<std::string>& registries);

}  // namespace drover::drivers
