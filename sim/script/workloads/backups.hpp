// Simulates saving and restoring snapshots, and the loss of all servers. It also checks that no
// node deletes the files of an allocation that the current cluster state has never contained.
#pragma once

#include <cstdint>
#include <functional>
#include <set>

#include "engine/base/uuid.hpp"
#include "engine/server/boundary.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;

// Returns the index of the latest restore that the server has applied, or 1 if there was none.
[[nodiscard]] std::uint64_t restore_index_of(const ServerProcess& server);

class Backups final : public Observer {
public:
    // Both functions retry until a leader reports success.
    void save(World& world);
    void restore(World& world);
    // All servers lose their disks and start empty at the same addresses.
    void replace_servers(World& world);
    // Holds the cluster, and restores a snapshot of that state. New servers get it if all present
    // ones are in good order, and no client relies on their indexes.
    void import_held_state(World& world, std::function<void(World&)> then);

    // A restore undoes acknowledged writes, so clients must not rely on those before this index.
    [[nodiscard]] std::uint64_t restore_index() const { return restore_index_; }
    [[nodiscard]] std::uint32_t restore_count() const { return restore_count_; }
    [[nodiscard]] std::optional<Instant> restored_at() const { return restored_at_; }

    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    // Fails the run if the current cluster state has never contained the allocation.
    void allocation_files_deleted(World& world, const Uuid& allocation) override;
    // Imported work that ends by itself before the restore is collected like any finished work.
    void task_ended(World& world, const NodeProcess& node, const client::TaskKey& key,
                    const client::ExitStatus& status) override;
    // An operator may remove such files.
    void step_performed(World& world, const Step& step,
                        std::optional<std::uint32_t> machine) override;

private:
    void note_allocations(const World& world);
    void move_to_new_servers(World& world);
    void restored(World& world);

    server::ResponsePtr saved_;
    bool has_imported_{};
    std::uint32_t saves_in_progress_{};
    std::uint64_t generation_{};
    std::uint64_t restore_index_{1};
    std::uint32_t restore_count_{};
    std::optional<Instant> restored_at_;
    std::set<Uuid> unowned_;
    std::set<Uuid> imported_;   // the allocations of `unowned_` that the snapshot contains
    std::set<Uuid> collected_;  // `node gc` removes their files once their tasks have stopped
};

}  // namespace drover::sim
