// Keeps the client engine's records in RocksDB, and reopens the database after a failed write.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "agent/client/client_engine.hpp"
#include "io/runtime/elastic_pool.hpp"
#include "io/store/store.hpp"

namespace drover::agent {

class ClientStore {
public:
    using Records = std::vector<std::pair<std::string, std::string>>;

    ClientStore(std::string path, ClientEngine& engine, ElasticPool& work)
        : path_{std::move(path)}, engine_{engine}, work_{work} {}

    [[nodiscard]] Result<void> open();
    // Requires that the engine and the pool have stopped.
    void close() { store_.reset(); }

    // These two are for startup, after open().
    [[nodiscard]] Result<bool> has_records() const;
    [[nodiscard]] Result<void> read_into(Records& records) const;
    // Returns what can be read, and logs an error. Any thread that may block can call this.
    [[nodiscard]] Records records() const;
    // Call this on the engine's thread. The engine receives StateWritten or StateWriteFailed.
    void write(const client::WriteState& effect);

private:
    void submit(io::KvBatch batch, client::StateWriteId write);

    const std::string path_;
    ClientEngine& engine_;
    ElasticPool& work_;
    mutable std::mutex mutex_;  // guards the pointer store_ once the engine runs
    std::atomic<bool> has_failed_{false};
    std::unique_ptr<io::RocksStore> store_;
};

}  // namespace drover::agent
