// A cluster on loopback whose members can be restarted with other security settings, or with the
// program of another release.
#pragma once

#include <stdexcept>
#include <string>

#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::closing {

struct SecurityOptions {
    bool acl{};
    bool tls{};
    bool accepts_plain{};  // sets tls.rpc_upgrade_mode
    bool audit{};
    std::string program{DROVER_PROGRAM};
};

class SecuredCluster : public cluster::Cluster {
public:
    // Starts no agent.
    SecuredCluster(std::size_t servers, std::size_t nodes)
        : Cluster{cluster::OnLoopback{.servers = servers,
                                      .clients = nodes,
                                      .in_client = std::string{cluster::fixed_resources} +
                                                   cluster::without_container_runtimes}} {
        const std::string script = R"(cd "$1" && "$0" tls ca create &&
            for role in server client cli; do "$0" tls cert create -$role || exit 1; done)";
        std::string output;
        if (cluster::run({"/bin/sh", "-c", script, DROVER_PROGRAM, root()}, root(), output) != 0)
            throw std::runtime_error{output};
    }

    // Members are numbered with the servers first.
    [[nodiscard]] cluster::Machine& operator[](std::size_t member) {
        return *machines().at(member);
    }

    // Starts the member with these settings. A running member is first stopped gracefully.
    void run(std::size_t member, const SecurityOptions& security) {
        cluster::Machine& machine = (*this)[member];
        std::string settings = "log_level = \"INFO\"\n";
        if (security.acl) settings += cluster::acl_block;
        if (security.audit) settings += "audit { enabled = true }\n";
        machine.https.reset();
        if (security.tls) {
            machine.https = credentials("cli");
            settings += cluster::tls_block(
                credentials(member < server_count() ? "server" : "client"),
                std::string{"http = true\nrpc = true\nverify_server_hostname = true\n"
                            "verify_https_client = true\nrpc_upgrade_mode = "} +
                    (security.accepts_plain ? "true\n" : "false\n"));
        }
        machine.amend(settings);
        machine.restart(security.program);
    }

    // Bootstraps the ACL system, and sends the management token to every member from then on.
    [[nodiscard]] bool try_bootstrap() {
        if (!server(0).try_bootstrap()) return false;
        for (cluster::Machine* machine : machines()) machine->token = server(0).token;
        return true;
    }

private:
    [[nodiscard]] io::CredentialFiles credentials(const std::string& role) const {
        const std::string own = root() / ("global-" + role + "-nomad");
        return {root() / "nomad-agent-ca.pem", "", own + ".pem", own + "-key.pem"};
    }
};

}  // namespace drover::agent::closing
