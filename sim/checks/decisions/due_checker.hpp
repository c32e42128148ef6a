// The checks "due" and "blocked": a leader that has nothing else to do does what the model says is
// due. The next change of the cluster usually hides a missed wake-up, so they run during the
// faults.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/checks/sampling/job_rounds.hpp"
#include "sim/model/jobs/obligations.hpp"
#include "sim/scenario/names.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

// Returns the job's records, with the failed allocations that garbage collection has removed.
[[nodiscard]] model::JobRecords remembered_records(const World& world, const state::StateView& view,
                                                   const state::JobKey& key);
// The server leads, has applied its log, and has no evaluation to process now.
[[nodiscard]] bool is_idle(const World& world, const ServerProcess& server);
[[nodiscard]] bool has_blocked_evaluation(const model::JobRecords& records);
// The job is from an imported state, and the run has made no evaluation for it.
[[nodiscard]] bool is_as_imported(const World& world, const state::StateView& view,
                                  const state::JobKey& key);

class DueChecker final : public Observer {
public:
    void poll(World& world) override;
    void step_performed(World& world, const Step& step,
                        std::optional<std::uint32_t> machine) override;

private:
    struct Item {
        CheckName check;
        model::Obligation obligation;
        state::JobKey job{};
        bool awaits_retry{};
    };
    struct Wait {
        int samples{};       // so many in a row have found the action due
        bool is_imported{};  // it was due in the imported state already
    };
    struct Unplanned {
        std::string evaluation;
        std::pair<raft::Term, std::uint64_t> epoch;  // the leader's term and incarnation
        Instant since;
    };
    void check_workers(World& world, const ServerProcess& leader);
    void note_clock_steps(const World& world);
    void update_items(World& world, const state::StateView& view);
    void list_for_cluster(World& world, const state::StateView& view, const model::Fleet& fleet);
    // Returns its work, in the sampler's units.
    std::size_t list_for_job(World& world, const state::StateView& view, const model::Fleet& fleet,
                             const state::JobKey& key);
    void judge_wait(World& world, const Item& item, Wait& wait) const;

    Instant next_sample_{};
    std::pair<raft::Term, std::uint64_t> epoch_;  // the leader's term, and the last restore
    std::uint64_t listed_index_{};
    JobRounds rounds_;
    std::map<state::JobKey, std::vector<Item>> items_;  // the cluster's own have an empty key
    std::map<std::string, Wait> waits_;                 // by action
    std::vector<Duration> clock_offsets_;  // of each server's wall clock from its monotonic clock
    std::optional<Instant> clock_stepped_at_;
    std::optional<Unplanned> unplanned_;
    std::map<std::string, Instant> deletions_;  // when a step has last deleted a job's evaluations
};

}  // namespace drover::sim
