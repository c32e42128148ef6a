// Counts that the simulated machines keep up to date, so that a condition can be evaluated after
// every event without a walk through the cluster.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace drover::sim {

class Census {
public:
    // An empty release is this build's.
    void add_agents(const std::string& release, std::int64_t change) {
        agents_by_release_[release] += change;
        agents_ += change;
    }
    void add_tasks(const std::string& job, std::int64_t change) {
        tasks_by_job_[job] += change;
        ++task_changes;
    }

    // Only agents and tasks that run count.
    [[nodiscard]] std::int64_t agents() const { return agents_; }
    [[nodiscard]] std::int64_t agents_of(std::string_view release) const {
        return count_in(agents_by_release_, release);
    }
    [[nodiscard]] std::int64_t tasks_of(std::string_view job) const {
        return count_in(tasks_by_job_, job);
    }

    std::uint64_t server_starts{};
    std::uint64_t server_changes{};  // a server started, crashed or finished a step
    std::uint64_t task_changes{};    // a task started or ended, or answers probes differently

private:
    using Counts = std::map<std::string, std::int64_t, std::less<>>;
    static std::int64_t count_in(const Counts& counts, std::string_view key) {
        const auto found = counts.find(key);
        return found == counts.end() ? 0 : found->second;
    }

    Counts agents_by_release_, tasks_by_job_;
    std::int64_t agents_{};
};

}  // namespace drover::sim
