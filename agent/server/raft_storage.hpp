// A server's durable state: its Raft log in RocksDB, its snapshot files, and the mark of the last
// durable entry. It carries out the engine's writes, and delivers their outcomes as inputs.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "agent/server/meter.hpp"
#include "agent/server/server_engine.hpp"
#include "io/disk/mark_file.hpp"
#include "io/runtime/worker_pool.hpp"
#include "io/store/snapshot_files.hpp"
#include "io/store/store.hpp"

namespace drover::agent {

class RaftStorage {
public:
    // `engine` and `meter` must outlive this object.
    RaftStorage(std::unique_ptr<io::RocksStore> store, io::SnapshotFiles snapshots,
                ServerEngine& engine, metrics::ServerMeter& meter);

    // ---- startup, in this order

    // Reads what an earlier process has left, and repairs a torn end of the log.
    [[nodiscard]] Result<void> recover(const std::filesystem::path& raft_dir);
    // Whether recover() has found a log or a snapshot, so that no join handshake is needed.
    [[nodiscard]] bool has_state() const { return !durable_.raft.empty(); }
    [[nodiscard]] server::DurableState take_state() { return std::move(durable_); }
    // Call this only after the engine has accepted the state, so that a failed start changes
    // no file.
    void set_aside_damaged_snapshots();

    // ---- effects, inside a step of the engine

    void write_log(const raft::WriteLog& write);
    void compact(raft::Index through);
    void save_snapshot(server::SaveSnapshot effect);

    // ---- shutdown, in this order and after the engine has stopped

    // Waits for a snapshot that is being written.
    void stop() { snapshotting_.stop(); }
    // Waits for the last writes of the log, whose callbacks use the members of this object.
    void close() { store_.reset(); }

    // Returns how often the log was synced since it was opened.
    [[nodiscard]] std::uint64_t log_syncs() const { return store_->syncs(); }

private:
    void note_durable(const std::optional<raft::EntryId>& last);

    ServerEngine& engine_;
    metrics::ServerMeter& meter_;
    std::unique_ptr<io::RocksStore> store_;
    io::SnapshotFiles snapshots_;
    server::DurableState durable_;
    std::vector<io::SnapshotFile> damaged_;  // the snapshots that recover() has skipped
    // After recover(), only the store's thread uses these two members.
    io::MarkFile mark_;
    bool has_warned_of_mark_{false};
    io::WorkerPool snapshotting_{{.threads = 1}};
};

}  // namespace drover::agent
