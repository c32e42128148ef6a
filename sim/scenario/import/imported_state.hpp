// A cluster's state without its secrets, and the file that holds it.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/raft/types.hpp"
#include "engine/state/view.hpp"
#include "sim/scenario/import/scrubber.hpp"

namespace drover::server {
struct Config;
}

namespace drover::sim {

// A snapshot as it was saved, with its secrets.
struct Backup {
    state::StateView view;
    raft::SnapshotMeta meta;
    std::string release;
    bool is_imported{};  // it comes from a state file, and has no secrets
};

struct ImportedState {
    state::StateView view;              // its servers are the voters, with Raft ids from 1
    raft::Snapshot snapshot;            // from which each simulated server starts
    WallTime time;                      // of the latest change
    std::vector<state::NodePtr> nodes;  // by name
    std::function<void(server::Config&)> configure_server{};  // empty: the defaults

    // Whether the allocation was running, and nothing in the state was about to stop or restart it.
    [[nodiscard]] bool is_steady(const Uuid& allocation) const;
};
using ImportedStatePtr = std::shared_ptr<const ImportedState>;

// The machine of such a node starts as lost.
[[nodiscard]] bool is_unreachable(const schema::Node& node);

// Both accept a snapshot or a state file. An error gives the reason, but not the file's name.
[[nodiscard]] Result<Backup> parse_backup(std::string_view bytes);
[[nodiscard]] Result<std::string> read_snapshot_bytes(const std::string& file);
[[nodiscard]] Result<Backup> read_backup(const std::string& file);

[[nodiscard]] WallTime latest_change(const state::StateView& view);
// A prediction is about the time after the release of a held cluster, unless it `keeps_hold`.
[[nodiscard]] ImportedStatePtr import_state(const Backup& backup, Scrubber scrubber = {},
                                            bool keeps_hold = false);

[[nodiscard]] std::string state_file_bytes(const ImportedState& state);
[[nodiscard]] Result<ImportedStatePtr> read_state_file(const std::string& file);

}  // namespace drover::sim
