// Blocks of an agent's configuration that most tests need. `settings` go inside the block.
#pragma once

#include <string>
#include <vector>

#include "io/tls/credentials.hpp"

namespace drover::agent::cluster {

inline constexpr const char* acl_block = "acl { enabled = true }\n";
inline constexpr const char* raw_exec_block =
    "plugin \"raw_exec\" {\n config { enabled = true }\n}\n";

// With these client settings, placements do not depend on the size of this machine.
inline constexpr const char* fixed_resources =
    "cpu_total_compute = 20000\nmemory_total_mb = 16000\n";
// This client setting stops the node from probing for container runtimes.
inline constexpr const char* without_container_runtimes =
    "options = { \"driver.allowlist\" = \"raw_exec,mock_driver\" }\n";

inline std::string hcl_list(const std::vector<std::string>& texts) {
    std::string list;
    for (const auto& one : texts) list += (list.empty() ? "\"" : ", \"") + one + "\"";
    return "[" + list + "]";
}

// A server that joins nobody forms a cluster alone. Otherwise `all` lists every server.
inline std::string server_block(const std::string& settings = "",
                                const std::vector<std::string>& all = {}) {
    const std::string peers =
        all.size() < 2
            ? "1"
            : std::to_string(all.size()) + "\nserver_join { retry_join = " + hcl_list(all) + " }";
    return "server {\nenabled = true\nbootstrap_expect = " + peers + "\n" + settings + "\n}\n";
}

// The node of an agent that is also a server needs no `servers`.
inline std::string client_block(const std::vector<std::string>& servers = {},
                                const std::string& settings = "") {
    const std::string list = servers.empty() ? "" : "servers = " + hcl_list(servers) + "\n";
    return "client {\nenabled = true\n" + list + settings + "\n}\n";
}

inline std::string tls_block(const io::CredentialFiles& files, const std::string& settings) {
    return "tls {\nca_file = \"" + files.ca_file + "\"\ncert_file = \"" + files.certificate +
           "\"\nkey_file = \"" + files.key + "\"\n" + settings + "}\n";
}

}  // namespace drover::agent::cluster
