// Damages the disks of servers, and plays the operator who repairs them as the manual says: a
// server that refuses its disk joins as a new server, and its former peer is removed.
//
// Only a minority of the disks is damaged at a time, unless the scenario has `faults: unlimited`.
#pragma once

#include <map>

#include "engine/schema/server.pb.h"
#include "sim/world/observer.hpp"
#include "sim/world/servers/disk.hpp"

namespace drover::sim {

class DiskFaults final : public Observer {
public:
    explicit DiskFaults(const Prng& root) : prng_{root.stream("disk faults")} {}

    // What a disk forgets when it goes back in time.
    struct Rollback {
        bool may_keep_snapshot{};  // after lying syncs, the power failure may spare those files
        bool is_unsafe{};          // it forgets writes even if no other server has them
    };

    // These three return false if the other servers have no healthy majority.
    [[nodiscard]] bool damage(World& world, std::uint32_t server, Disk::Damage kind,
                              Duration downtime);
    [[nodiscard]] bool tear_next_append(const World& world, std::uint32_t server,
                                        Duration downtime);
    // After the delay, the disk returns to what it holds now.
    [[nodiscard]] bool roll_back_after(World& world, std::uint32_t server, Duration delay,
                                       Rollback how);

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
    void roll_back(World& world, std::uint32_t server, const Disk& image, Rollback how);
    void repair(World& world, std::uint32_t server);

    Prng prng_;
    std::map<std::uint32_t, Damaged> damaged_;
    std::map<std::uint32_t, Duration> tears_;  // the downtime after the server's next append
    raft::Index last_membership_change_;
    bool is_healed_{};
};

}  // namespace drover::sim
