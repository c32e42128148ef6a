#include "agent/config/security.hpp"

#include "agent/config/tls.hpp"
#include "engine/base/base64.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent {

Result<std::string> parse_gossip_key(std::string_view text) {
    const std::string remedy = "; `drover operator gossip keyring generate` makes one";
    auto key = base64_decoded(text, LineBreaks::refused);
    if (!key) return fail(Errc::invalid_argument, "the key is not base64" + remedy);
    if (key->size() != 16 && key->size() != 24 && key->size() != 32) {
        return fail(Errc::invalid_argument, "the key has " + std::to_string(key->size()) +
                                                " bytes and needs 16, 24 or 32" + remedy);
    }
    return std::move(*key);
}

Result<void> check_security(const SecuritySettings& settings) {
    if (settings.acl.requires_introduction && !settings.acl.enabled) {
        return fail(Errc::invalid_argument,
                    "server.client_introduction.enforcement = \"strict\": without access control "
                    "anybody can make an introduction token; set acl.enabled = true");
    }
    if (!settings.gossip_key.empty()) {
        if (const auto key = parse_gossip_key(settings.gossip_key); !key)
            return fail(Errc::invalid_argument, "server.encrypt: " + key.error().message);
    }
    return check_tls(settings.tls);
}

std::string acl_disabled_warning(const std::vector<std::string>& listening) {
    const std::string open = first_reachable(listening);
    if (open.empty()) return {};
    return "access control is off: anyone who can reach " + open +
           " may run any command on this cluster's nodes. Set acl.enabled = true and turn TLS on, "
           "restrict access to trusted machines, or set bind_addr";
}

}  // namespace drover::agent
