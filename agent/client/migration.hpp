// Fetches the data of allocations that ran on other nodes, for those that replace them here. Each
// has a thread, which unpacks what comes as fast as the disk takes it.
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

class DataArrivals {
public:
    // Asks the node for the data of an allocation that ended there.
    using Open = std::function<io::Stream(const Uuid& node, const Uuid& allocation,
                                          io::StreamHandlers handlers)>;
    // DataFetched, DataFetchFailed or DataProgress; from any thread.
    using Tell = std::function<void(client::Input)>;

    // `alloc_dir` holds a folder for each allocation.
    DataArrivals(std::string alloc_dir, Open open, Tell tell);
    ~DataArrivals();
    DataArrivals(const DataArrivals&) = delete;
    DataArrivals& operator=(const DataArrivals&) = delete;

    // What came before for the same allocation is forgotten. It does not wait.
    void begin(const client::FetchData& wanted);
    // Nothing more is told of it. It does not wait.
    void abandon(const Uuid& allocation);
    // Returns once nothing of it is written any more.
    void end(const Uuid& allocation);
    void end_all();

private:
    class One;
    const std::string alloc_dir_;
    const Open open_;
    const Tell tell_;
    std::mutex mutex_;
    std::map<Uuid, std::shared_ptr<One>> all_;
};

// Puts what has arrived whole into the folders of the allocation and its tasks, which are there.
void take_arrived_data(const drivers::AllocDir& allocation, const std::vector<std::string>& tasks);

}  // namespace drover::agent
