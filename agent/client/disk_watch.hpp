// Looks again and again how full the disk of the allocations is, and what each of them has of it.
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
    using Tell = std::function<void(client::DisksMeasured)>;
    // The file systems whose free space is reported every few seconds.
    struct Space {
        std::vector<std::string> paths;
        std::function<void(client::DiskSpaceMeasured)> report;
    };

    // `directory` holds a folder for each allocation. Called on a thread of its own.
    DiskWatch(std::string directory, Duration interval, Tell tell, Space space = {});
    ~DiskWatch();
    DiskWatch(const DiskWatch&) = delete;
    DiskWatch& operator=(const DiskWatch&) = delete;

private:
    void run();
    [[nodiscard]] client::DisksMeasured measure();

    const std::string directory_;
    const Duration interval_;
    const Tell tell_;
    const Space space_;
    std::map<Uuid, std::uint64_t> told_;
    Uuid walked_last_;
    std::mutex mutex_;
    std::condition_variable over_;
    bool stopping_ = false;
    std::thread thread_;
};

}  // namespace drover::agent
