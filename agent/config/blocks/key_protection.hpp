// The `keyring` blocks, which say what wraps the root keys.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

namespace drover::agent {

class ConfigBlock;

struct KeyService {
    std::string provider;  // transit or awskms
    bool is_active{true};  // an inactive one only unwraps
    std::map<std::string, std::string> settings{};
};

struct KeyProtection {
    std::string key_file{};  // wraps new keys unless a service is active
    std::vector<KeyService> services{};

    [[nodiscard]] bool has_active_service() const {
        return std::ranges::any_of(services, &KeyService::is_active);
    }
    // If so, each root key is stored together with its own wrapping key.
    [[nodiscard]] bool empty() const { return key_file.empty() && !has_active_service(); }
};

void read_keyrings(ConfigBlock& root, KeyProtection& protection, std::vector<std::string>& ignored);

}  // namespace drover::agent
