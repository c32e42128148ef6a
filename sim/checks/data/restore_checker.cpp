#include "sim/checks/data/restore_checker.hpp"

#include "engine/state/features.hpp"
#include "sim/checks/decisions/committed_states.hpp"
#include "sim/model/access/restore.hpp"
#include "sim/script/workloads/tenants/stored_objects.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

void check_restore(World& world, const state::StateView& snapshot, std::uint64_t index) {
    const state::StateView* const old = world.part<CommittedStates>().state_at(index - 1);
    const state::StateView* const restored = world.part<CommittedStates>().state_at(index);
    if (old == nullptr || restored == nullptr) return;
    const auto saved = stored_objects(snapshot), before = stored_objects(*old),
               after = stored_objects(*restored);
    world.judge("restore");
    for (const state::TableFacts& table : state::table_facts) {
        if (table.since > snapshot.feature_level()) continue;
        const std::string fault = model::access::restore_fault({saved, before, after}, table.name);
        if (!fault.empty())
            world.fail("restore", "the restored table " + std::string{table.name} + " " + fault);
    }
    // A node may hold a later state of an allocation, and takes only one that counts as newer.
    const auto is_sent = [&](const auto& row) {
        return row->body.alloc_modify_index() == index && row->body.modify_index() == index;
    };
    if (old->feature_level() >= state::reindexing_level &&
        !std::ranges::all_of(restored->allocations(), is_sent))
        world.fail("restore", "a restored allocation is not sent to its node");
    if (restored->feature_level() != old->feature_level())
        world.fail("restore", "the restore has changed the feature level");
}

}  // namespace

void RestoreChecker::request_sent(World& /*world*/, std::uint64_t id,
                                  std::optional<std::uint32_t> /*from*/, std::uint32_t /*server*/,
                                  const schema::Request& request) {
    if (!request.has_restore_snapshot()) return;
    const auto saved = saved_.find(fingerprint(request.restore_snapshot().file()));
    if (saved != saved_.end()) restoring_.emplace(id, saved->second);
}

void RestoreChecker::request_closed(World& world, std::uint64_t id,
                                    const schema::Response* response) {
    const auto restore = restoring_.extract(id);
    if (response == nullptr || response->has_failure()) return;
    if (!restore.empty()) return check_restore(world, restore.mapped(), response->index());
    if (!response->has_snapshot_file()) return;
    if (const auto* const view = world.part<CommittedStates>().state_at(response->index()))
        saved_.emplace(fingerprint(response->snapshot_file()), *view);
}

}  // namespace drover::sim
