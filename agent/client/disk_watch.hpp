// Periodically measures how full the allocation disk is, and how much each allocation uses.
#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

class DiskWatch {
public:
    using Notify = std::function<void(client::DisksMeasured)>;
    // The file systems whose free space is reported every few seconds.
    struct Space {
        std::vector<std::string> paths;
        std::function<void(client::DiskSpaceMeasured)> report;
    };

    // `directory` holds one directory per allocation. `notify` is called on a separate thread.
    DiskWatch(std::string directory, Duration interval, Notify notify, Space space = {});
    ~DiskWatch();
    DiskWatch(const DiskWatch&) = delete;
    DiskWatch& operator=(const DiskWatch&) = delete;

private:
    void run();
    [[nodiscard]] client::DisksMeasured measure();

    const std::string directory_;
    const Duration interval_;
    const Notify report_;
    const Space space_;
    std::map<Uuid, std::uint64_t> reported_;
    Uuid walked_last_;
    std::mutex mutex_;
    std::condition_variable over_;
    bool stopping_ = false;
    std::thread thread_;
};

}  // namespace drover::agent
