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
    };
    void note_clock_steps(const World& world);
    void list_obligations(World& world, const state::StateView& view);
    void judge_wait(World& world, const Item& item, int& samples) const;

    Instant next_sample_{};
    std::pair<raft::Term, std::uint64_t> epoch_;  // the leader's term, and the last restore
    std::uint64_t listed_index_{};
    std::vector<Item> items_;
    std::map<std::string, int> waits_;     // how many samples in a row have found each action due
    std::vector<Duration> clock_offsets_;  // of each server's wall clock from its monotonic clock
    std::optional<Instant> clock_stepped_at_;
    std::map<std::string, Instant> deletions_;  // when a step has last deleted a job's evaluations
};

}  // namespace drover::sim
