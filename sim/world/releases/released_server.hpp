// Adapts the server engine of another release to the current release's inputs and effects, so that
// a simulated process can run either engine. Data whose format that release chooses, such as the
// log on disk, is kept byte for byte.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/server/boundary.hpp"
#include "engine/server/server.hpp"
#include "engine/storage/kv_batch.hpp"
#include "sim/world/releases/engine_handle.hpp"

namespace drover::schema {
class RaftState;
}

namespace drover::sim {

class EngineStep;

// The disk contents that the server starts with.
struct ReleasedDisk {
    std::vector<std::pair<std::string, std::string>> records;  // sorted by key
    raft::SharedBytes snapshot;
    std::optional<std::string> version_file;
    std::string version_path;
};
// The disk changes that the server requires before its first step.
struct ReleasedRepair {
    storage::KvBatch changes;
    std::optional<std::string> version_file;
};

class ReleasedServer {
public:
    [[nodiscard]] static Result<ReleasedServer> create(const drover_engine_table& table,
                                                       const server::Config& config,
                                                       const ReleasedDisk& disk, Instant now,
                                                       std::uint64_t seed, ReleasedRepair& repair);

    void step(Instant now, WallTime wall, std::vector<server::Input> inputs,
              std::vector<server::Effect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const { return engine_.next_deadline(); }

    // These accessors return the status after the latest step.
    [[nodiscard]] const schema::RaftState& raft() const;
    [[nodiscard]] bool leads() const;
    // Returns a message if the current release cannot read something that this server wrote or
    // sent, and an empty string otherwise.
    [[nodiscard]] const std::string& incompatibility() const { return incompatibility_; }

    // The data that belongs to the latest step's effects, in the loaded release's format.
    struct Write {
        storage::KvBatch changes;
        std::optional<raft::Snapshot> snapshot;
    };
    [[nodiscard]] const Write& write() const { return write_; }
    [[nodiscard]] const std::vector<raft::Entry>& written() const { return written_; }
    [[nodiscard]] const storage::KvBatch& compaction() const { return compaction_; }
    [[nodiscard]] std::shared_ptr<const schema::SchedulerOutput> plan(server::WorkId work) const;
    [[nodiscard]] const std::string& snapshot_file(server::WorkId work) const;

private:
    explicit ReleasedServer(EngineHandle engine) : engine_{std::move(engine)} { refresh_status(); }
    void refresh_status();
    void take(wire::ServerEffect& effect, const EngineStep& step,
              std::vector<server::Effect>& effects);
    [[nodiscard]] raft::WriteLog read(const wire::ServerEffect& effect);
    void take_message(const wire::ServerEffect& effect, std::vector<server::Effect>& effects);
    void take_snapshot(const wire::ServerEffect& effect, const EngineStep& step,
                       std::vector<server::Effect>& effects);

    EngineHandle engine_;
    std::shared_ptr<const wire::Status> status_;
    std::string incompatibility_;
    Write write_;
    std::vector<raft::Entry> written_;  // the log entries in write_
    storage::KvBatch compaction_;
    std::map<server::WorkId, std::string>
        artifacts_;  // plans and snapshot files of the latest step
};

}  // namespace drover::sim
