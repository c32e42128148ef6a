// Damages the disks of servers, and plays the operator who repairs them as the manual says: a
// server that refuses its disk joins as a new server, and its former peer is removed.
//
// Only a minority of the disks is damaged at a time, unless the scenario has `faults: unlimited`.
#pragma once

#include <map>
#include <optional>

#include "engine/schema/server.pb.h"
#include "sim/world/observer.hpp"
#include "sim/world/servers/disk.hpp"

namespace drover::sim {

class DiskFaults final : public Observer {
public:
    explicit DiskFaults(const Prng& root) : prng_{root.stream("disk faults")} {}

    // Returns whether the step has had an effect, or nothing if its verb is not a disk fault.
    [[nodiscard]] std::optional<bool> perform(World& world, const Step& step, std::uint32_t server);
    void log_written(World& world, const ServerProcess& server,
                     const raft::WriteLog& write) override;
    void heal(World& world);
    [[nodiscard]] bool are_repaired() const { return damaged_.empty(); }

private:
    struct Damaged {
        schema::ServerInfo identity;  // at the time of the damage
        raft::Index last_index;
    };

    [[nodiscard]] bool may_damage(const World& world, std::uint32_t server) const;
    // Crashes the server, and watches it until it is a healthy voter again.
    void take_down(World& world, std::uint32_t server, Duration downtime);
    void roll_back(World& world, std::uint32_t server, const Disk& image, const Step& step);
    void repair(World& world, std::uint32_t server);

    Prng prng_;
    std::map<std::uint32_t, Damaged> damaged_;
    std::map<std::uint32_t, Duration> tears_;  // the downtime after the server's next append
    raft::Index last_membership_change_;
    bool is_healed_{};
};

}  // namespace drover::sim
