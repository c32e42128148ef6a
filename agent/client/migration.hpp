// Migrates ephemeral disks: fetches the data of an allocation from another node for its replacement
// on this node. Each migration has its own thread, which unpacks the data as fast as the disk
// accepts it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "engine/client/boundary.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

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
    // Cancels the migration, and blocks until it has stopped writing.
    void end(const Uuid& allocation);
    void end_all();

private:
    class Migration;
    const std::string alloc_dir_;
    const Open open_;
    const Notify report_;
    std::mutex mutex_;
    std::map<Uuid, std::shared_ptr<Migration>> all_;
};

// Moves completely migrated data into the allocation's and the tasks' directories, which must
// exist.
void adopt_migrated_data(const drivers::AllocDir& allocation,
                         const std::vector<std::string>& tasks);

}  // namespace drover::agent
