#include "io/curl/http_loop.hpp"

#include <utility>

namespace drover::io {

void HttpLoop::stop() {
    strand_.stop();
    for (const auto& [ticket, request] : requests_) {
        if (request.transfer) multi_.remove(request.transfer->handle());
    }
    requests_.clear();
}

void HttpLoop::send(Ticket ticket, CurlRequest request, OnResponse on_response) {
    const std::string lane = request.lane;
    requests_.emplace(ticket, OpenRequest{std::move(on_response), lane, std::move(request)});
    lanes_[lane].waiting.push_back(ticket);
    begin_waiting(lane);
}

void HttpLoop::defer(Ticket ticket, Strand::Task rejection) {
    requests_.emplace(ticket, OpenRequest{[rejection = std::move(rejection)](const CurlResponse&) {
                          rejection();
                      }});
    strand_.after({}, [this, ticket] {
        if (const auto open = requests_.extract(ticket)) open.mapped().on_response({});
    });
}

void HttpLoop::begin_waiting(const std::string& lane_name) {
    Lane& lane = lanes_[lane_name];
    while (!lane.waiting.empty() && (lane_name.empty() || lane.running < requests_per_lane_)) {
        const Ticket ticket = lane.waiting.front();
        lane.waiting.pop_front();
        const auto found = requests_.find(ticket);
        if (found == requests_.end()) continue;
        OpenRequest& request = found->second;
        const CurlRequest::Reuse reuse = request.unsent.connection.reuse;
        request.transfer = std::make_unique<CurlTransfer>(std::move(request.unsent));
        ++lane.running;
        if (timed_out_at_ && reuse == CurlRequest::Reuse::until_timeout)
            request.transfer->limit_connection_age(now() - *timed_out_at_);
        multi_.add(request.transfer->handle(),
                   [this, ticket](CURLcode code) { finish(ticket, code); });
    }
}

void HttpLoop::cancel(Ticket ticket) {
    const auto found = requests_.extract(ticket);
    if (!found || !found.mapped().transfer) return;
    const OpenRequest& request = found.mapped();
    multi_.remove(request.transfer->handle());
    --lanes_[request.lane].running;
    begin_waiting(request.lane);
}

void HttpLoop::finish(Ticket ticket, CURLcode code) {
    OpenRequest& request = requests_.at(ticket);
    CurlResponse response = request.transfer->take_response(code);
    if (code == CURLE_OPERATION_TIMEDOUT) timed_out_at_ = now();
    const OnResponse on_response = std::move(request.on_response);
    cancel(ticket);  // frees the ticket for the callback
    on_response(std::move(response));
}

CurlResponse send_and_wait(CurlRequest request, const std::atomic<bool>& stopping) {
    HttpLoop loop;
    const auto send = [&](HttpLoop::OnResponse then) {
        loop.send(loop.new_ticket(), std::move(request), std::move(then));
    };
    return loop.await<CurlResponse>(send, stopping)
        .value_or(CurlResponse{CURLE_ABORTED_BY_CALLBACK});
}

}  // namespace drover::io
