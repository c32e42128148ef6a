// Finds out which of several addresses answer a handshake. No connection is kept.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "io/runtime/strand.hpp"
#include "io/transport/transport.hpp"

namespace drover::io {

struct DialPlan {
    enum class Until : std::uint8_t { one_answers, all_are_known };

    std::vector<std::string> addresses;
    Until until{};
    Duration interval = std::chrono::seconds{1};  // between two dials of one address
    std::uint32_t rounds = 1;                     // an address is given up after so many failures
};

struct DialResult {
    std::string address;
    std::optional<Handshake> peer{};  // set if the address has answered
    std::string failure{};            // why the last dial failed
    std::uint32_t failures{};
};
using DialResults = std::vector<DialResult>;  // sorted by address

class Dialer {
public:
    // `on_done` is called once, on a thread of the pool, unless the dialer is destroyed first.
    [[nodiscard]] static Result<std::unique_ptr<Dialer>> start(
        TransportOptions options, DialPlan plan, std::function<void(DialResults)> on_done);
    ~Dialer();
    Dialer(const Dialer&) = delete;
    Dialer& operator=(const Dialer&) = delete;

private:
    Dialer() = default;
    void on_peer(const PeerEvent& event);
    void finish_if_done();

    DialPlan plan_;
    std::function<void(DialResults)> on_done_;
    std::map<std::string, DialResult> results_;
    Strand strand_;
    std::unique_ptr<Transport> transport_;  // null once the result is known
};

// Dials, and blocks until the result is known.
[[nodiscard]] Result<DialResults> dial(TransportOptions options, DialPlan plan);

// Fails with each address and its reason, unless an address has answered.
[[nodiscard]] Result<void> any_answer(const DialResults& results);

}  // namespace drover::io
