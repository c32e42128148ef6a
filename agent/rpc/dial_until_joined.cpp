#include "agent/rpc/dial_until_joined.hpp"

#include <algorithm>
#include <utility>

namespace drover::agent {

Result<std::unique_ptr<JoinDialer>> JoinDialer::start(const std::vector<std::string>& addresses,
                                                      io::Handshake self, Duration interval,
                                                      io::TransportOptions options) {
    std::unique_ptr<JoinDialer> contact{new JoinDialer};
    options.self = std::move(self);
    options.redial_min = options.redial_max = interval;
    io::TransportHandlers handlers;
    handlers.on_peer = [raw = contact.get()](const io::PeerEvent& event) { raw->on_peer(event); };
    for (const auto& address : addresses) contact->failures_[address] = {};
    auto transport = io::Transport::start(std::move(options), std::move(handlers));
    if (!transport) return tl::unexpected{transport.error()};
    contact->transport_ = std::move(*transport);
    for (const auto& address : addresses) contact->transport_->keep(io::Address{address});
    return contact;
}

JoinDialer::~JoinDialer() { transport_.reset(); }

void JoinDialer::on_peer(const io::PeerEvent& event) {
    const std::lock_guard lock{mutex_};
    if (const auto* met = std::get_if<io::PeerConnected>(&event)) {
        answers_.emplace(met->address, met->peer);
        over_ = true;
    }
    if (const auto* failed = std::get_if<io::DialFailed>(&event)) {
        Failures& failures = failures_[failed->address.text];
        ++failures.count;
        failures.reason = failed->reason;
    }
    changed_.notify_all();
}

std::string JoinDialer::reasons() const {
    std::string text;
    for (const auto& [address, failures] : failures_)
        text += (text.empty() ? "" : "; ") + address + ": " + failures.reason;
    return text;
}

Result<void> JoinDialer::wait(std::uint32_t rounds) {
    Result<void> met;
    {
        std::unique_lock lock{mutex_};
        const auto is_exhausted = [&] {
            return std::ranges::all_of(
                failures_, [&](const auto& entry) { return entry.second.count >= rounds; });
        };
        changed_.wait(lock, [&] { return over_ || is_exhausted(); });
        if (!over_) met = fail(Errc::not_found, reasons());
    }
    transport_.reset();  // stops the redials; done without the lock, which its handlers take
    return met;
}

std::vector<JoinDialer::DialResult> JoinDialer::dial_each() {
    std::vector<DialResult> results;
    {
        std::unique_lock lock{mutex_};
        changed_.wait(lock, [&] {
            return std::ranges::all_of(failures_, [&](const auto& entry) {
                return entry.second.count != 0 || answers_.contains(entry.first);
            });
        });
        for (const auto& [address, failures] : failures_) {
            const auto answer = answers_.find(address);
            results.push_back(
                answer != answers_.end()
                    ? DialResult{address, answer->second.node, {}, answer->second.region}
                    : DialResult{address, {}, failures.reason});
        }
    }
    transport_.reset();  // done without the lock, as in wait()
    return results;
}

void JoinDialer::give_up() {
    const std::lock_guard lock{mutex_};
    over_ = true;
    changed_.notify_all();
}

JoinLimit::JoinLimit(std::unique_ptr<JoinDialer> contact, std::uint32_t rounds,
                     std::function<void(const std::string& reasons)> on_exhausted)
    : contact_{std::move(contact)} {
    thread_ = std::thread{[this, rounds, on_exhausted = std::move(on_exhausted)] {
        if (const auto met = contact_->wait(rounds); !met) on_exhausted(met.error().message);
    }};
}

JoinLimit::~JoinLimit() {
    contact_->give_up();
    thread_.join();
}

}  // namespace drover::agent
