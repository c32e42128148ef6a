#include "io/transport/dialer.hpp"

#include <algorithm>
#include <future>
#include <utility>

namespace drover::io {

Result<std::unique_ptr<Dialer>> Dialer::start(TransportOptions options, DialPlan plan,
                                              std::function<void(DialResults)> on_done) {
    std::unique_ptr<Dialer> dialer{new Dialer};
    Dialer* const self = dialer.get();
    options.redial_min = options.redial_max = plan.interval;
    TransportHandlers handlers;
    handlers.on_peer = [self](const PeerEvent& event) {
        self->strand_.post([self, event] { self->on_peer(event); });
    };
    auto transport = Transport::start(std::move(options), std::move(handlers));
    if (!transport) return tl::unexpected{transport.error()};
    self->transport_ = std::move(*transport);
    self->plan_ = std::move(plan);
    self->on_done_ = std::move(on_done);
    self->strand_.post([self] {
        for (const std::string& address : self->plan_.addresses) {
            self->results_[address] = {address};
            self->transport_->keep(Address{address});
        }
        self->finish_if_done();
    });
    return dialer;
}

Dialer::~Dialer() { strand_.stop(); }

void Dialer::on_peer(const PeerEvent& event) {
    if (!transport_) return;
    if (const auto* const met = std::get_if<PeerConnected>(&event))
        results_[met->address].peer = met->peer;
    if (const auto* const failed = std::get_if<DialFailed>(&event)) {
        DialResult& result = results_[failed->address.text];
        ++result.failures;
        result.failure = failed->reason;
    }
    finish_if_done();
}

void Dialer::finish_if_done() {
    const auto has_answered = [](const auto& one) { return one.second.peer.has_value(); };
    const auto is_known = [&](const auto& one) {
        return has_answered(one) || one.second.failures >= plan_.rounds;
    };
    const bool is_enough =
        plan_.until == DialPlan::Until::one_answers && std::ranges::any_of(results_, has_answered);
    if (!is_enough && !std::ranges::all_of(results_, is_known)) return;
    transport_.reset();
    DialResults all;
    for (const auto& [address, result] : results_) all.push_back(result);
    on_done_(std::move(all));
}

Result<DialResults> dial(TransportOptions options, DialPlan plan) {
    std::promise<DialResults> results;
    std::future<DialResults> known = results.get_future();
    const auto dialer = Dialer::start(std::move(options), std::move(plan),
                                      [&](DialResults all) { results.set_value(std::move(all)); });
    if (!dialer) return tl::unexpected{dialer.error()};
    return known.get();
}

Result<void> any_answer(const DialResults& results) {
    std::string reasons;
    for (const DialResult& one : results) {
        if (one.peer) return {};
        reasons += (reasons.empty() ? "" : "; ") + one.address + ": " + one.failure;
    }
    return fail(Errc::not_found, std::move(reasons));
}

}  // namespace drover::io
