// Sends a request to the engine and waits for the response. See blocking_requests.hpp.
#include "agent/server/keyring/blocking_requests.hpp"

#include <utility>

#include "agent/crypto/cipher.hpp"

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
    const auto answer = on_behalf(received, std::move(outgoing));
    if (!answer) return tl::unexpected{answer.error()};
    return {};
}

std::vector<BlockingRequests::Answer> BlockingRequests::of_servers(
    const std::vector<std::uint64_t>& raft_ids, schema::Request outgoing) {
    outgoing.set_request_id(random_id().raw());
    const auto request = std::make_shared<const schema::Request>(std::move(outgoing));
    std::vector<Slot> slots;
    for (const std::uint64_t raft_id : raft_ids) {
        slots.push_back(std::make_shared<server::ResponsePtr>());
        if (sleep_unless_stopped(Duration{}))
            engine_.ask_server(raft_id, request, callback_for(slots.back()));
    }
    std::vector<Answer> answers;
    for (const Slot& slot : slots) answers.push_back(await_response(slot));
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
    const auto answer = std::make_shared<server::ResponsePtr>();
    if (sleep_unless_stopped(Duration{})) {
        engine_.ask(std::make_shared<const schema::Request>(std::move(outgoing)),
                    callback_for(answer), io::Wake::now);
    }
    return await_response(answer);
}

OnResponse BlockingRequests::callback_for(const Slot& slot) const {
    return [shared = shared_, slot](server::ResponsePtr response) {
        const std::lock_guard lock{shared->mutex};
        *slot = std::move(response);
        shared->changed.notify_all();
    };
}

BlockingRequests::Answer BlockingRequests::await_response(const Slot& answer) {
    const Error stopped{Errc::no_leader, "this server is stopping; ask another one"};
    std::unique_lock lock{shared_->mutex};
    shared_->changed.wait(lock, [&] { return *answer != nullptr || shared_->is_stopped; });
    if (*answer == nullptr) return tl::unexpected{stopped};
    if (!(*answer)->has_failure()) return *answer;
    const schema::Failure& failure = (*answer)->failure();
    return fail(static_cast<Errc>(failure.code()), failure.message());
}

bool BlockingRequests::sleep_unless_stopped(Duration time) {
    std::unique_lock lock{shared_->mutex};
    if (time <= Duration{}) return !shared_->is_stopped;
    return !shared_->changed.wait_for(lock, time, [&] { return shared_->is_stopped; });
}

void BlockingRequests::stop() {
    const std::lock_guard lock{shared_->mutex};
    shared_->is_stopped = true;
    shared_->changed.notify_all();
}

}  // namespace drover::agent::secrets
