// Sends a request to the engine and waits for the response. See blocking_requests.hpp.
#include "agent/server/keyring/blocking_requests.hpp"

#include <utility>

#include "agent/crypto/cipher.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent::secrets {

BlockingRequests::Answer BlockingRequests::as_server(schema::Request outgoing) {
    outgoing.mutable_authentication()->mutable_vouched()->set_server(true);
    return await(std::move(outgoing));
}

BlockingRequests::Answer BlockingRequests::on_behalf(const schema::Request& received,
                                                     schema::Request outgoing) {
    *outgoing.mutable_authentication() = received.authentication();
    return await(std::move(outgoing));
}

Result<void> BlockingRequests::require(const schema::Request& received, const std::string& need) {
    schema::Request outgoing;
    outgoing.mutable_query()->mutable_check_access()->set_need(need);
    return on_behalf(received, std::move(outgoing)).map([](const auto&) {});
}

std::vector<BlockingRequests::Answer> BlockingRequests::of_servers(
    const std::vector<std::uint64_t>& raft_ids, schema::Request outgoing) {
    outgoing.set_request_id(random_id().raw());
    const auto request = std::make_shared<const schema::Request>(std::move(outgoing));
    std::vector<PendingResponse> pending(raft_ids.size());
    for (std::size_t i = 0; i < raft_ids.size() && !is_stopped(); ++i)
        engine_.ask_server(raft_ids[i], request, pending[i].callback());
    std::vector<Answer> answers;
    for (PendingResponse& one : pending) answers.push_back(await_response(one));
    return answers;
}

Result<std::uint32_t> BlockingRequests::feature_level(schema::Consistency consistency) {
    schema::Request outgoing;
    outgoing.set_consistency(consistency);
    outgoing.mutable_query()->mutable_upgrade_status();
    const auto answer = as_server(std::move(outgoing));
    if (!answer) return tl::unexpected{answer.error()};
    return (*answer)->upgrade_status().level();
}

BlockingRequests::Answer BlockingRequests::await(schema::Request outgoing) {
    outgoing.set_request_id(random_id().raw());
    PendingResponse pending;
    if (!is_stopped()) {
        engine_.ask(std::make_shared<const schema::Request>(std::move(outgoing)),
                    pending.callback(), io::Wake::now);
    }
    return await_response(pending);
}

// The engine and the transport have timeouts of their own.
BlockingRequests::Answer BlockingRequests::await_response(PendingResponse& pending) {
    const ResponsePtr response = pending.wait(std::chrono::hours{24}, stopped_.get_token());
    if (!response) return fail(Errc::no_leader, "this server is stopping; ask another one");
    if (response->has_failure()) return tl::unexpected{error_in(*response)};
    return response;
}

}  // namespace drover::agent::secrets
