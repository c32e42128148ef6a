#include "engine/client/node/node_identity.hpp"

#include <utility>

namespace drover::client {
namespace {

constexpr std::size_t identity_requests_max = 256;

}  // namespace

void NodeIdentity::on(const NodeIdentityAsked& input, Turn& turn) {
    if (!turn.config.runs_setup_steps) {
        return turn.ask(Answer{
            input.ask, Error{Errc::unsupported, "the host has not enabled runs_setup_steps"}});
    }
    if (waiting_.size() < identity_requests_max) return waiting_.push_back(input);
    turn.ask(Answer{input.ask, Error{Errc::overloaded,
                                     "too many requests wait for this node's "
                                     "identity; try again later"}});
}

void NodeIdentity::fetch(FetchIdentity::Kind kind, Turn& turn) {
    in_flight_ = kind;
    turn.ask(FetchIdentity{kind});
}

void NodeIdentity::advance(Turn& turn) {
    if (!std::exchange(has_loaded_, true)) return fetch(FetchIdentity::Kind::load, turn);
    for (const NodeIdentityAsked& request : std::exchange(waiting_, {})) {
        if (request.renews || !lease_.is_valid(turn.wall)) {
            waiting_.push_back(request);
        } else {
            turn.ask(Answer{request.ask, std::nullopt});
        }
    }
    if (in_flight_ || (!lease_.needs_renewal(turn) && waiting_.empty())) return;
    for (const NodeIdentityAsked& request : std::exchange(waiting_, {}))
        served_.push_back(request.ask);
    fetch(FetchIdentity::Kind::sign, turn);
}

void NodeIdentity::answer_requests(const std::optional<Error>& refusal, Turn& turn) {
    for (const AskId ask : std::exchange(served_, {})) turn.ask(Answer{ask, refusal});
}

void NodeIdentity::on(const IdentityFetched& input, Turn& turn) {
    if (!std::exchange(in_flight_, std::nullopt)) return;
    lease_.hold(input, turn);
    answer_requests(std::nullopt, turn);
}

void NodeIdentity::on(const IdentityFetchFailed& input, Turn& turn) {
    if (std::exchange(in_flight_, std::nullopt) != FetchIdentity::Kind::sign) return;
    if (lease_.is_due(turn.wall)) lease_.renewal_failed("the node's identity", input.error, turn);
    answer_requests(input.error, turn);
}

std::optional<Instant> NodeIdentity::deadline() const {
    return in_flight_ ? std::nullopt : lease_.deadline();
}

}  // namespace drover::client
