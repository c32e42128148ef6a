// Dials join addresses until a server answers. The agent uses this for joins that must succeed,
// either at startup or within a limited number of attempts.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

class JoinDialer {
public:
    // `self` is this agent's handshake. `interval` is the time between two dials of one address.
    // `options` supply the TLS settings and the gossip key.
    [[nodiscard]] static Result<std::unique_ptr<JoinDialer>> start(
        const std::vector<std::string>& addresses, io::Handshake self, Duration interval,
        io::TransportOptions options = {});
    ~JoinDialer();
    JoinDialer(const JoinDialer&) = delete;
    JoinDialer& operator=(const JoinDialer&) = delete;

    // Blocks until a server has answered or give_up() is called. Fails once every address has
    // failed `rounds` times, with the reason for each address. It may be called only once.
    [[nodiscard]] Result<void> wait(std::uint32_t rounds);

    struct DialResult {
        std::string address;
        std::string node;      // the id of the server that answered
        std::string failure;   // why the dial failed; empty on success
        std::string region{};  // the region of the server that answered
    };
    // Called once, instead of wait(): dials each address once and returns all results.
    [[nodiscard]] std::vector<DialResult> dial_each();
    void give_up();

private:
    JoinDialer() = default;
    void on_peer(const io::PeerEvent& event);
    [[nodiscard]] std::string reasons() const;

    struct Failures {
        std::uint32_t count{};
        std::string reason;
    };
    std::mutex mutex_;
    std::condition_variable changed_;
    std::map<std::string, Failures> failures_;      // by address
    std::map<std::string, io::Handshake> answers_;  // the peer's handshake, by address
    bool over_{};  // a server answered, or the caller stopped waiting
    std::unique_ptr<io::Transport> transport_;
};

// Implements retry_max: reports a failure if no server has answered after `rounds` attempts.
class JoinLimit {
public:
    // `on_exhausted` is called at most once, on a separate thread, with the dial errors.
    JoinLimit(std::unique_ptr<JoinDialer> contact, std::uint32_t rounds,
              std::function<void(const std::string& reasons)> on_exhausted);
    ~JoinLimit();
    JoinLimit(const JoinLimit&) = delete;
    JoinLimit& operator=(const JoinLimit&) = delete;

private:
    std::unique_ptr<JoinDialer> contact_;
    std::thread thread_;
};

}  // namespace drover::agent
