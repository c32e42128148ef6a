#include "drivers/shared/os/host_environment.hpp"

#include <algorithm>

#include "io/os/path.hpp"
#include "io/os/process.hpp"

namespace drover::drivers {

const std::vector<std::string>& default_environment_denylist() {
    static const std::vector<std::string> names{"CONSUL_TOKEN",
                                                "CONSUL_HTTP_TOKEN",
                                                "CONSUL_HTTP_TOKEN_FILE",
                                                "NOMAD_TOKEN",
                                                "VAULT_TOKEN",
                                                "CONSUL_LICENSE",
                                                "NOMAD_LICENSE",
                                                "VAULT_LICENSE",
                                                "*_LICENSE_PATH",
                                                "AWS_ACCESS_KEY_ID",
                                                "AWS_SECRET_ACCESS_KEY",
                                                "AWS_SESSION_TOKEN",
                                                "AWS_METADATA_URL",
                                                "GOOGLE_OAUTH_ACCESS_TOKEN",
                                                "GOOGLE_APPLICATION_CREDENTIALS"};
    return names;
}

Environment filter_environment(Environment environment, const std::vector<std::string>& denylist) {
    std::erase_if(environment, [&](const auto& variable) {
        return std::any_of(denylist.begin(), denylist.end(), [&](const std::string& glob) {
            return os::matches_glob(glob, variable.first);
        });
    });
    std::sort(environment.begin(), environment.end());
    return environment;
}

Environment host_environment(const std::vector<std::string>& denylist) {
    Environment environment;
    for (const std::string& variable : os::own_environment()) {
        const std::size_t equals = variable.find('=');
        if (equals == std::string::npos || equals == 0) continue;
        environment.emplace_back(variable.substr(0, equals), variable.substr(equals + 1));
    }
    return filter_environment(std::move(environment), denylist);
}

}  // namespace drover::drivers
