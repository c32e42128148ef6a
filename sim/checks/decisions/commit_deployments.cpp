// Judges failures, reverts, promotions and counters of deployments. See commit.hpp.
#include <algorithm>
#include <set>

#include "engine/base/saturating.hpp"
#include "engine/base/strings.hpp"
#include "engine/state/features.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/serving.hpp"
#include "sim/model/jobs/updates.hpp"

namespace drover::sim {
namespace {

bool describes_status(const schema::Deployment& deployment) {
    const std::string& status = deployment.status();
    const std::string text = ascii_lower(deployment.status_description());
    if (status == "successful") return text.contains("successfully") || text.contains("unblocked");
    return text.contains(status == "blocked" ? "waiting for" : status);
}

class DeploymentChange {
public:
    DeploymentChange(const Commit& commit, const schema::Deployment& was,
                     const schema::Deployment& now)
        : commit_{commit}, was_{was}, now_{now}, key_{now.namespace_(), now.job_id()} {}

    void check() const {
        for (const schema::DeploymentState& group : now_.task_groups()) {
            const auto old = std::ranges::find(was_.task_groups(), group.group(),
                                               &schema::DeploymentState::group);
            const schema::DeploymentState& earlier =
                old != was_.task_groups().end() ? *old
                                                : schema::DeploymentState::default_instance();
            check_progress(earlier, group);
            if (model::awaits_promotion(earlier) && group.promoted()) check_promotion(group);
        }
        const std::string& from = was_.status();
        if (now_.status() == "running" && !now_.is_multiregion()) check_description();
        if (from == now_.status()) return;
        require(now_.is_multiregion() || (now_.rollout_id().empty() && now_.status() != "pending"),
                "is part of a rollout over regions, but is not marked so");
        require(!now_.status_description().empty() &&
                    now_.status_description() != was_.status_description(),
                "does not describe its status");
        require(describes_status(now_),
                "is " + now_.status() + ", but says: " + now_.status_description());
        require(from.empty() || now_.modify_time() == commit_.entry.wall_ns(),
                "keeps its modify time");
        require(from != "failed" && from != "successful" && from != "cancelled",
                "was " + from + ", and becomes " + now_.status());
        if (from == "paused" && now_.status() == "running")
            require(!commit_.is_automatic(), "resumes by itself");
        if (const auto version = commit_.after.job_version(key_, now_.job_version());
            version && now_.status() == "successful")
            require(version->stable(), "succeeds, but its version is not stable");
        if (now_.status() != "failed" || now_.is_multiregion()) return;
        const auto has_cause = [&](const state::StateView& view) { return may_fail(view); };
        if (commit_.is_automatic())
            require(std::ranges::any_of(commit_.bases, has_cause), "fails without a cause");
        check_lack_of_room();
        check_revert();
    }

private:
    void require(bool holds, std::string_view violation) const {
        commit_.require("deployment", holds, "the deployment of job " + key_.id, violation);
    }

    [[nodiscard]] model::Instances members(const state::StateView& view,
                                           const std::string& group) const {
        model::Instances found;
        for (const state::AllocationPtr& row : view.allocations_of(key_)) {
            if (row->body.deployment_id() == now_.id() && row->body.task_group() == group)
                found.push_back(commit_.world.part<ModelReader>().instance(row));
        }
        return found;
    }

    void check_description() const {
        const std::string& text = now_.status_description();
        require(text.starts_with("Deployment is running"), "does not say that it is running");
        if (!was_.status().empty()) return;
        const auto is_manual = [](const auto& group) {
            return model::awaits_promotion(group) && !group.auto_promote();
        };
        const auto& groups = now_.task_groups();
        require(
            text.ends_with("promotion") == std::ranges::any_of(groups, model::awaits_promotion) &&
                text.ends_with("manual promotion") == std::ranges::any_of(groups, is_manual),
            "does not say which promotion it awaits");
    }

    void check_progress(const schema::DeploymentState& earlier,
                        const schema::DeploymentState& group) const {
        std::int32_t placed = earlier.placed_allocs(), healthy = earlier.healthy_allocs();
        std::int32_t unhealthy = 0;
        std::int64_t latest = commit_.entry.wall_ns();
        for (const model::Instance& one : members(commit_.after, group.group())) {
            latest = std::max({latest, one->modify_time(), one->deployment_status().timestamp()});
            if (one->deployment_status().has_healthy() && !one.is_healthy()) ++unhealthy;
            require(!one.is_canary() || std::ranges::count(group.placed_canaries(), one->id()) == 1,
                    "does not list its canary once");
            const state::AllocationPtr old = commit_.before.allocation(state::to_uuid(one->id()));
            if (!old || old->body.deployment_id() != now_.id()) {
                ++placed;
            } else if (old->body.deployment_status().healthy() && !one.is_healthy()) {
                --healthy;
            } else if (!old->body.deployment_status().has_healthy() && one.is_healthy()) {
                ++healthy;
                require(
                    one->deployment_status().timestamp() != 0 &&
                        one->deployment_status().modify_index() == commit_.after.applied_index(),
                    "counts a health verdict without a time or an index");
                require(group.progress_deadline() == 0 ||
                            group.require_progress_by() - group.progress_deadline() >=
                                one->deployment_status().timestamp(),
                        "keeps its deadline despite progress");
            }
        }
        require(group.placed_allocs() == placed && group.healthy_allocs() == healthy &&
                    group.unhealthy_allocs() >= unhealthy,
                "miscounts its allocations");
        require(placed == 0 || group.progress_deadline() == 0 || group.require_progress_by() != 0,
                "has no progress deadline");
        if (group.require_progress_by() == earlier.require_progress_by()) return;
        latest = std::max(latest, commit_.entry.apply_plan().plan().deployment().create_time());
        require(group.require_progress_by() <= saturating_add(latest, group.progress_deadline()) ||
                    placed == 0,
                "gets more time than progress_deadline");
        if (earlier.require_progress_by() != 0)
            require(!commit_.entry.has_apply_plan(), "gets a new deadline without progress");
    }

    void check_promotion(const schema::DeploymentState& group) const {
        const auto is_ready = [](const model::Instance& one) {
            return one.is_live() && one.is_canary() && one.is_healthy();
        };
        require(std::ranges::count_if(members(commit_.before, group.group()), is_ready) >=
                    group.desired_canaries(),
                "is promoted before its canaries are healthy");
        require(std::ranges::none_of(members(commit_.after, group.group()), is_ready),
                "keeps canaries after the promotion");
        require(group.auto_promote() || !commit_.is_automatic(),
                "promotes itself without auto_promote");
        require(std::ranges::any_of(commit_.after.waiting_evaluations_of(key_),
                                    [](const auto& one) { return one->status() == "pending"; }),
                "is promoted, but its job gets no evaluation");
    }

    // "It also fails at once if an unhealthy allocation has no reschedule attempt left."
    [[nodiscard]] bool has_final_failure(const state::StateView& view) const {
        return std::ranges::any_of(now_.task_groups(), [&](const schema::DeploymentState& group) {
            return std::ranges::any_of(members(view, group.group()), [&](const auto& one) {
                return one->deployment_status().has_healthy() && !one.is_healthy() &&
                       (group.progress_deadline() == 0 ||
                        !model::has_attempt_left(one, commit_.time()));
            });
        });
    }

    [[nodiscard]] bool may_fail(const state::StateView& view) const {
        const state::DeploymentPtr seen = view.deployment(state::to_uuid(now_.id()));
        if (!seen) return false;
        if (has_final_failure(view)) return true;
        const model::JobRecords records = commit_.world.part<ModelReader>().records(view, key_);
        bool is_late = false, lacks_health = false;
        for (const schema::DeploymentState& group : seen->task_groups()) {
            std::set<std::string> healthy;
            for (const model::Instance& one : members(view, group.group())) {
                // "With `auto_promote`, the canaries must also serve."
                const bool counts =
                    !model::awaits_promotion(group) ||
                    (one.is_canary() && (!group.auto_promote() || model::serves(records, one)));
                if (one.is_live() && one.is_healthy() && counts)
                    healthy.insert(one->name() +
                                   (model::is_per_node(*one.job) ? one->node_id() : ""));
                const bool is_unhealthy =
                    one->deployment_status().has_healthy() && !one.is_healthy();
                // "It succeeds only if all that it has placed is healthy."
                lacks_health = lacks_health ||
                               (is_unhealthy && one.is_live() && !model::awaits_promotion(group));
            }
            is_late = is_late || commit_.has_reached(group.require_progress_by());
            lacks_health = lacks_health || std::ssize(healthy) < (model::awaits_promotion(group)
                                                                      ? group.desired_canaries()
                                                                      : group.desired_total());
        }
        return is_late && lacks_health && seen->status() != "paused";
    }

    // All that the deployment has placed is healthy, and the rest waits for capacity or a quota.
    [[nodiscard]] bool only_lacks_room(const state::StateView& view) const {
        const model::JobRecords records = commit_.world.part<ModelReader>().records(view, key_);
        const auto is_unproven = [&](const model::Instance& one) {
            return records.is_deployed(one) && one.is_wanted() && !one.is_healthy() &&
                   one->next_allocation().empty();
        };
        const auto is_blocked = [](const auto& one) { return one->status() == "blocked"; };
        const auto is_queued = [](const auto& group) { return group.queued() > 0; };
        return records.deployment && records.deployment->id() == now_.id() &&
               records.job->type() == "service" &&
               std::ranges::none_of(records.instances, is_unproven) &&
               std::ranges::none_of(records.surges, is_unproven) &&
               std::ranges::any_of(records.waiting, is_blocked) &&
               std::ranges::any_of(view.job_summary(key_)->summary(), is_queued);
    }

    // "Work that waits for room starts when there is some, also after its progress deadline."
    void check_lack_of_room() const {
        const auto lacks_room = [&](const state::StateView& view) { return only_lacks_room(view); };
        const state::JobPtr job = commit_.after.job(key_);
        if (model::names_lack_of_room(now_)) {
            require(commit_.is_automatic() && std::ranges::any_of(commit_.bases, lacks_room),
                    "is to go on, although it has not only lacked room");
        } else if (commit_.is_automatic() && job && job->version() == now_.job_version()) {
            const auto must_go_on = [&](const state::StateView& view) {
                return only_lacks_room(view) && !has_final_failure(view);
            };
            require(!std::ranges::all_of(commit_.bases, must_go_on),
                    "gives up the work that waits for capacity or a quota");
        }
    }

    // "A version that only changes counts is not reverted for lack of room."
    [[nodiscard]] bool is_spared(const schema::Job& failed, schema::Job stable) const {
        for (schema::TaskGroup& group : *stable.mutable_task_groups()) {
            if (const schema::TaskGroup* const later = model::find_group(failed, group.name()))
                group.set_count(later->count());
        }
        return model::names_lack_of_room(now_) &&
               model::specification_of(stable) == model::specification_of(failed);
    }

    [[nodiscard]] state::JobPtr last_stable(const state::StateView& view) const {
        state::JobPtr last;
        for (const state::JobPtr& version : view.job_versions(key_)) {
            const std::string& pool = version->node_pool();
            if (version->stable() &&
                (pool == "default" || pool == "all" || view.find<state::NodePools>(pool)))
                last = version;
        }
        return last;
    }

    [[nodiscard]] bool has_raced_at_old_level() const {
        const auto was_current = [&](const state::StateView& view) {
            const state::JobPtr job = view.job(key_);
            return view.feature_level() < state::regions_level && job &&
                   job->version() == now_.job_version();
        };
        return std::ranges::any_of(commit_.bases, was_current) &&
               commit_.world.excuses("revert-race", commit_.proposed_at);
    }

    void check_revert() const {
        const state::JobPtr failed = commit_.before.job(key_), next = commit_.after.job(key_);
        if (!failed || !next) return;
        const auto reverts = [](const schema::DeploymentState& one) { return one.auto_revert(); };
        const bool is_current = failed->version() == now_.job_version(),
                   has_reverted = next->version() != failed->version();
        if (has_reverted) {
            require(std::ranges::any_of(now_.task_groups(), reverts),
                    "reverts without auto_revert");
            require(is_current || has_raced_at_old_level(),
                    "reverts a newer version, which has not failed");
        } else if (!is_current || !std::ranges::all_of(now_.task_groups(), reverts)) {
            return;
        }
        require(std::ranges::any_of(commit_.bases,
                                    [&](const state::StateView& view) {
                                        const state::JobPtr stable = last_stable(view);
                                        if (stable && is_spared(*failed, *stable)) return true;
                                        return stable ? model::specification_of(*stable) ==
                                                            model::specification_of(*next)
                                                      : !has_reverted;
                                    }),
                "does not revert to the last stable version");
    }

    const Commit& commit_;
    const schema::Deployment& was_;
    const schema::Deployment& now_;
    state::JobKey key_;
};

// An operator's verdict needs allocations of the deployment, and is then stored in each of them.
void check_manual_health(const Commit& commit, const schema::DeploymentChange& change) {
    bool is_missing = false;
    for (const bool is_healthy : {true, false}) {
        for (const std::string& id :
             is_healthy ? change.healthy_allocation_ids() : change.unhealthy_allocation_ids()) {
            const state::AllocationPtr row = commit.after.allocation(state::to_uuid(id));
            is_missing = is_missing || !row;
            if (!row || !commit.refusal.empty()) continue;
            const auto status = row->body.deployment_status();
            commit.require("deployment", status.has_healthy() && status.healthy() == is_healthy,
                           row->body.name(), "lacks the verdict of an operator");
        }
    }
    commit.require("deployment",
                   is_missing || !commit.refusal.starts_with("allocation ") ||
                       !commit.refusal.ends_with("not found"),
                   "a verdict", "is refused for an allocation that exists");
}

// A promotion gives each group its progress deadline anew.
void check_promoted_deadlines(const Commit& commit, const schema::Deployment& was,
                              const schema::Deployment& now) {
    for (const schema::DeploymentState& earlier : was.task_groups()) {
        const auto group =
            std::ranges::find(now.task_groups(), earlier.group(), &schema::DeploymentState::group);
        if (earlier.promoted() || group == now.task_groups().end() || !group->promoted()) continue;
        const bool has_deadline =
            earlier.progress_deadline() > 0 && earlier.require_progress_by() != 0;
        commit.require("deployment",
                       group->require_progress_by() ==
                           (has_deadline ? commit.entry.wall_ns() + earlier.progress_deadline()
                                         : earlier.require_progress_by()),
                       "the deployment of job " + now.job_id(),
                       "has a wrong progress deadline after its promotion");
    }
}

}  // namespace

void check_deployment_changes(const Commit& commit) {
    if (commit.entry.has_change_deployment())
        check_manual_health(commit, commit.entry.change_deployment());
    commit.for_each_change<state::Deployments>([&](const auto& was, const auto& now) {
        if (was && now && commit.entry.has_change_deployment())
            check_promoted_deadlines(commit, *was, *now);
        if (now)
            DeploymentChange{commit, was ? *was : schema::Deployment::default_instance(), *now}
                .check();
    });
}

}  // namespace drover::sim
