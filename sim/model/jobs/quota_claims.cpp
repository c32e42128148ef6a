#include "sim/model/jobs/quota_claims.hpp"

#include <algorithm>

#include "sim/model/jobs/failures.hpp"
#include "sim/model/placement/quotas.hpp"

namespace drover::sim::model {
namespace {

bool has_yet_to_end(const Fleet& fleet, const Instance& one) {
    if (one.is("complete") || one.is("failed")) return false;
    const auto& tasks = one->task_states();
    const bool is_over = !tasks.empty() && std::ranges::all_of(tasks, [](auto& task) {
        return task.state() == "dead";
    });
    if (disconnect_rules_of(one).stops_alone && !one->desired_transition().fenced() && !is_over)
        return true;
    const Host* const host = fleet.host_of(one);
    return !one.is("lost") && host != nullptr && !is_unreachable(host->node->status());
}

bool is_under_way(const schema::Deployment& deployment) {
    return deployment.status() != "failed" && deployment.status() != "successful" &&
           deployment.status() != "cancelled";
}

// A failure before the verdict of a failed deployment stays, unless that reverts the job.
bool is_failure_replaced(const JobRecords& records, const Instance& one) {
    const auto& all = records.deployments;
    const auto own = std::ranges::find(all, one->deployment_id(), &schema::Deployment::id);
    const bool is_stored = own != all.end();
    const bool has_reverted = is_stored && (*own)->status_description().contains("- rolling back");
    const bool is_blamed = !one->deployment_id().empty() && !one.is_healthy() && !has_reverted &&
                           (!is_stored || (*own)->status() == "failed");
    if (has_attempt_left(one, failed_at(one))) return !is_blamed;
    const auto has_no_result = [](const auto& later) {
        return is_under_way(*later) || later->status() == "cancelled";
    };
    return is_stored && (*own)->create_index() <= one->create_index() &&
           one.group().update().auto_revert() && (has_reverted || is_under_way(**own)) &&
           std::all_of(own + 1, all.end(), has_no_result);
}

enum class Fate : std::uint8_t { history, stays, is_replaced };

Fate fate_of(const JobRecords& records, const Instance& one) {
    const auto either = [](bool is_replaced) {
        return is_replaced ? Fate::is_replaced : Fate::stays;
    };
    const bool is_batch = one.job->type() == "batch";
    if (is_batch && is_drained_work(one) && !one.is_wanted())
        return either(!one.has_ended() || (one.is("lost") && disconnect_rules_of(one).replaces) ||
                      (one.is("failed") && has_attempt_left(one, failed_at(one))));
    if (!one.is_wanted()) return needs_successor(one) ? Fate::is_replaced : Fate::history;
    if (one.is("failed")) return either(is_failure_replaced(records, one));
    return either(!is_batch || one.is("lost"));
}

// "Room that a stop or a lower count has freed does not return with the count."
std::int32_t count_since(const JobRecords& records, const Instance& one) {
    const auto count_in = [&](const schema::Job& job) {
        const schema::TaskGroup* const group = find_group(job, one->task_group());
        return job.stop() || group == nullptr ? 0 : group->count();
    };
    std::int32_t lowest = count_in(*records.job), count = count_in(*one.job);
    if (std::stoll(one->name().substr(one->name().rfind('[') + 1)) >= count)
        lowest = std::min(lowest, count);
    std::uint64_t number = one.job->version();
    for (const auto& version : records.versions) {
        if (version->version() <= number) continue;
        // A version that has left the history may have stopped the job.
        if (version->version() != number + 1) return 0;
        if (count_in(*version) < count) lowest = std::min(lowest, count_in(*version));
        if (!one.is_wanted() && version->job_modify_index() > one->alloc_modify_index())
            lowest = std::min(lowest, count);
        count = count_in(*version);
        number = version->version();
    }
    return lowest;
}

bool returns_to_its_node(const Fleet& fleet, const JobRecords& records, const Instance& one) {
    const Host* const host = fleet.host_of(one);
    const auto is_later = [&](const schema::NodeEvent& event) {
        return event.create_index() > one->alloc_modify_index();
    };
    return one.job->type() == "system" && one->desired_status() == "evict" &&
           records.is_current(one) && host != nullptr && takes_work(*host->node) &&
           std::ranges::none_of(host->node->events(), is_later);
}

bool is_on_trial(const JobRecords& records, const Instance& canary) {
    const schema::DeploymentState* const progress = records.progress_of(canary.group());
    return records.is_deployed(canary) && is_under_way(*records.deployment) &&
           progress != nullptr && awaits_promotion(*progress);
}

}  // namespace

QuotaClaims quota_claims_of(const Fleet& fleet, const JobRecords& records) {
    QuotaClaims claims;
    for (const Instances* const list : {&records.instances, &records.surges}) {
        for (const Instance& one : *list) {
            QuotaClaim& claim = claims.emplace_back(live_claim(fleet, one));
            if (one.is_live()) continue;
            claim.is_live = false;
            claim.may_run = has_yet_to_end(fleet, one);
            if (one.is_surge() || records.group_for(one) == nullptr ||
                !one->next_allocation().empty())
                continue;
            if (is_per_node(*one.job)) {
                claim.due_below = returns_to_its_node(fleet, records, one) ? 1 : 0;
                continue;
            }
            const Fate fate = fate_of(records, one);
            claim.holds_name = fate == Fate::stays;
            claim.awaits_reschedule =
                one.is_wanted() &&
                (records.job->type() != "batch" || one.job->version() == records.job->version());
            if (fate == Fate::is_replaced)
                claim.due_below = one.is_canary() ? (is_on_trial(records, one) ? 1 : 0)
                                                  : count_since(records, one);
        }
    }
    return claims;
}

}  // namespace drover::sim::model
