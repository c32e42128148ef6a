// A connection's claimed node id is checked repeatedly until it is confirmed or the connection
// closes. A new node connects before it registers, and this server's state may lag.
#include "agent/rpc/node_authentication.hpp"

#include <algorithm>

#include "engine/schema/objects/failure.hpp"
#include "engine/schema/request.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {

void NodeAuthenticator::peer_event(const io::PeerEvent& event) {
    if (const auto* gone = std::get_if<io::PeerDisconnected>(&event))
        strand_.post([this, remote = gone->remote] { open_.erase(remote); });
    const auto* const come = std::get_if<io::PeerConnected>(&event);
    if (come == nullptr || come->peer.proof.empty()) return;
    const auto node = Uuid::from_text(come->peer.node);
    if (!node) return;
    strand_.post([this, claim = Claim{come->remote, *node, come->peer.proof, io::now()}] {
        open_[claim.remote] = claim.since;
        verify(claim);
    });
}

bool NodeAuthenticator::is_open(const Claim& claim) const {
    const auto found = open_.find(claim.remote);
    return found != open_.end() && found->second == claim.since;
}

// Reads the node's record as that node. The read succeeds only if the node is registered and the
// secret is correct.
void NodeAuthenticator::verify(const Claim& claim) {
    constexpr Duration pause_min = std::chrono::milliseconds{50};
    constexpr Duration pause_max = std::chrono::seconds{2};
    if (!is_open(claim)) return;
    auto request = std::make_shared<schema::Request>();
    request->mutable_authentication()->set_node_id(claim.node.raw());
    request->mutable_authentication()->set_node_secret(claim.secret);
    request->set_consistency(schema::STALE);
    request->mutable_query()->set_node(claim.node.raw());
    ask_(std::move(request), [this, claim, post = strand_.poster()](const auto& response) {
        post([this, claim, response] { on_response(claim, *response); });
    });
    strand_.after(std::clamp((io::now() - claim.since) / 4, pause_min, pause_max),
                  [this, claim] { verify(claim); });
}

void NodeAuthenticator::on_response(const Claim& claim, const schema::Response& response) {
    if (has_failed_with(response, Errc::permission_denied)) {
        refusals_.warn("the connection from " + claim.remote + " claims to be node " +
                       claim.node.text() +
                       " without its secret; it gets no requests for that node");
    }
    if (!response.has_node()) return;
    transport_.confirm(io::Node{claim.node.text()}, claim.secret);
    if (is_open(claim)) open_.erase(claim.remote);
}

}  // namespace drover::agent
