#include "agent/server/migration_token.hpp"

#include <openssl/crypto.h>

#include <utility>

#include "agent/streams/migration_token.hpp"
#include "agent/streams/required_capabilities.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent {
namespace data_proofs {
namespace {

constexpr std::size_t id_size = 16, proof_size = 32;

tl::unexpected<Error> not_proven() { return fail(Errc::permission_denied, "Permission denied"); }

// The call needs no ACL token, so an unknown node gets the same error as a wrong migration token.
Result<std::string> outcome_of(const schema::Response& response) {
    if (!response.has_failure()) return std::string{};
    const auto code = static_cast<Errc>(response.failure().code());
    if (code == Errc::not_found || code == Errc::permission_denied) return not_proven();
    return fail(code, response.failure().message());
}

// Runs the engine's access check with the node's own credentials.
void ask_as_node(FrontEnd& front_end, const schema::Node& node, const Uuid& allocation,
                 const std::string& request_id, const FrontEnd::Reply& reply) {
    auto request = std::make_shared<schema::Request>();
    request->set_request_id(request_id);
    request->mutable_authentication()->set_node_id(node.id());
    request->mutable_authentication()->set_node_secret(node.secret_id());
    request->mutable_query()->mutable_check_access()->set_need(migration_capability);
    request->mutable_query()->mutable_check_access()->set_allocation_id(allocation.raw());
    front_end.ask(std::move(request),
                  [reply](const server::ResponsePtr& response) { reply(outcome_of(*response)); });
}

void answer(FrontEnd& front_end, const server::RequestPtr& call, const FrontEnd::Reply& reply) {
    const std::string& payload = call->host_call().payload();
    if (payload.size() != id_size + proof_size + id_size) return reply(not_proven());
    const Uuid allocation = Uuid::from_raw(payload.substr(0, id_size)).value_or(Uuid{});
    schema::Request request;
    request.set_request_id(call->request_id());
    request.mutable_query()->set_node(payload.substr(id_size + proof_size));
    front_end.ask_as_server(std::move(request), [&front_end, call, allocation,
                                                 reply](const server::ResponsePtr& response) {
        if (response->has_failure()) return reply(outcome_of(*response));
        const schema::Node& node = response->node();
        const std::string right = migration_token(node.secret_id(), allocation);
        const char* const shown = call->host_call().payload().data() + id_size;
        if (node.secret_id().empty() || CRYPTO_memcmp(right.data(), shown, proof_size) != 0)
            return reply(not_proven());
        ask_as_node(front_end, node, allocation, call->request_id(), reply);
    });
}

}  // namespace
}  // namespace data_proofs

void serve_migration_token_checks(FrontEnd& front_end) {
    front_end.on_call(migration_token_call,
                      [&front_end](const server::RequestPtr& call, const FrontEnd::Reply& reply) {
                          data_proofs::answer(front_end, call, reply);
                      });
}

}  // namespace drover::agent
