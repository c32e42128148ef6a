// Spreads a check that looks at every job over as many polls as the model's credit needs. A stuck
// job stays stuck, so a later poll finds it too.
#pragma once

#include <functional>
#include <set>
#include <vector>

#include "sim/checks/sampling/sampler.hpp"

namespace drover::sim {

class JobRounds {
public:
    // Returns false if the sampler has not admitted the job.
    using Visit = std::function<bool(const state::JobKey& job, bool goes_first)>;

    // The state has changed, so all these jobs need another look.
    void restart(std::set<state::JobKey> jobs) { left_ = std::move(jobs); }
    [[nodiscard]] bool is_complete() const { return left_.empty(); }
    // Visits the jobs that are touched or `open`, and then the others, from a random one on.
    void go_on(Sampler& sampler, const std::set<state::JobKey>& open, const Visit& visit) {
        std::vector<state::JobKey> first, others;
        for (const state::JobKey& job : left_)
            (open.contains(job) || sampler.touches_job(job.id) ? first : others).push_back(job);
        for (const state::JobKey& job : first) {
            if (visit(job, true)) left_.erase(job);
        }
        const std::size_t start = others.empty() ? 0 : sampler.next_stream().below(others.size());
        for (std::size_t i = 0; i < others.size(); ++i) {
            const state::JobKey& job = others[(start + i) % others.size()];
            if (visit(job, false)) left_.erase(job);
        }
    }

private:
    std::set<state::JobKey> left_;
};

}  // namespace drover::sim
