// Carries out the client engine's requests for identity tokens.
#include <utility>

#include "agent/client/client_host.hpp"
#include "agent/client/prestart.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {
namespace {

std::string identity_name(const client::FetchIdentity& fetch) {
    return fetch.identity ? fetch.identity->name() : std::string{};
}

// The engine reads the other error codes as a server's verdict, so a local failure is `internal`.
client::Input fetch_outcome(const client::FetchIdentity& fetch, const Result<StoredJwt>& token) {
    if (token)
        return client::IdentityFetched{fetch.key, identity_name(fetch), token->received,
                                       token->lifetime};
    return client::IdentityFetchFailed{
        fetch.key, identity_name(fetch), {Errc::internal, token.error().message}};
}

}  // namespace

void ClientHost::fetch_identity(const client::FetchIdentity& effect) {
    if (effect.kind == client::FetchIdentity::Kind::load) {
        return work_.deliver(ElasticPool::Lane::general, "identities", [this, effect] {
            engine_.deliver(fetch_outcome(effect, setups_->identities().load(effect)));
        });
    }
    auto on_reply = [this, effect](const client::ResponsePtr& response, const std::string& reason) {
        if (const auto jwt = schema::host_answer_in(response.get(), reason); !jwt) {
            return engine_.deliver(
                client::IdentityFetchFailed{effect.key, identity_name(effect), jwt.error()});
        }
        work_.deliver(ElasticPool::Lane::general, "identities", [this, effect, response] {
            const bool is_root = setups_->has_own_root(effect.driver);
            engine_.deliver(fetch_outcome(
                effect, setups_->identities().store(effect, response->host_answer(), is_root)));
        });
    };
    const client::RequestPtr request = signing_request(effect, *node_.current(), config_.region);
    const AskServer ask = effect.identity ? ask_own_cluster() : ask_;
    ask(request, Duration{request->timeout_ns()}, engine_.on_engine_thread(std::move(on_reply)));
}

void ClientHost::ask_identity(bool renews, OnIdentity then) {
    engine_.submit([renews](client::AskId ask) { return client::NodeIdentityAsked{ask, renews}; },
                   [this, then = std::move(then)](const std::optional<Error>& refusal) {
                       if (refusal) return then(tl::unexpected{*refusal});
                       work_.deliver([this, then] { then(setups_->identities().load({})); });
                   });
}

}  // namespace drover::agent
