// Carries out the effects of the engines that run beside the server's: the key rotator, the
// snapshot schedule and the region gateway. Their results return as visits to the server's thread.
#pragma once

#include "agent/server/backups/snapshot_host.hpp"
#include "agent/server/keyring/front_end.hpp"
#include "agent/server/peers.hpp"
#include "agent/server/region_host.hpp"
#include "agent/server/server_engine.hpp"

namespace drover::agent {

class SideEngines {
public:
    // The arguments must outlive this object. The visits point to this object, so the engine must
    // be stopped before it is destroyed.
    SideEngines(const Config& config, ServerEngine& engine, FrontEnd& front_end);

    // Call this on the engine's thread, after each step.
    void carry_out(ServerEngines& engines);
    // Answers snapshot_schedule_call from now on. A follower forwards the call to the leader.
    void serve_snapshot_schedule(Peers& peers);

    [[nodiscard]] RegionHost& regions() { return regions_; }
    [[nodiscard]] SnapshotHost& backups() { return backups_; }

private:
    void carry_out_key_effects(ServerEngines& engines);
    void carry_out_backup_effects(ServerEngines& engines);
    void carry_out_gateway_effects(ServerEngines& engines);
    void deliver_to_gateway(regions::Input input);

    ServerEngine& engine_;
    FrontEnd& front_end_;
    RegionHost regions_;
    SnapshotHost backups_;
};

}  // namespace drover::agent
