// What the cluster is asked to do: jobs that an operator registers, and clients of a
// compare-and-set register whose history is checked for linearizability.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/script/workloads/history.hpp"
#include "sim/world/network/requests.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;

// How a job's next version differs from its current one.
struct JobUpdate {
    std::optional<std::uint32_t> count{};
    std::string pool{};    // empty: it stays in its pool
    std::string change{};  // the only attribute that changes
    bool is_broken{};      // its tasks fail
    bool is_in_place{};    // the change replaces no task
    bool is_unhealthy{};   // its tasks fail their checks
    std::shared_ptr<const JobLoad> file{};  // null: it keeps its job file, if it has one
};

class Workload final : public Part {
public:
    Workload(const Scenario& scenario, const Prng& root);

    void start(World& world) override;
    // No further operation is begun; those under way end as they will.
    void stop() { stopped_ = true; }
    [[nodiscard]] bool stopped() const { return stopped_; }
    // Between two rounds of chaos, no job is changed.
    void rest(bool resting) {
        resting_ = resting;
        are_clients_paused_ = false;
    }
    // The registers' clients begin no operation until the rest ends.
    void pause_clients() { are_clients_paused_ = true; }
    [[nodiscard]] bool resting() const { return resting_; }

    void register_again(World& world, const std::string& job, const JobUpdate& update);
    // Somebody else changed the count.
    void scaled(const std::string& job, std::uint32_t count) { jobs_[load_of(job)].count = count; }
    void stop_job(World& world, const std::string& job, bool purge);

    // The job was registered with a count above 0, and no stop has followed.
    [[nodiscard]] bool must_exist(const std::string& job) const;
    [[nodiscard]] bool was_purged(const std::string& job) const {
        return jobs_[load_of(job)].was_purged;
    }
    // Every registration that was asked for has been acknowledged.
    [[nodiscard]] bool settled() const;
    // By register. What is still under way counts as of unknown outcome.
    [[nodiscard]] std::map<std::uint32_t, std::vector<Operation>> histories() const;

private:
    struct JobState {
        std::uint32_t count{};
        std::uint64_t revision{};      // rises with every wish
        std::uint64_t acknowledged{};  // the newest revision that a server has acknowledged
        std::uint64_t in_place{};      // so many of the revisions have left the tasks as they were
        bool purged{}, was_purged{};  // by the latest stop, and by any
        bool stopped{};
        bool broken{};
        std::map<std::string, std::int32_t> edits;  // see job_edits.hpp
        std::string pool;  // of the next registration
        bool unhealthy{};
        std::shared_ptr<const JobLoad> file;  // the latest one that a step has submitted
        std::uint64_t files{};  // so many of the revisions differ only by what their file says
    };
    struct RegisterClient {
        std::uint32_t number{};
        Duration interval{};
        std::uint32_t keys{};
        Prng prng;
        // What it last saw of each key: the value and the job's modify index.
        std::map<std::uint32_t, std::pair<std::uint64_t, std::uint64_t>> seen;
        // The write that waits for its answer, and its key.
        std::optional<std::pair<std::uint32_t, Operation>> writing{};
    };

    void wish(World& world, std::size_t load);
    void create_names(World& world, const JobLoad& load);
    void try_job(World& world, std::size_t load, std::uint64_t revision);
    void job_answered(World& world, std::size_t load, std::uint64_t revision, const Answer& answer);
    void operate(World& world, std::size_t client);
    void read(World& world, std::size_t client, std::uint32_t key);
    void compare_and_set(World& world, std::size_t client, std::uint32_t key);
    void compared(World& world, std::size_t client, std::uint32_t key, Operation operation,
                  const Answer& answer);
    void operate_later(World& world, std::size_t client);
    std::uint32_t pick_server(World& world);
    [[nodiscard]] std::size_t load_of(const std::string& job) const;

    const Scenario* scenario_;
    Prng prng_;
    std::uint64_t name_requests_ = 0;  // for namespaces and node pools
    std::vector<JobState> jobs_;
    std::vector<RegisterClient> clients_;
    std::map<std::uint32_t, std::vector<Operation>> histories_;
    std::uint64_t next_value_{1};
    bool resting_{}, are_clients_paused_{};
    bool stopped_{};
};

}  // namespace drover::sim
