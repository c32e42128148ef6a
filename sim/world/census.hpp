// Counters that the simulated machines keep up to date, so that a scenario's conditions can be
// evaluated after every event without scanning the cluster.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace drover::sim {

class Census {
public:
    // An empty `release` means the release of this build.
    void add_agents(const std::string& release, std::int64_t change) {
        agents_by_release_[release] += change;
        agents_ += change;
    }
    void add_tasks(const std::string& job, std::int64_t change) {
        tasks_by_job_[job] += change;
        ++task_changes;
    }

    // These functions count only running agents and tasks.
    [[nodiscard]] std::int64_t agents() const { return agents_; }
    [[nodiscard]] std::int64_t agents_of(std::string_view release) const {
        return count_in(agents_by_release_, release);
    }
    [[nodiscard]] std::int64_t tasks_of(std::string_view job) const {
        return count_in(tasks_by_job_, job);
    }

    std::uint64_t server_starts{};
    std::uint64_t server_changes{};  // counts server starts, crashes and finished steps
    std::uint64_t task_changes{};    // counts task starts, task exits and changes in check results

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
