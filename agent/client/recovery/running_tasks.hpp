// The driver handles of the tasks that have started and are not destroyed yet, for exec and for
// resource usage. This class is thread-safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "drivers/registry.hpp"
#include "drivers/shared/fingerprint/usage.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

class RunningTasks {
public:
    explicit RunningTasks(const drivers::DriverRegistry& drivers) : drivers_{drivers} {}

    void add(const client::TaskKey& key, const drivers::TaskHandle& handle);
    void remove(const client::TaskKey& key);
    void destroy_all();

    // Returns the latest attempt of each task.
    [[nodiscard]] std::vector<client::TaskKey> keys();
    // By task, for the tasks whose driver measures them itself.
    [[nodiscard]] std::map<std::string, drivers::ReportedUsage> reported_usage(
        const Uuid& allocation);
    // These two may block on a container runtime.
    [[nodiscard]] drivers::MainProcesses main_processes(const Uuid& allocation);
    [[nodiscard]] Result<std::unique_ptr<drivers::ExecSession>> exec(
        const Uuid& allocation, const std::string& task, const drivers::ExecCommand& command,
        drivers::ExecReceiver receiver);

private:
    const drivers::DriverRegistry& drivers_;
    std::mutex mutex_;
    std::map<client::TaskKey, drivers::TaskHandle> handles_;
};

}  // namespace drover::agent
