#include "agent/rpc/node_authentication.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include "agent/log/rate_limited.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/request.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {

// A connection's claimed node id is checked repeatedly until it is confirmed or the connection
// closes. A new node connects before it registers, and this server's state may lag.
struct NodeAuthenticator::Claims : std::enable_shared_from_this<Claims> {
    static constexpr Duration pause_min = std::chrono::milliseconds{50};
    static constexpr Duration pause_max = std::chrono::seconds{2};
    struct Claim {
        Uuid node;
        std::string secret;
        Instant since{}, next{};
    };

    Claims(io::Transport& connections, Ask asking)
        : transport{&connections}, ask{std::move(asking)} {}

    Duration tick() {
        std::vector<std::pair<std::string, Claim>> due;
        {
            const std::lock_guard lock{mutex};
            if (open.empty() || transport == nullptr) return std::chrono::hours{1};
            const Instant now = io::now();
            for (auto& [remote, claim] : open) {
                if (claim.next > now) continue;
                claim.next = now + std::clamp((now - claim.since) / 4, pause_min, pause_max);
                due.emplace_back(remote, claim);
            }
        }
        for (const auto& [remote, claim] : due) verify(remote, claim);
        return pause_min;
    }

    // Reads the node's record as that node. The read succeeds only if the node is registered and
    // the secret is correct.
    void verify(const std::string& remote, const Claim& claim) {
        auto request = std::make_shared<schema::Request>();
        request->mutable_authentication()->set_node_id(claim.node.raw());
        request->mutable_authentication()->set_node_secret(claim.secret);
        request->set_consistency(schema::STALE);
        request->mutable_query()->set_node(claim.node.raw());
        ask(std::move(request),
            [self = shared_from_this(), remote, claim](const server::ResponsePtr& response) {
                self->on_response(remote, claim, *response);
            });
    }

    void on_response(const std::string& remote, const Claim& claim,
                     const schema::Response& response) {
        if (response.failure().code() == static_cast<std::uint32_t>(Errc::permission_denied)) {
            refusals.warn("the connection from " + remote + " claims to be node " +
                          claim.node.text() +
                          " without its secret; it gets no requests for that node");
        }
        if (!response.has_node()) return;
        const std::lock_guard lock{mutex};
        if (transport == nullptr) return;
        transport->confirm(io::Node{claim.node.text()}, claim.secret);
        const auto found = open.find(remote);
        if (found != open.end() && found->second.since == claim.since) open.erase(found);
    }

    std::mutex mutex;                   // guards `transport` and `open`
    io::Transport* transport;           // null after stop()
    std::map<std::string, Claim> open;  // unconfirmed claims, by remote address
    const Ask ask;
    RateLimitedLog refusals{"rpc"};
};

NodeAuthenticator::NodeAuthenticator(Poller& poller, io::Transport& transport, Ask ask)
    : claims_{std::make_shared<Claims>(transport, std::move(ask))},
      turn_{poller.begin([claims = claims_] { return std::optional{claims->tick()}; })} {}

void NodeAuthenticator::peer_event(const io::PeerEvent& event) {
    if (const auto* gone = std::get_if<io::PeerDisconnected>(&event)) {
        const std::lock_guard lock{claims_->mutex};
        claims_->open.erase(gone->remote);
    }
    const auto* const come = std::get_if<io::PeerConnected>(&event);
    if (come == nullptr || come->peer.proof.empty()) return;
    const auto node = Uuid::from_text(come->peer.node);
    if (!node) return;
    {
        const std::lock_guard lock{claims_->mutex};
        claims_->open[come->remote] = {*node, come->peer.proof, io::now(), {}};
    }
    turn_->soon();
}

void NodeAuthenticator::stop() {
    const std::lock_guard lock{claims_->mutex};
    claims_->transport = nullptr;
}

}  // namespace drover::agent
