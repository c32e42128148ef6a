// How a server's host runs queries on its query threads.
#include <utility>

#include "agent/server_host.hpp"

namespace drover::agent {

void ServerHost::answer(server::AnswerQuery effect) {
    const server::Ticket ticket = effect.ticket;
    const std::size_t bytes = effect.request->ByteSizeLong();
    const bool taken = queries_.offer(
        [this, effect = std::move(effect)] { respond(effect.ticket, server::answer(effect)); },
        bytes);
    if (taken) return;
    schema::Response busy;
    busy.mutable_failure()->set_code(static_cast<std::uint32_t>(Errc::overloaded));
    busy.mutable_failure()->set_message(
        "too many queries wait to be answered by this server; try again later");
    respond(ticket, std::make_shared<const schema::Response>(std::move(busy)));
}

}  // namespace drover::agent
