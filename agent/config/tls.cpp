#include "agent/config/tls.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

namespace drover::agent {
namespace {

bool is_obsolete_tls(const std::string& version) {
    return version == "tls10" || version == "tls11";
}

void warn_of_ignored_tls_keys(const Config& config, std::vector<std::string>& warnings) {
    const TlsBlock& tls = config.security.tls;
    const auto warn_if = [&](bool is_ignored, const std::string& key, const std::string& why) {
        if (is_ignored) warnings.push_back(key + " has no effect " + why);
    };
    const bool is_on = tls.http || tls.rpc;
    warn_if(tls.verify_https_client && !tls.http, "tls.verify_https_client",
            "without tls.http = true");
    warn_if(tls.verify_server_hostname && !tls.rpc, "tls.verify_server_hostname",
            "without tls.rpc = true");
    warn_if(tls.rpc_upgrade_mode && !tls.rpc, "tls.rpc_upgrade_mode", "without tls.rpc = true");
    warn_if(!is_on && !tls.cert_file.empty(), "tls.cert_file",
            "without tls.http = true or tls.rpc = true");
    warn_if(is_on && is_obsolete_tls(tls.min_version), "tls.tls_min_version = " + tls.min_version,
            "because the agent's minimum version is tls12");
    warn_if(is_on && tls.min_version == "tls13" && !tls.cipher_suites.empty(),
            "tls.tls_cipher_suites", "with tls13, whose suites are fixed");
    warn_if(!config.server.enabled && !config.security.gossip_key.empty(), "server.encrypt",
            "on an agent without a server");
}

void warn_of_unprotected_ports(const Config& config, const Addressing& addresses,
                               std::vector<std::string>& warnings) {
    const TlsBlock& tls = config.security.tls;
    if (tls.rpc && tls.rpc_upgrade_mode) {
        warnings.emplace_back(
            "tls.rpc_upgrade_mode is on: agents without a certificate are still accepted, also as "
            "servers. Turn it off once every agent has tls.rpc = true");
    }
    if (tls.rpc && !tls.verify_server_hostname) {
        warnings.emplace_back(
            "tls.verify_server_hostname is off: every certificate of the CA, a node's too, may act "
            "as a server and read the whole state. Set it to true");
    }
    std::vector<std::string> open;  // the addresses that need no client certificate
    if (!tls.http || !tls.verify_https_client) open = addresses.http.listen;
    if (config.server.enabled && !tls.rpc)
        open.insert(open.end(), addresses.rpc.listen.begin(), addresses.rpc.listen.end());
    if (!config.security.acl.enabled) {
        std::string warning = acl_disabled_warning(open);
        if (!warning.empty()) warnings.push_back(std::move(warning));
        return;
    }
    const std::string rpc = config.server.enabled ? first_reachable(addresses.rpc.listen) : "";
    if (!tls.rpc && !rpc.empty()) {
        warnings.push_back("access control is on, but RPC is not encrypted: anyone who can reach " +
                           rpc +
                           " can act as a server and read every token. Set tls.rpc = true "
                           "and tls.verify_server_hostname = true");
    }
    const std::string http = first_reachable(addresses.http.listen);
    if (!tls.http && !http.empty()) {
        warnings.push_back("access control is on, but tokens reach " + http +
                           " unencrypted. Set tls.http = true");
    }
}

}  // namespace

Result<void> check_tls(const TlsBlock& tls) {
    if (!tls.http && !tls.rpc) return {};
    const auto missing = [](const std::string& setting, const std::string& key,
                            const std::string& command) {
        return fail(Errc::invalid_argument, setting + " = true needs " + key + "; `drover tls " +
                                                command + " create` makes that file");
    };
    const std::string on = tls.rpc ? "tls.rpc" : "tls.http";
    if (tls.cert_file.empty()) return missing(on, "tls.cert_file", "cert");
    if (tls.key_file.empty()) return missing(on, "tls.key_file", "cert");
    // Without ca_file the system's public CAs would be trusted, and anyone can get a certificate
    // from them.
    if (tls.ca_file.empty() && (tls.rpc || tls.verify_https_client))
        return missing(tls.rpc ? on : "tls.verify_https_client", "tls.ca_file", "ca");
    const std::string& version = tls.min_version;
    if (!version.empty() && version != "tls12" && version != "tls13" && !is_obsolete_tls(version)) {
        return fail(Errc::invalid_argument,
                    "tls.tls_min_version \"" + version + "\": write tls12 or tls13");
    }
    return {};
}

io::TlsRules rules_of(const TlsBlock& tls) {
    io::TlsRules rules;
    if (tls.min_version == "tls13") rules.oldest = io::TlsRules::Version::tls13;
    rules.prefers_server_ciphers = tls.prefer_server_cipher_suites;
    std::string names = tls.cipher_suites;
    std::ranges::replace(names, ',', ' ');
    std::istringstream words{names};
    for (std::string name; words >> name;) rules.cipher_suites.push_back(name);
    return rules;
}

Duration timeout_of(Duration limit) {
    constexpr Duration year = std::chrono::days{365};
    return limit == Duration::zero() ? year : std::min(limit, year);
}

std::string first_reachable(const std::vector<std::string>& listening) {
    const auto open = std::ranges::find_if(listening, [](const std::string& where) {
        return !where.starts_with("unix://") && !is_loopback(where);
    });
    return open == listening.end() ? std::string{} : *open;
}

std::vector<std::string> security_warnings(const Config& config, const Addressing& addresses) {
    std::vector<std::string> warnings;
    warn_of_ignored_tls_keys(config, warnings);
    if (!config.dev_mode) warn_of_unprotected_ports(config, addresses, warnings);
    return warnings;
}

}  // namespace drover::agent
