#include "agent/server/migration_token.hpp"

#include <openssl/crypto.h>

#include <utility>

#include "agent/streams/migration_token.hpp"
#include "agent/streams/required_capabilities.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent {
namespace data_proofs {
namespace {

using Reply = std::function<void(Result<std::string>)>;

constexpr std::size_t id_size = 16, proof_size = 32;

tl::unexpected<Error> not_proven() { return fail(Errc::permission_denied, "Permission denied"); }

// The call needs no token, so an unknown node gets the same refusal as a wrong proof.
Result<std::string> outcome_of(const schema::Response& response) {
    if (!response.has_failure()) return std::string{};
    const auto code = static_cast<Errc>(response.failure().code());
    if (code == Errc::not_found || code == Errc::permission_denied) return not_proven();
    return fail(code, response.failure().message());
}

// The engine decides, as if the node itself had asked.
void ask_as_node(Reception& reception, const schema::Node& node, const Uuid& allocation,
                 const std::string& request_id, const Reply& reply) {
    auto question = std::make_shared<schema::Request>();
    question->set_request_id(request_id);
    question->mutable_authentication()->set_node_id(node.id());
    question->mutable_authentication()->set_node_secret(node.secret_id());
    question->mutable_query()->mutable_check_access()->set_need(need_for_kept_data);
    question->mutable_query()->mutable_check_access()->set_allocation_id(allocation.raw());
    reception.ask(std::move(question),
                  [reply](const server::ResponsePtr& response) { reply(outcome_of(*response)); });
}

void answer(Reception& reception, const server::RequestPtr& call, const Reply& reply) {
    const std::string& payload = call->host_call().payload();
    if (payload.size() != id_size + proof_size + id_size) return reply(not_proven());
    const Uuid allocation = Uuid::from_raw(payload.substr(0, id_size)).value_or(Uuid{});
    schema::Request question;
    question.set_request_id(call->request_id());
    question.mutable_query()->set_node(payload.substr(id_size + proof_size));
    reception.ask_as_server(std::move(question), [&reception, call, allocation,
                                                  reply](const server::ResponsePtr& response) {
        if (response->has_failure()) return reply(outcome_of(*response));
        const schema::Node& node = response->node();
        const std::string right = data_proof(node.secret_id(), allocation);
        const char* const shown = call->host_call().payload().data() + id_size;
        if (node.secret_id().empty() || CRYPTO_memcmp(right.data(), shown, proof_size) != 0)
            return reply(not_proven());
        ask_as_node(reception, node, allocation, call->request_id(), reply);
    });
}

}  // namespace
}  // namespace data_proofs

void answer_data_proof_checks(Reception& reception) {
    reception.on_call(data_proof_call, [&reception](const server::RequestPtr& call,
                                                    const data_proofs::Reply& reply) {
        data_proofs::answer(reception, call, reply);
    });
}

}  // namespace drover::agent
