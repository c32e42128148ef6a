// Paths of Vault's API, as users write them.
#pragma once

#include <algorithm>
#include <string>

namespace drover::consul_vault {

// Removes repeated slashes, and slashes and spaces at both ends. Vault would redirect the request.
[[nodiscard]] inline std::string clean_vault_path(std::string path) {
    const auto is_repeat = [](char one, char next) { return one == '/' && next == '/'; };
    path.erase(std::unique(path.begin(), path.end(), is_repeat), path.end());
    path.erase(path.find_last_not_of("/ ") + 1);
    return path.erase(0, path.find_first_not_of("/ "));
}

}  // namespace drover::consul_vault
