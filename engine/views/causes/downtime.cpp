#include "engine/views/causes/downtime.hpp"

#include <algorithm>
#include <ranges>

#include "engine/state/copied.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/serving.hpp"

namespace drover::views {
namespace {

// The stored versions in which the group has been meant to run without a break.
struct DesiredRun {
    WallTime began;
    bool is_whole{};  // the version before them is known, and did not run the group
};

DesiredRun desired_run(const state::StateView& view, const state::JobPtr& job,
                       std::string_view group) {
    const std::vector<state::JobPtr> versions =
        state::copied(view.job_versions(state::key_of(*job)));
    DesiredRun run{WallTime{job->submit_time()}};
    for (const state::JobPtr& version : std::views::reverse(versions)) {
        const schema::TaskGroup* const spec = state::indexed_group(version, group);
        if (version->stop() || spec == nullptr || spec->count() <= 0) return {run.began, true};
        run = {WallTime{version->submit_time()}, version->version() == 0};
    }
    return run;
}

}  // namespace

WallTime down_since(const state::StateView& view, const state::JobPtr& job, std::string_view group,
                    std::span<const state::AllocationRow* const> rows) {
    const DesiredRun run = desired_run(view, job, group);
    WallTime served{}, first_placed{};
    for (const auto* const row : rows) {
        if (row->body.job_create_index() != job->create_index()) continue;
        served = std::max(served, state::served_until(*row));
        // An allocation without a predecessor has been missed since its version was submitted.
        const WallTime placed =
            row->body.previous_allocation().empty() ? run.began : WallTime{row->body.create_time()};
        first_placed = first_placed == WallTime{} ? placed : std::min(first_placed, placed);
    }
    if (served == WallTime{}) served = first_placed;
    if (served == WallTime{}) {
        for (const auto& waiting : view.waiting_evaluations_of(state::key_of(*job)))
            served = std::max(served, WallTime{waiting->create_time()});
    }
    const WallTime since =
        run.is_whole || served == WallTime{} ? std::max(served, run.began) : served;
    return std::max(since, WallTime{1});  // 0 would mean that it is not down
}

}  // namespace drover::views
