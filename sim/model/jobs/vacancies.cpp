#include "sim/model/jobs/vacancies.hpp"

#include <algorithm>
#include <map>

#include "engine/base/sometimes.hpp"
#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/updates.hpp"
#include "sim/model/placement/placer.hpp"

namespace drover::sim::model {
namespace {

class Vacancies {
public:
    Vacancies(const Fleet& fleet, const JobRecords& records, const schema::TaskGroup& group)
        : fleet_{fleet},
          records_{records},
          job_{*records.job},
          group_{group},
          all_{records.instances_of(group)} {}

    [[nodiscard]] Obligations by_count() const {
        std::map<std::string, const Instance*> newest, holders;
        for (const Instance& one : all_) {
            if (one.is_canary()) continue;
            newest[one->name()] = &one;
            if (!holds_name(one)) continue;
            const Instance*& holder = holders[one->name()];
            if (holder == nullptr || holder->is("failed") || holder->is("unknown")) holder = &one;
        }
        Obligations obligations;
        auto free = group_.count() - std::ssize(holders);
        // Stopped work may count as done, but then the servers stop the failure that is surplus.
        const auto stopped = std::ranges::count_if(holders, [](const auto& entry) {
            return entry.second->is("complete") && !entry.second->is_wanted();
        });
        for (const auto& [name, holder] : holders) {
            if (const auto due = replacement_due(*holder); due && free + stopped >= 0)
                obligations.push_back(
                    {"replace " + holder->text(), *due, fit_of(name, holder, nullptr)});
        }
        std::map<std::int64_t, const Instance*> above = lost_above_count(newest);
        for (std::int32_t index = 0; free > 0; ++index) {
            const std::string name = instance_name(job_, group_, index);
            if (holders.contains(name)) continue;
            --free;
            const Instance* const previous = newest[name];
            // A halted rollout replaces what the group has lost, but adds nothing.
            if (records_.is_halted(group_) && (previous == nullptr || !was_taken_away(*previous))) {
                if (const auto lost = above.extract(above.empty() ? 0 : above.begin()->first)) {
                    const Instance& one = *lost.mapped();
                    obligations.push_back(
                        {"place " + one->name(), {}, fit_of(one->name(), &one, nullptr)});
                }
                continue;
            }
            obligations.push_back({"place " + name, {}, fit_of(name, previous, nullptr)});
            if (previous == nullptr) break;  // one new allocation stands for all
        }
        for (Obligation& obligation : obligations)
            obligation.due = std::max(obligation.due, end_of_stop_waits(records_, group_));
        return obligations;
    }

    [[nodiscard]] Obligations by_node() const {
        std::map<std::string, const Instance*> newest;
        for (const Instance& one : all_) newest[one->node_id()] = &one;
        Obligations obligations;
        const PlacementRequest request{job_, group_, instance_name(job_, group_, 0)};
        for (const Host& host : fleet_.hosts) {
            const std::string& id = host.id();
            if (count_on(host, request, false) > 0 ||
                (newest[id] != nullptr && is_last_on_node(*newest[id])))
                continue;
            Fit fit = fit_of(request.name, newest[id], &host);
            // A node that could never run the group is no part of the job.
            const bool lacks_capacity = fit.obstacle == "cpu" || fit.obstacle == "memory" ||
                                        fit.obstacle == "disk" || fit.obstacle == "quota";
            if (fit.answer != Fit::yes && !(lacks_capacity && !asks_for_units())) continue;
            obligations.push_back(
                {"place " + request.name + " on " + host.node->name(), {}, std::move(fit)});
        }
        return obligations;
    }

private:
    // After a failed deployment, these are replaced under their own names. The key is the index.
    [[nodiscard]] std::map<std::int64_t, const Instance*> lost_above_count(
        const std::map<std::string, const Instance*>& newest) const {
        std::map<std::int64_t, const Instance*> lost;
        if (!records_.deployment_is("failed")) return lost;
        for (const auto& [name, one] : newest) {
            const std::int64_t index = std::stoll(name.substr(name.rfind('[') + 1));
            if (index >= group_.count() && !one->is_wanted() && was_taken_away(*one))
                lost.emplace(index, one);
        }
        return lost;
    }

    [[nodiscard]] bool asks_for_units() const {
        return std::ranges::any_of(group_.tasks(), [](const schema::Task& task) {
            return task.resources().cores() > 0 || !task.resources().devices().empty();
        });
    }

    [[nodiscard]] bool is_same_work(const Instance& one) const {
        return has_same_tasks(*one.job, job_, group_.name());
    }

    // No evaluation has seen the current version together with this allocation's end.
    [[nodiscard]] bool has_outlived_its_version(const Instance& one) const {
        return one->modify_index() > job_.job_modify_index();
    }

    [[nodiscard]] bool holds_name(const Instance& one) const {
        if (one.is_live()) return true;
        if (job_.type() != "batch") return one.is("failed") && one.is_wanted();
        if ((!one.is_wanted() || one.is("failed")) && !one->next_allocation().empty()) return false;
        if (one.is("complete") && one->desired_status() != "evict" && is_same_work(one))
            return true;
        if (!records_.is_current(one) && !has_outlived_its_version(one)) return false;
        if (is_drained_work(one)) return !one.is("lost") || !disconnect_rules_of(one).replaces;
        return one.is("failed") && one.is_wanted();
    }

    [[nodiscard]] std::optional<WallTime> replacement_due(const Instance& one) const {
        if (records_.deployment_is("failed") && records_.is_deployed(one) && !one.is_healthy())
            return std::nullopt;
        std::optional<WallTime> since;
        if (one.is("failed")) since = failed_at(one);
        // A node that is `initializing` has returned, and is about to report.
        const Host* const host = fleet_.host_of(one);
        const bool is_unreachable = host != nullptr && host->node->status() == "disconnected";
        if (is_unreachable && one.is("unknown") && one.is_wanted() &&
            disconnect_rules_of(one).replaces)
            since = away_since(one);
        if (!since) return std::nullopt;
        if (one.is("failed") && one->desired_transition().force_reschedule()) return WallTime{};
        // The attempts may be counted by the node's clock or by the leader's.
        if (!has_attempt_left(one, std::min(*since, WallTime{one->modify_time()}))) {
            if (has_attempt_left(one, *since)) SOMETIMES("model.attempts_differ_by_clock");
            return std::nullopt;
        }
        return *since + reschedule_delay(one);
    }

    static bool was_taken_away(const Instance& one) {
        return one->next_allocation().empty() &&
               (needs_successor(one) || (one.is_wanted() && one.is("complete")));
    }

    // A failed allocation of a system job waits for the job's next evaluation.
    [[nodiscard]] bool is_last_on_node(const Instance& one) const {
        if (job_.type() == "sysbatch") return is_same_work(one) || has_outlived_its_version(one);
        return one.is("failed") && (records_.is_current(one) || has_outlived_its_version(one));
    }

    // During a rollout, the allocation may get an earlier version, so all of them must fit.
    [[nodiscard]] Fit fit_of(const std::string& name, const Instance* previous,
                             const Host* host) const {
        std::vector<Shared<schema::Job>> versions{records_.job};
        if (records_.deployment && !records_.deployment_is("successful")) {
            if (previous != nullptr) versions.push_back(previous->job);
            for (const auto& one : records_.versions) {
                if (host != nullptr || (previous != nullptr && one->stable()))
                    versions.push_back(one);
            }
        }
        std::optional<Fit> all;
        for (const auto& version : versions) {
            const schema::TaskGroup* const group = find_group(*version, group_.name());
            if (group == nullptr) continue;
            const PlacementRequest request{*version, *group, name};
            const Fit fit =
                host != nullptr ? fits_on(fleet_, *host, request) : fits_anywhere(fleet_, request);
            if (!all) all = fit;
            if (fit.answer != all->answer || (host != nullptr && fit.obstacle != all->obstacle))
                return {Fit::unknown, "the version"};
        }
        return *all;
    }

    const Fleet& fleet_;
    const JobRecords& records_;
    const schema::Job& job_;
    const schema::TaskGroup& group_;
    Instances all_;
};

}  // namespace

Obligations vacancies_of(const Fleet& fleet, const JobRecords& records,
                         const schema::TaskGroup& group) {
    const schema::Job& job = *records.job;
    if (group.count() == 0) return {};
    if (!is_per_node(job)) return Vacancies{fleet, records, group}.by_count();
    // A launch that has ended does not run on the nodes that come later.
    if (!job.parent_id().empty() && job.status() == "dead" && !records.instances.empty()) return {};
    return Vacancies{fleet, records, group}.by_node();
}

WallTime end_of_stop_waits(const JobRecords& records, const schema::TaskGroup& group) {
    WallTime end{};
    for (const auto& evaluation : records.waiting) {
        for (const Instance& one : records.instances) {
            if (one->followup_eval_id() == evaluation->id() && one->task_group() == group.name() &&
                !one.is_wanted() && disconnect_rules_of(one).stops_alone)
                end = std::max(end, WallTime{evaluation->wait_until()});
        }
    }
    return end;
}

std::string instance_name(const schema::Job& job, const schema::TaskGroup& group,
                          std::int32_t index) {
    return job.id() + "." + group.name() + "[" + std::to_string(index) + "]";
}

}  // namespace drover::sim::model
