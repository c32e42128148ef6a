#include "engine/scheduler/rebalance/rebalance.hpp"

#include <algorithm>
#include <array>

#include "engine/base/quoted.hpp"
#include "engine/scheduler/rebalance/layout.hpp"
#include "engine/state/disruptions/moves.hpp"
#include "engine/state/rows.hpp"

namespace drover::scheduler {

Result<schema::Rebalance> plan_rebalance(const state::StateView& view,
                                         const schema::RebalanceQuery& query,
                                         const RebalanceScope& scope) {
    constexpr std::array known_goals{"blocked", "preferences", "empty"};
    for (const std::string& goal : query.goals()) {
        if (std::count(known_goals.begin(), known_goals.end(), goal) == 0)
            return fail(Errc::invalid_argument,
                        "goal " + drover::quoted(goal) +
                            " is not known; write blocked, preferences or empty");
    }
    if (query.max_moves() > state::moves_max)
        return fail(Errc::invalid_argument, "max_moves is " + std::to_string(query.max_moves()) +
                                                "; the limit is " +
                                                std::to_string(state::moves_max));
    const auto is_named = [&](const state::JobPtr& job) {
        return job->id() == query.job_id() && scope.may_read(job->namespace_()) &&
               (scope.namespace_ == "*" || scope.namespace_ == job->namespace_());
    };
    if (!query.job_id().empty() && std::ranges::none_of(view.jobs(), is_named))
        return fail(Errc::not_found, "job " + drover::quoted(query.job_id()) + " not found");
    const auto has_goal = [&](const char* goal) {
        return std::ranges::count(query.goals(), goal) != 0;
    };
    Layout layout{view, query, scope};
    if (query.goals().empty() || has_goal("blocked")) make_room_for_blocked(layout, view, scope);
    if (query.goals().empty() || has_goal("preferences")) restore_preferences(layout);
    if (has_goal("empty")) empty_nodes(layout);
    return layout.take_plan();
}

}  // namespace drover::scheduler
