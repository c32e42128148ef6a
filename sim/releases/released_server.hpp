// A server of another release behind the inputs and effects of today's, so that a simulated process
// need not care whose engine it runs. What that release lays out itself, such as its log on the
// disk, stays as it made it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/server/boundary.hpp"
#include "engine/server/server.hpp"
#include "engine/storage/kv_batch.hpp"
#include "sim/releases/engine_handle.hpp"

namespace drover::schema {
class RaftState;
}

namespace drover::sim {

class EngineStep;

// What it finds where it starts.
struct ReleasedDisk {
    std::vector<std::pair<std::string, std::string>> records;  // in key order
    raft::SharedBytes snapshot;
    std::optional<std::string> version_file;
    std::string version_path;
};
// What it wants there before its first step.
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

    // As of the latest step.
    [[nodiscard]] const schema::RaftState& raft() const;
    [[nodiscard]] bool leads() const;
    // Not empty: today's release cannot read what it wrote or sent.
    [[nodiscard]] const std::string& trouble() const { return trouble_; }

    // What belongs to the effects of the latest step, in the bytes of that release.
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
    explicit ReleasedServer(EngineHandle engine) : engine_{std::move(engine)} { look(); }
    void look();
    void take(wire::ServerEffect& effect, const EngineStep& step,
              std::vector<server::Effect>& effects);
    [[nodiscard]] raft::WriteLog read(const wire::ServerEffect& effect);
    void take_message(const wire::ServerEffect& effect, std::vector<server::Effect>& effects);
    void take_snapshot(const wire::ServerEffect& effect, const EngineStep& step,
                       std::vector<server::Effect>& effects);

    EngineHandle engine_;
    std::shared_ptr<const wire::Status> status_;
    std::string trouble_;
    Write write_;
    std::vector<raft::Entry> written_;  // the entries in it
    storage::KvBatch compaction_;
    std::map<server::WorkId, std::string> made_;  // plans and snapshot files
};

}  // namespace drover::sim
