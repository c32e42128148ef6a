#include "sim/model/jobs/obligations.hpp"

#include <algorithm>

#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/serving.hpp"
#include "sim/model/jobs/surges.hpp"
#include "sim/model/jobs/updates.hpp"
#include "sim/model/jobs/vacancies.hpp"
#include "sim/model/placement/conditions.hpp"
#include "sim/model/placement/placer.hpp"
#include "sim/model/placement/quotas.hpp"

namespace drover::sim::model {
namespace {

bool is_in_service(const JobRecords& records, const Instance& one) {
    const bool is_judged = one.job->type() == "service" || !one->deployment_id().empty();
    return serves(records, one) && (one.is_healthy() || !is_judged) && !one.must_migrate() &&
           !away_since(one) && one->restart_wish() == 0 && one->job_restart() == 0;
}

std::optional<Obligation> obligation_to_stop(const Fleet& fleet, const JobRecords& records,
                                             const Instance& one) {
    if (records.group_for(one) == nullptr) {
        if (records.deployment_is("pending")) return std::nullopt;
        // Release 0.4.0 also ran the parent of a sysbatch job. That run may finish.
        if (records.job && !records.job->stop() && records.job->type() == "sysbatch" &&
            one.job->job_modify_index() == records.job->job_modify_index())
            return std::nullopt;
        return Obligation{"stop " + one.text()};
    }
    const Host* const host = fleet.host_of(one);
    const std::string status = host != nullptr ? host->node->status() : "down";
    const bool is_away = is_unreachable(status);
    if (is_away && one.is("running"))
        return Obligation{"mark " + one.text() + " as unknown or lost"};
    // A system job's allocation has no replacement, so it follows its node's status.
    if (const auto due = lost_from(fleet, one); due && (status == "down" || !is_per_node(*one.job)))
        return Obligation{"mark " + one.text() + " as lost", *due};
    if (status != "ready") return std::nullopt;
    if (one.must_migrate()) return Obligation{"migrate " + one.text()};
    if (one.is("running") && away_since(one)) return Obligation{"take back or stop " + one.text()};
    if (!is_per_node(*one.job) && records.is_obsolete_canary(one))
        return Obligation{"stop the canary " + one.text()};
    return std::nullopt;
}

class GroupObligations {
public:
    GroupObligations(const Fleet& fleet, const JobRecords& records, const schema::TaskGroup& group)
        : fleet_{fleet},
          records_{records},
          job_{*records.job},
          group_{group},
          progress_{records.progress_of(group)},
          all_{records.instances_of(group)} {
        for (const Instance& one : all_) {
            if (one.is_live() && (!one.is_canary() || is_per_node(job_))) live_.push_back(one);
        }
    }

    void add_to(Obligations& obligations) const {
        const Obligations vacancies = vacancies_of(fleet_, records_, group_);
        obligations.insert(obligations.end(), vacancies.begin(), vacancies.end());
        if (records_.deployment_is("pending")) return;
        const auto present =
            std::ranges::count_if(live_, [](const Instance& one) { return !away_since(one); });
        if (!is_per_node(job_) && present > group_.count())
            obligations.push_back({"scale down group " + group_.name()});
        if (vacancies.empty()) add_unused_room(obligations);
        const bool has_budget = vacancies.empty() && is_whole();
        add_updates(obligations, has_budget);
        if (has_budget) add_migration(obligations);
        const auto is_outdated = [&](const Instance& one) {
            return !has_same_tasks(*one.job, job_, group_.name());
        };
        if (progress_ != nullptr && records_.awaits_room() &&
            std::ranges::any_of(live_, is_outdated))
            add_canary(obligations);
        if (progress_ == nullptr || !records_.deployment_is("running")) return;
        add_canary(obligations);
        add_deadline(obligations);
    }

    [[nodiscard]] bool has_healthy_canaries() const {
        return progress_ == nullptr || std::ranges::count_if(all_, [&](const Instance& one) {
                                           return one.is_live() && one.is_canary() &&
                                                  records_.is_deployed(one) &&
                                                  is_in_service(records_, one);
                                       }) >= progress_->desired_canaries();
    }

    [[nodiscard]] bool is_rolled_out() const {
        return is_whole() && (!live_.empty() || group_.count() == 0) &&
               !records_.is_halted(group_) && std::ranges::all_of(live_, [&](const Instance& one) {
                   return records_.is_current(one);
               });
    }

    // Nothing uses the group's disruption budget.
    [[nodiscard]] bool is_whole() const {
        if (!is_per_node(job_) && std::ssize(live_) != group_.count()) return false;
        const auto is_open = [&](const Instance& one) {
            return one.is_wanted() && one->task_group() == group_.name();
        };
        if (std::ranges::any_of(records_.surges, is_open)) return false;
        return std::ranges::all_of(all_, [&](const Instance& one) {
            return one.is_live()
                       ? is_in_service(records_, one)
                       : !one.is("failed") || !one.is_wanted() || !one->next_allocation().empty();
        });
    }

private:
    // "No room is kept for what will not be replaced." A deployment may still replace or revert.
    void add_unused_room(Obligations& obligations) const {
        const auto claims = fleet_.quota_claims.find({job_.namespace_(), job_.id()});
        if (claims == fleet_.quota_claims.end() || records_.deployment_is("running") ||
            records_.deployment_is("paused"))
            return;
        for (const QuotaClaim* const claim : kept_room(*claims->second)) {
            const Instance& one = claim->one;
            if (one->task_group() != group_.name() || claim->may_run || is_per_node(job_)) continue;
            // Batch work that was taken away, lost or of an earlier version runs again once it has
            // a node, unless stopped work counts as done in its place.
            if (job_.type() == "batch" && (!one.is("failed") || !records_.is_current(one))) {
                obligations.push_back({.action = "repeat " + one.text() + ", or free its quota",
                                       .fit = fits_anywhere(fleet_, {job_, group_, one->name()})});
            } else {
                obligations.push_back({"free the quota of " + one.text()});
            }
        }
    }

    void add_updates(Obligations& obligations, bool has_budget) const {
        const bool is_paced = group_.update().max_parallel() > 0 && !job_.type().ends_with("batch");
        const bool may_replace = !records_.is_halted(group_) && (has_budget || !is_paced);
        std::optional<Obligation> replacement;  // the servers choose which allocation goes first
        for (const Instance& one : live_) {
            const Host* const host = fleet_.host_of(one);
            if (records_.is_current(one) || host == nullptr || away_since(one)) continue;
            if (is_per_node(job_) && !takes_work(*host->node)) continue;
            if (may_stay(fleet_, one, job_) == Fit::yes) {
                // The replacement of an older allocation keeps its version for now.
                const bool is_replacement =
                    records_.is_halted(group_) && one->create_index() > job_.job_modify_index();
                // A region whose deployment has failed before its turn keeps its version too.
                const bool had_no_turn = records_.deployment_is("failed") &&
                                         records_.deployment->is_multiregion() &&
                                         progress_ != nullptr && progress_->placed_allocs() == 0;
                if (!is_replacement && !had_no_turn &&
                    (progress_ == nullptr || !awaits_promotion(*progress_)))
                    return obligations.push_back({"update " + one.text() + " in place"});
            } else if (may_replace && (!replacement || replacement->fit.answer == Fit::yes)) {
                const bool surges = gets_surge(fleet_, one, group_.update().max_surge());
                const Fleet rest = surges ? fleet_ : fleet_.without(one);
                const PlacementRequest request{
                    job_, group_, one->name(),
                    surges ? PlacementRequest::surge : PlacementRequest::holder};
                const Fit fit = is_per_node(job_) ? fits_on(rest, *rest.host_of(one), request)
                                                  : fits_anywhere(rest, request);
                if (!replacement)
                    replacement = Obligation{"update group " + group_.name() + " after " +
                                             all_.back().text()};
                replacement->fit.limit(fit.answer, fit.obstacle);
            }
        }
        if (!replacement) return;
        if (is_per_node(job_) && !records_.deployment_is("running"))
            replacement->grace = Duration{group_.update().stagger()};
        obligations.push_back(*replacement);
    }

    // The servers choose which allocation goes first, and an update has its turn before a move.
    [[nodiscard]] Obligation surge_of(const Instance& first) const {
        Obligation obligation{"start a replacement beside " + first.text()};
        for (const Instance& one : live_) {
            const bool is_updated = !records_.is_current(one) && !records_.is_halted(group_);
            if (!is_updated && !is_asked_to_move(fleet_, one)) continue;
            const Fit fit = fits_anywhere(
                fleet_, {is_updated ? job_ : *one.job, is_updated ? group_ : one.group(),
                         one->name(), PlacementRequest::surge});
            obligation.fit.limit(fit.answer, fit.obstacle);
        }
        return obligation;
    }

    void add_migration(Obligations& obligations) const {
        for (const Instance& one : live_) {
            if (is_asked_to_move(fleet_, one) &&
                gets_surge(fleet_, one, group_.migrate().max_surge()))
                return obligations.push_back(surge_of(one));
            const Host* const host = fleet_.host_of(one);
            if (host != nullptr && host->node->has_drain_strategy() && job_.type() == "service" &&
                !leaves_last(one) && group_.migrate().max_parallel() > 0)
                return obligations.push_back({"drain " + one.text()});
        }
    }

    void add_canary(Obligations& obligations) const {
        const auto placed = std::ranges::count_if(all_, [&](const Instance& one) {
            return one.is_wanted() && one.is_canary() && records_.is_deployed(one);
        });
        if (is_per_node(job_) || !awaits_promotion(*progress_) ||
            placed >= progress_->desired_canaries())
            return;
        Obligation obligation{"place a canary of group " + group_.name(),
                              end_of_stop_waits(records_, group_)};
        // A canary may get any name, and its volumes may depend on the name.
        for (std::int32_t index = 0; index < group_.count() + group_.update().canary(); ++index) {
            const Fit fit = fits_anywhere(fleet_, {job_, group_, instance_name(job_, group_, index),
                                                   PlacementRequest::canary});
            obligation.fit.limit(fit.answer, fit.obstacle);
            if (group_.volumes().empty() && fleet_.allowances.empty()) break;
        }
        obligations.push_back(obligation);
    }

    void add_deadline(Obligations& obligations) const {
        const std::int32_t wanted = awaits_promotion(*progress_) ? progress_->desired_canaries()
                                                                 : progress_->desired_total();
        if (progress_->require_progress_by() == 0 || progress_->healthy_allocs() >= wanted) return;
        // "A deployment that lacks room keeps running while it has healthy canaries."
        const auto is_on_trial = [&](const Instance& one) {
            return records_.is_deployed(one) && one.is_canary() && one.is_live();
        };
        const auto is_unproven = [&](const Instance& one) {
            return records_.is_deployed(one) && one.is_wanted() && !one.is_healthy() &&
                   one->next_allocation().empty();
        };
        if (records_.has_waited_for_room && std::ranges::any_of(records_.instances, is_on_trial) &&
            std::ranges::none_of(records_.instances, is_unproven))
            return;
        Obligation obligation{"end the deployment at its progress deadline",
                              WallTime{progress_->require_progress_by()}};
        // The deadline starts again with each instance that a drain or a restart finishes.
        for (const Instance& one : records_.instances) {
            const bool is_new = one->modify_index() > records_.deployment->create_index();
            if (records_.is_deployed(one) ? one.must_migrate() || one->restart_granted() != 0
                                          : is_new || !is_in_service(records_, one))
                obligation.grace += 2 * Duration{progress_->progress_deadline()};
            // "An allocation that has waited for room gets the whole time from its placement."
            if (records_.has_waited_for_room && is_unproven(one) && one.is_live())
                obligation.due =
                    std::max(obligation.due, WallTime{one->create_time()} +
                                                 Duration{progress_->progress_deadline()});
        }
        obligations.push_back(obligation);
    }

    const Fleet& fleet_;
    const JobRecords& records_;
    const schema::Job& job_;
    const schema::TaskGroup& group_;
    const schema::DeploymentState* progress_;
    Instances all_;
    Instances live_;  // without the canaries that run beside an old version
};

// One group without auto_promote makes the promotion of all groups manual.
bool promotes_itself(const JobRecords& records) {
    const auto& groups = records.deployment->task_groups();
    return std::ranges::any_of(groups, awaits_promotion) &&
           std::ranges::all_of(groups, [&](const auto& one) {
               return one.desired_canaries() == 0 ||
                      find_group(*records.job, one.group())->update().auto_promote();
           });
}

}  // namespace

Obligations obligations_of(const Fleet& fleet, const JobRecords& records) {
    Obligations obligations = surge_obligations(fleet, records);
    for (const Instance& one : records.instances) {
        if (!one.is_live()) continue;
        if (auto obligation = obligation_to_stop(fleet, records, one))
            obligations.push_back(std::move(*obligation));
    }
    if (!records.should_run()) return obligations;
    bool is_rolled_out = true, has_healthy_canaries = true;
    WallTime waits_end{};
    for (const schema::TaskGroup& group : records.job->task_groups()) {
        const GroupObligations own{fleet, records, group};
        own.add_to(obligations);
        waits_end = std::max(waits_end, end_of_stop_waits(records, group));
        is_rolled_out = is_rolled_out && own.is_rolled_out();
        has_healthy_canaries = has_healthy_canaries && own.has_healthy_canaries();
    }
    if (!records.deployment_is("running")) return obligations;
    if (has_healthy_canaries && promotes_itself(records))
        obligations.push_back({"promote the canaries"});
    if (is_rolled_out && obligations.empty())
        obligations.push_back({"complete the deployment", waits_end});
    return obligations;
}

Obligations obligations_of(const Host& host) {
    if (!host.node->has_drain_strategy() || !host.is_read) return {};
    const std::string action = "end the drain of " + host.node->name();
    if (!host.has_stopping && std::ranges::all_of(host.live, leaves_last)) return {{action}};
    const WallTime deadline{host.node->drain_strategy().force_deadline()};
    if (deadline == WallTime{}) return {};
    return {{action + " at its deadline", deadline}};
}

bool has_free_budget(const Fleet& fleet, const JobRecords& records) {
    return !records.should_run() ||
           std::ranges::all_of(records.job->task_groups(), [&](const auto& group) {
               return GroupObligations{fleet, records, group}.is_whole();
           });
}

bool leaves_last(const Instance& one) {
    return is_per_node(*one.job) ||
           std::ranges::any_of(one.group().tasks(), &schema::Task::has_csi_plugin_config);
}

}  // namespace drover::sim::model
