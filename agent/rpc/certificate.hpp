// This agent's certificate, its key and the CA: checked when they are read, read again on SIGHUP,
// and watched for their end.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agent/config/config.hpp"
#include "agent/rpc/peer_rights.hpp"
#include "io/runtime/poller.hpp"
#include "io/tls/credentials.hpp"

namespace drover::agent {

class OwnCertificate {
public:
    // The arguments outlive it. A certificate that the other agents would refuse for its name is an
    // error. An expired one is only logged: a node must still start and look after its tasks.
    [[nodiscard]] static Result<std::unique_ptr<OwnCertificate>> load(const Config& config,
                                                                      const PeerRights& rights,
                                                                      Rounds& rounds);

    [[nodiscard]] std::shared_ptr<const io::Credentials> credentials() const {
        return credentials_;
    }
    // Logs the outcome. After an error the earlier files stay in use.
    void reload();

private:
    OwnCertificate(const Config& config, const PeerRights& rights)
        : config_{config}, rights_{rights} {}
    [[nodiscard]] Result<std::shared_ptr<io::Credentials>> read() const;
    [[nodiscard]] Result<void> replace();
    // Returns the time until the next look.
    [[nodiscard]] Duration warn_of_ends() const;

    const Config& config_;
    const PeerRights& rights_;
    std::shared_ptr<io::Credentials> credentials_;
    std::unique_ptr<Rounds::Turn> watch_;  // goes first: it uses the others
};

// What to say of a certificate that is not valid now, or ends soon: within 30 days, or within the
// last third of a shorter life. It continues a sentence whose subject is the certificate.
[[nodiscard]] std::optional<std::string> validity_trouble(const io::Certificate& certificate,
                                                          WallTime now);

}  // namespace drover::agent
