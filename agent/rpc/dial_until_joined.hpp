// Dials addresses until one of them answers: for joins that must succeed, at the start or after a
// number of rounds.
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

class Contact {
public:
    // `self` is how this agent introduces itself; `interval` lies between two dials of an address.
    // `options` bring TLS and the gossip key.
    [[nodiscard]] static Result<std::unique_ptr<Contact>> start(
        const std::vector<std::string>& addresses, io::Handshake self, Duration interval,
        io::TransportOptions options = {});
    ~Contact();
    Contact(const Contact&) = delete;
    Contact& operator=(const Contact&) = delete;

    // Once, until somebody has answered. An error when every address was dialled in vain as often
    // as `rounds` says, with the reason of each. Success too when give_up() was called.
    [[nodiscard]] Result<void> wait(std::uint32_t rounds);

    struct Meeting {
        std::string address;
        std::string node;      // who answered there; a server tells its id
        std::string failure;   // why nobody did; empty: somebody did
        std::string region{};  // of the server that answered
    };
    // Called once, instead of wait(): dials each address once and returns all results.
    [[nodiscard]] std::vector<Meeting> meet_each();
    void give_up();

private:
    Contact() = default;
    void on_peer(const io::PeerEvent& event);
    [[nodiscard]] std::string reasons() const;

    struct Failures {
        std::uint32_t count{};
        std::string reason;
    };
    std::mutex mutex_;
    std::condition_variable news_;
    std::map<std::string, Failures> failures_;      // by address
    std::map<std::string, io::Handshake> answers_;  // by address: who it was
    bool over_{};  // a server answered, or the caller stopped waiting
    std::unique_ptr<io::Transport> transport_;
};

// retry_max: says so when nobody has answered in so many rounds.
class JoinLimit {
public:
    // `on_vain` is called once or never, on a thread of its own, with the reasons.
    JoinLimit(std::unique_ptr<Contact> contact, std::uint32_t rounds,
              std::function<void(const std::string& reasons)> on_vain);
    ~JoinLimit();
    JoinLimit(const JoinLimit&) = delete;
    JoinLimit& operator=(const JoinLimit&) = delete;

private:
    std::unique_ptr<Contact> contact_;
    std::thread thread_;
};

}  // namespace drover::agent
