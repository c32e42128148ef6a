// Judges the jobs that read services, in templates or as upstreams. The simulated nodes restart
// them as the real ones would, so this is about what the state does not show.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/tools/what_if/outcome.hpp"

namespace drover::sim {

// The jobs for which each assumption is made.
using JobAssumptions = std::map<std::string, std::set<state::JobKey>>;

void judge_readers(const CaseRecord& record, WhatIfOutcome& outcome, JobAssumptions& assumed);

// Tells whether a template may still act on a change of the catalog.
class TemplateDelays {
public:
    // `job` is a simulated copy.
    void add(const schema::Job& job);
    // Call this once before the change, and whenever the state has changed.
    void observe(const state::StateView& view, Instant now);
    [[nodiscard]] bool are_over(Instant now) const { return now >= over_at_; }

private:
    struct Followed {
        Duration delay{};  // the longest `wait` and `splay` of its readers
        std::optional<std::pair<std::size_t, std::uint64_t>> seen{};  // instances, and their index
    };
    std::map<state::JobKey, Followed> services_;
    Instant over_at_{};
};

}  // namespace drover::sim
