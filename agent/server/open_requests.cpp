#include "agent/server/open_requests.hpp"

#include <utility>

#include "io/runtime/clock.hpp"

namespace drover::agent {

server::Ticket OpenRequests::add(Request request) {
    const std::lock_guard lock{mutex_};
    if (request.is_write) ++writes_;
    const server::Ticket ticket{++last_ticket_};
    requests_.emplace(ticket, std::move(request));
    return ticket;
}

void OpenRequests::respond(server::Ticket ticket, ResponsePtr response) {
    std::unique_lock lock{mutex_};
    const auto found = requests_.extract(ticket);
    if (!found) return;
    const Request& request = found.mapped();
    if (request.is_write) --writes_;
    lock.unlock();
    if (request.timer != nullptr) request.timer->add_since(request.received_at, io::now());
    request.on_response(std::move(response));
}

void OpenRequests::respond_to_all(const ResponsePtr& response) {
    std::unique_lock lock{mutex_};
    const auto all = std::exchange(requests_, {});
    writes_ = 0;
    lock.unlock();
    for (const auto& [ticket, request] : all) request.on_response(response);
}

bool OpenRequests::contains(server::Ticket ticket) const {
    const std::lock_guard lock{mutex_};
    return requests_.contains(ticket);
}

}  // namespace drover::agent
