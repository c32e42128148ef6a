// The times of the check "lock", on the leader's clock. A lock can be renewed for twice its TTL,
// and is freed when its delay has also passed. A new leader restarts these timers.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/world/observer.hpp"

namespace drover::sim {

class LockTimers final : public Observer {
public:
    explicit LockTimers(const Scenario& scenario) : leaders_(scenario.cluster.servers) {}

    void request_sent(World& world, std::uint64_t id, std::optional<std::uint32_t> from,
                      std::uint32_t server, const schema::Request& request) override;
    void step_begins(World& world, const ServerProcess& server,
                     std::span<const server::Input> inputs) override;
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;

private:
    struct Timer {
        std::string path;
        Duration life{}, delay{};
        Instant renewed_at;
        // The holder's later writes may have acquired the lock again.
        Instant written_at;
        std::uint64_t modify_index{};
        Instant noticed_at{};  // the first step after its expiry, which a pause can delay
    };
    struct Leader {
        Instant now;  // of its current step
        raft::Term term{};
        std::uint64_t variables_index{};
        std::map<std::string, Timer> timers;  // by lock ID
    };

    void follow_locks(World& world, const ServerProcess& server, Leader& leader) const;
    void follow_renewal(World& world, const schema::Response& response, Leader& leader) const;

    bool has_locks_{};
    std::optional<Instant> refusal_forced_at_;
    std::vector<Leader> leaders_;               // by server
    std::set<std::string> renewed_, given_up_;  // the lock IDs for which a holder has asked that
};

}  // namespace drover::sim
