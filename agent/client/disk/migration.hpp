// Migrates ephemeral disks: fetches the data of an allocation from another node for its replacement
// on this node. Each migration occupies a thread of the pool, which unpacks the data as fast as
// the disk accepts it.
#pragma once

#include <functional>
#include <future>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "engine/client/boundary.hpp"
#include "io/runtime/worker_pool.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

// Use this class from one thread at a time.
class Migrations {
public:
    // Opens a stream to `node` for the data of an allocation that has ended there.
    using Open = std::function<io::Stream(const Uuid& node, const Uuid& allocation,
                                          io::StreamHandlers handlers)>;
    // Receives DataFetched, DataFetchFailed or DataProgress, on any thread.
    using Notify = std::function<void(client::Input)>;

    // `alloc_dir` holds one directory per allocation.
    Migrations(std::string alloc_dir, Open open, Notify notify);
    ~Migrations();
    Migrations(const Migrations&) = delete;
    Migrations& operator=(const Migrations&) = delete;

    // Starts a migration without blocking. An earlier migration for the same allocation is
    // cancelled and its data discarded.
    void begin(const client::FetchData& requested);
    // Cancels the migration without blocking. No result is reported for it.
    void abandon(const Uuid& allocation);
    // Cancels the migration. The future, if it is valid, is ready once nothing more is written.
    [[nodiscard]] std::shared_future<void> end(const Uuid& allocation);
    // Cancels all migrations and waits for them.
    void end_all();

private:
    class Migration;
    struct Running {
        std::stop_source cancellation;
        std::shared_future<void> ended;
    };
    const std::string alloc_dir_;
    const Open open_;
    const Notify report_;
    std::map<Uuid, Running> all_;
    io::WorkerPool threads_{{.threads = 256}};  // further migrations wait
};

// Gives a new allocation the data of its predecessor, from this node or from a completed migration.
[[nodiscard]] Result<void> adopt_data(const drivers::AllocDir& allocation,
                                      const drivers::AllocDir& previous,
                                      const std::vector<std::string>& tasks);

}  // namespace drover::agent
