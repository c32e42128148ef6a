// Keeps the last 15 minutes of CPU and memory usage of the node and of its tasks, so that a chart
// is not empty when it opens. The samples are lost when the agent stops.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "drivers/shared/fingerprint/usage.hpp"
#include "engine/client/boundary.hpp"

namespace drover::schema {
class UsageHistory;
}

namespace drover::agent {

class ClientHost;

// This class is not thread-safe. Its calls may block on a container runtime.
class UsageHistory {
public:
    static constexpr Duration sample_interval = std::chrono::seconds{15};

    void sample_all(ClientHost& client);
    // Takes one more sample first. The nil ID stands for the node.
    [[nodiscard]] schema::UsageHistory read(ClientHost& client, const Uuid& allocation,
                                            const std::string& task);

private:
    struct Sample {
        Instant at;
        std::int64_t mhz{}, bytes{};
    };
    struct Series {
        std::uint64_t attempt{};
        pid_t pid{};
        std::optional<Instant> counted_at;
        drivers::UsageCounters counters;
        std::vector<Sample> samples;

        void add(const drivers::UsageCounters& latest);
    };

    void sample_task(ClientHost& client, const client::TaskKey& key);

    std::map<std::pair<Uuid, std::string>, Series> series_;
};

}  // namespace drover::agent
