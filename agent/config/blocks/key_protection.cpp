#include "agent/config/blocks/key_protection.hpp"

#include "agent/config/blocks/config_block.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent {
namespace {

KeyService read_key_service(const std::string& provider, ConfigBlock& block) {
    const bool is_transit = provider == "transit";
    KeyService service{provider};
    block.read("active", service.is_active);
    const char* const keys =
        is_transit ? "name address token namespace mount_path key_name disable_renewal tls_ca_cert "
                     "tls_client_cert tls_client_key tls_server_name tls_skip_verify"
                   : "name kms_key_id region endpoint access_key secret_key session_token";
    for (const std::string& key : split<std::string>(keys, ' ')) {
        std::string value;
        block.read(key, value);
        if (!value.empty()) service.settings[key] = value;
        if (value.empty() && !block.only_lists_keys() &&
            (key == "mount_path" || key == "key_name" || key == "kms_key_id"))
            block.refuse(key, "is missing; it names the key that wraps the root keys");
    }
    return service;
}

}  // namespace

void read_keyrings(ConfigBlock& root, KeyProtection& protection,
                   std::vector<std::string>& ignored) {
    for (auto& [provider, block] : root.labelled("keyring")) {
        if (provider == "aead") {
            block.read("key_file", protection.key_file);
            block.accept({"name", "active"}, ignored);
        } else if (provider == "transit" || provider == "awskms") {
            protection.services.push_back(read_key_service(provider, block));
        } else {
            root.refuse("keyring",
                        "names the provider \"" + provider +
                            "\", which this release does not have, so it would protect nothing; "
                            "write transit, awskms, or keyring \"aead\" with a key_file");
        }
        block.finish();
    }
}

}  // namespace drover::agent
