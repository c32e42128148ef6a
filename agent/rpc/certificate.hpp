// Manages this agent's TLS certificate, key and CA. The files are validated on load, reloaded on
// SIGHUP, and monitored for expiry.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agent/config/config.hpp"
#include "agent/rpc/peer_rights.hpp"
#include "io/runtime/poller.hpp"
#include "io/tls/credentials.hpp"

namespace drover::agent {

// Reads the files of the `tls` block, and fails if the certificate does not fit this agent.
[[nodiscard]] Result<std::shared_ptr<io::Credentials>> read_credentials(const Config& config,
                                                                        const PeerRights& rights);

class AgentCertificate {
public:
    // The arguments must outlive the result. Loading fails if other agents would reject the
    // certificate's name. An expired certificate is only logged, because a node must still start
    // and supervise its tasks.
    [[nodiscard]] static Result<std::unique_ptr<AgentCertificate>> load(const Config& config,
                                                                        const PeerRights& rights,
                                                                        Poller& poller);

    [[nodiscard]] std::shared_ptr<const io::Credentials> credentials() const {
        return credentials_;
    }
    // Reloads the files and logs the outcome. After an error the previous certificates stay in use.
    void reload();

private:
    AgentCertificate(const Config& config, const PeerRights& rights)
        : config_{config}, rights_{rights} {}
    [[nodiscard]] Result<void> replace();
    // Returns the time until the next check.
    [[nodiscard]] Duration warn_of_expiry() const;

    const Config& config_;
    const PeerRights& rights_;
    std::shared_ptr<io::Credentials> credentials_;
    std::unique_ptr<Poller::Handle> watch_;  // destroyed first, because it uses the members above
};

// Returns a warning if the certificate is not valid now or expires soon. "Soon" is 30 days or the
// last third of its lifetime, whichever is shorter. The text continues a sentence whose subject is
// the certificate.
[[nodiscard]] std::optional<std::string> validity_warning(const io::Certificate& certificate,
                                                          WallTime now);

}  // namespace drover::agent
