// Hosts each server's snapshot schedule on one shared store, which is slow, fails and damages
// files. The check "scheduled-snapshots" judges what the store holds.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/control/backups/snapshot_schedule.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class ScheduledSnapshots final : public Observer {
public:
    explicit ScheduledSnapshots(const Prng& root) : prng_{root.stream("scheduled-snapshots")} {}

    void server_started(World& world, const ServerProcess& server) override;
    void poll(World& world) override;

private:
    // What a leader has done since its last save.
    struct Cycle {
        std::string saved;
        Instant at;
        WallTime wall;
        bool is_verified{}, owes_removal{};
    };
    struct Host {
        control::SnapshotSchedule schedule;
        std::uint64_t incarnation{};
        bool leads{};
        Instant calm_since{};  // its last save, change of role, pause or failure of the store
        std::optional<Cycle> cycle{};  // a failure or a change of role ends it
        Instant retry_from{};
        bool is_work_stale{};  // the work in flight is from an earlier role
        // Damaged snapshots that another leader has removed since this one listed the store.
        std::size_t removed_unseen{};
    };

    void step(World& world, std::uint32_t server);
    [[nodiscard]] Result<std::vector<std::string>> perform(World& world, Host& host,
                                                           const control::SnapshotWork& work);
    void judge_cycle(World& world, std::uint32_t server, const control::SnapshotWork& work);
    void remove(World& world, const Host& remover, const std::string& name);

    Prng prng_;
    std::uint64_t retain_{1 + prng_.below(3)};
    std::uint64_t incarnations_{};
    std::map<std::uint32_t, Host> hosts_;
    std::map<std::string, bool> is_sound_;  // the store, by name
};

}  // namespace drover::sim
