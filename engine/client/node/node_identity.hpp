// Decides when the node's own identity is signed and renewed. It is first signed on demand, so that
// a cluster that uses no identities needs no root key.
#pragma once

#include <optional>
#include <vector>

#include "engine/client/node/identity_lease.hpp"

namespace drover::client {

class NodeIdentity {
public:
    void advance(Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

    void on(const NodeIdentityAsked& input, Turn& turn);
    void on(const IdentityFetched& input, Turn& turn);
    void on(const IdentityFetchFailed& input, Turn& turn);

private:
    void fetch(FetchIdentity::Kind kind, Turn& turn);
    void answer_requests(const std::optional<Error>& refusal, Turn& turn);

    IdentityLease lease_;
    bool has_loaded_{};
    std::optional<FetchIdentity::Kind> in_flight_;
    std::vector<NodeIdentityAsked> waiting_;  // for the next fetch
    std::vector<AskId> served_;               // by the fetch in flight
};

}  // namespace drover::client
