// The dynamic host volumes on one simulated machine, and their plugin. The check "volumes" judges
// what really happens there: which tasks run on a volume, and when its data is deleted.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/client/boundary.hpp"
#include "engine/state/view.hpp"

namespace drover::sim {

class NodeProcess;
class World;

class NodeVolumes {
public:
    explicit NodeVolumes(Prng prng) : prng_{prng} {}

    // The plugin "flaky" is slow and often fails, until this is called.
    void repair_plugin() { is_repaired_ = true; }
    void run_plugin(World& world, const NodeProcess& node, const client::RunVolumePlugin& call);
    // The data stays, but a volume is unusable until its plugin has restored it.
    void reboot() { detached_ = existing_; }
    void check_start(World& world, const NodeProcess& node, const client::StartTask& start);
    // Returns how the machine differs from the servers' state; empty if it does not.
    [[nodiscard]] std::string difference(const NodeProcess& node,
                                         const state::StateView& view) const;

private:
    struct Use {
        bool writes{}, wants_to_be_alone{};
    };
    client::VolumePluginEnded end_call(World& world, const NodeProcess& node,
                                       const client::RunVolumePlugin& call);

    Prng prng_;
    bool is_repaired_{};
    std::set<Uuid> existing_, detached_, deleted_;
    std::map<Uuid, int> failures_;
    std::map<Uuid, std::map<Uuid, Use>> uses_;  // by volume and allocation
};

}  // namespace drover::sim
