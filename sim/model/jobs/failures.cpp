#include "sim/model/jobs/failures.hpp"

#include <algorithm>

#include "engine/base/saturating.hpp"

namespace drover::sim::model {

bool is_unhealthy_surge(const Instance& one) {
    return one.is_surge() && one.is_live() && !one.is("unknown") &&
           one->deployment_status().has_healthy() && !one.is_healthy();
}

WallTime failed_at(const Instance& one) {
    if (is_unhealthy_surge(one)) return WallTime{one->deployment_status().timestamp()};
    std::int64_t last = 0;
    for (const schema::TaskState& task : one->task_states())
        last = std::max(last, task.finished_at());
    return WallTime{last > 0 ? last : one->modify_time()};
}

Duration reschedule_delay(const Instance& one) {
    const schema::ReschedulePolicy& policy = one.group().reschedule_policy();
    const auto& attempts = one->reschedule_tracker().events();
    if (attempts.empty() || policy.delay_function() == "constant") return Duration{policy.delay()};
    const schema::RescheduleEvent& last = *attempts.rbegin();
    std::int64_t growth = last.delay();
    if (policy.delay_function() == "fibonacci") {
        if (attempts.size() == 1) return Duration{policy.delay()};
        growth = attempts.rbegin()[1].delay();
        // As in Nomad, the series starts again only after it has reached max_delay.
        if (growth == policy.max_delay() && last.delay() == policy.delay()) growth = 0;
    }
    const std::int64_t delay = saturating_add(last.delay(), growth);
    if (policy.max_delay() == 0 || delay <= policy.max_delay()) return Duration{delay};
    const WallTime ended =
        one.is_live() ? away_since(one).value_or(failed_at(one)) : failed_at(one);
    const bool has_run_long = ended.value() - last.reschedule_time() > policy.max_delay();
    return Duration{has_run_long ? policy.delay() : policy.max_delay()};
}

bool has_attempt_left(const Instance& one, WallTime at) {
    const schema::ReschedulePolicy& policy = one.group().reschedule_policy();
    const auto is_recent = [&](const auto& attempt) {
        return at.value() - attempt.reschedule_time() < policy.interval();
    };
    return policy.unlimited() ||
           std::ranges::count_if(one->reschedule_tracker().events(), is_recent) < policy.attempts();
}

DisconnectRules disconnect_rules_of(const Instance& one) {
    const schema::TaskGroup& group = one.group();
    if (!group.has_disconnect())
        return {Duration{group.max_client_disconnect()}, !group.prevent_reschedule_on_lost(),
                group.stop_after_client_disconnect() > 0};
    const schema::DisconnectStrategy& block = group.disconnect();
    return {Duration{block.lost_after()}, !block.has_replace() || block.replace(),
            block.stop_on_client_after() > 0};
}

std::optional<WallTime> away_since(const Instance& one) {
    const auto& changes = one->alloc_states();
    if (changes.empty() || changes.rbegin()->value() != "unknown") return std::nullopt;
    return WallTime{changes.rbegin()->time()};
}

bool was_lost(const Instance& one) {
    const auto& states = one->alloc_states();
    return one.is("lost") || (!states.empty() && states.rbegin()->value() == "lost");
}

bool needs_successor(const Instance& one) {
    return one.must_migrate() || was_lost(one) || one->desired_status() == "evict" ||
           one->desired_description().starts_with("alloc is being updated");
}

std::optional<WallTime> lost_from(const Fleet& fleet, const Instance& one) {
    constexpr WallTime at_once{};
    const Host* const host = fleet.host_of(one);
    if (host == nullptr) return at_once;
    // "`alloc stop` replaces an unknown allocation, also with `replace = false`."
    if (one.is("unknown") && one.must_migrate() && one->desired_transition().force_reschedule() &&
        !is_per_node(*one.job))
        return at_once;
    const std::string& status = host->node->status();
    const DisconnectRules rules = disconnect_rules_of(one);
    const bool replaces = rules.replaces || is_per_node(*one.job);
    const bool has_limit = rules.lost_after > Duration{};
    if (is_unreachable(status)) {
        if (one.is("pending") || (replaces && (status == "down" || !has_limit))) return at_once;
    }
    const auto since = away_since(one);
    if (!one.is("unknown") || !since || (!has_limit && !replaces)) return std::nullopt;
    return *since + rules.lost_after;
}

}  // namespace drover::sim::model
