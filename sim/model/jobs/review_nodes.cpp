// Replays a plan's placements one by one on the model's fleet. See plan_review.hpp.
#include <algorithm>
#include <cmath>

#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/plan_review.hpp"
#include "sim/model/jobs/vacancies.hpp"
#include "sim/model/placement/conditions.hpp"
#include "sim/model/placement/placer.hpp"
#include "sim/model/placement/quotas.hpp"
#include "sim/model/placement/resources.hpp"
#include "sim/model/placement/scores.hpp"

namespace drover::sim::model {
namespace {

constexpr std::int32_t preemption_distance = 10;

bool may_preempt(const PlanCase& plan) {
    const auto& enabled = plan.settings.preemption_config();
    const std::string& type = plan.records.job->type();
    if (plan.fleet.feature_level < 2) return false;
    if (type == "service") return enabled.service_scheduler_enabled();
    if (type == "batch") return enabled.batch_scheduler_enabled();
    return type == "system" ? enabled.system_scheduler_enabled()
                            : enabled.sys_batch_scheduler_enabled();
}

bool has_preferences(const PlacementRequest& request) {
    return !request.job.affinities().empty() || !request.job.spreads().empty() ||
           !request.group.affinities().empty() || !request.group.spreads().empty();
}

// Preemption frees resources. It does not free a volume.
Host without_priorities_up_to(std::int32_t priority, Host host, const schema::Job& job) {
    std::erase_if(host.live, [&](const Instance& one) {
        return one.job->priority() <= priority && !is_same_job(*one.job, job) &&
               one.group().volumes().empty();
    });
    return host;
}

class Replay {
public:
    explicit Replay(const PlanCase& plan) : plan_{plan}, fleet_{plan.fleet} {
        for (const Instance& one : plan.updated) {
            if (one.is("unknown") && one.is_live()) charge(fleet_, one);
        }
        for (const auto& node : plan.output.plan().stops()) {
            for (const schema::Allocation& one : node.allocations()) {
                if (one.client_status() == "lost") note_stop(fleet_, one.id(), true);
            }
        }
        // An update stops an allocation only once its replacement has a place.
        for (const Instance& one : plan.stopped) {
            if (!plan.replaces(one) || one.must_migrate() ||
                lost_from(fleet_, one).value_or(plan.now + Duration{1}) <= plan.now)
                fleet_.remove(one->node_id(), one->id());
            has_absent_rival_ = has_absent_rival_ || away_since(one) ||
                                disconnect_rules_of(one).lost_after > Duration{};
        }
    }

    void place(const Instance& one) {
        const Instance* const previous = plan_.records.find(one->previous_allocation());
        if (previous != nullptr && plan_.stops(*previous))
            fleet_.remove((*previous)->node_id(), (*previous)->id());
        const Host* const host = fleet_.hosts.edit(one->node_id());
        if (host == nullptr) return note(Finding::constraints, one, "is on an unknown node");
        if (plan_.judges(one)) judge_choice(one, previous, *host);
        // A victim keeps its claims until it has stopped.
        for (const Instance& other : host->live) {
            if (!other.group().volumes().empty() &&
                std::ranges::count(one->preempted_allocations(), other->id()) > 0)
                has_absent_rival_ = true;
        }
        for (const std::string& victim : one->preempted_allocations())
            fleet_.remove(one->node_id(), victim);
        if (plan_.judges(one)) judge_fit(one, *host);
        fleet_.add(one);
    }

    [[nodiscard]] const Findings& findings() const { return findings_; }

private:
    void judge_choice(const Instance& one, const Instance* previous, const Host& host) {
        if (!one->preempted_allocations().empty()) {
            note(Finding::preemption, one, needless_eviction(one, host));
        } else if (is_per_node(*one.job) && !has_absent_rival_) {
            note(Finding::explanation, one, wrong_packing_score(one, host));
        } else if (!has_absent_rival_) {
            note(Finding::preference, one, better_node(one, previous, host));
            note(Finding::explanation, one, miscounted_refusals(one));
        }
    }

    // A system job has no choice of nodes, but shows how well it packs each.
    [[nodiscard]] std::string wrong_packing_score(const Instance& one, const Host& host) const {
        const PlacementRequest request = request_of(one);
        const ScoreRules rules{plan_.settings.scheduler_algorithm() != "spread", {}};
        const auto own = Scorer{fleet_, request, rules}.score_of(host);
        const auto& shown = one->metrics().score_meta_data();
        return own && !host.has_stopping && !shown.empty() &&
                       std::abs(shown[0].norm_score() - *own) > score_tolerance
                   ? "scores " + std::to_string(*own) + ", but shows " +
                         std::to_string(shown[0].norm_score())
                   : "";
    }

    // A placement that has looked at every node says how many of them could not take it.
    [[nodiscard]] std::string miscounted_refusals(const Instance& one) const {
        const PlacementRequest request = request_of(one);
        const schema::AllocMetric& metrics = one->metrics();
        std::int64_t nodes = 0, least = 0, most = 0;
        for (const Host& host : fleet_.hosts) {
            if (!takes_work(*host.node) || !is_in_reach(request.job, *host.node)) continue;
            const Fit::Answer answer = fits_on(fleet_, host, request).answer;
            ++nodes;
            least += answer == Fit::no ? 1 : 0;
            most += answer != Fit::yes || host.has_stopping ? 1 : 0;
        }
        const std::int64_t shown = metrics.nodes_filtered() + metrics.nodes_exhausted();
        return nodes == metrics.nodes_evaluated() && (shown < least || shown > most)
                   ? "counts " + std::to_string(shown) + " nodes as unfit, and not " +
                         std::to_string(least)
                   : "";
    }

    void judge_fit(const Instance& one, const Host& host) {
        const Fit fit = fits_on(fleet_, host, request_of(one));
        note(Finding::constraints, one,
             fit.answer == Fit::no ? "does not fit: " + fit.obstacle : "");
        const std::string wrong =
            wrong_grant(host, one, plan_.settings.memory_oversubscription_enabled());
        const bool may_avoid_stopping = wrong == "numa" && host.has_stopping;
        note(Finding::grant, one,
             wrong.empty() || may_avoid_stopping ? "" : "gets the wrong " + wrong);
    }

    // A job with preferences must get its best node, whatever part its plan has.
    [[nodiscard]] bool is_candidate(const Host& host, const PlacementRequest& request) const {
        return !plan_.is_in_part || has_preferences(request) || plan_.is_in_part(host);
    }

    void note(Finding::Promise promise, const Instance& one, const std::string& violation) {
        findings_.push_back({promise, violation.empty() ? "" : one.text() + " " + violation});
    }

    [[nodiscard]] std::string needless_eviction(const Instance& one, const Host& host) const {
        const PlacementRequest request = request_of(one);
        if (!may_preempt(plan_)) return "preempts, although preemption is off for its job type";
        if ((is_per_node(request.job) ? fits_on(fleet_, host, request)
                                      : fits_anywhere(fleet_, request))
                .answer == Fit::yes)
            return "preempts, although it fits without that";
        const auto is_victim = [&](const Instance& other) {
            return std::ranges::count(one->preempted_allocations(), other->id()) > 0;
        };
        for (const Instance& victim : host.live) {
            if (!is_victim(victim)) continue;
            Host spared = host;
            std::erase_if(spared.live, [&](const Instance& other) {
                return is_victim(other) && other->id() != victim->id();
            });
            if (fits_on(fleet_, spared, request).answer == Fit::yes)
                return "preempts " + victim->name() + ", whose resources it does not need";
            if (fits_on(fleet_,
                        without_priorities_up_to(victim.job->priority() - 1, host, request.job),
                        request)
                    .answer == Fit::yes)
                return "preempts " + victim->name() + ", although jobs of lower priority would do";
        }
        return {};
    }

    [[nodiscard]] std::string better_node(const Instance& one, const Instance* previous,
                                          const Host& chosen) const {
        const PlacementRequest request = request_of(one);
        ScoreRules rules{plan_.settings.scheduler_algorithm() != "spread",
                         {},
                         one.is_canary(),
                         one->surge_for()};
        const Instance* const moved =
            one.is_surge() ? plan_.records.find(one->surge_for()) : previous;
        const Host* const target = moved != nullptr
                                       ? fleet_.hosts.find((*moved)->desired_transition().move_to())
                                       : nullptr;
        if (target == &chosen) return {};
        if (target != nullptr && is_candidate(*target, request) &&
            fits_on(fleet_, *target, request).answer == Fit::yes)
            return "misses the target of its move, " + target->node->name();
        if (previous != nullptr) {
            if (const Host* const home = sticky_host(request, *previous)) {
                if (home == &chosen) return {};
                if (fits_on(fleet_, *home, request).answer == Fit::yes)
                    return "leaves its sticky disk on " + home->node->name();
            }
            const bool is_unhealthy_surge = previous->is_surge() &&
                                            (*previous)->deployment_status().has_healthy() &&
                                            !previous->is_healthy();
            if (previous->is("failed") || is_unhealthy_surge)
                rules.failed_nodes.insert((*previous)->node_id());
            for (const auto& attempt : (*previous)->reschedule_tracker().events())
                rules.failed_nodes.insert(attempt.prev_node_id());
        }
        // Allocations that are still stopping count against a node as long as another one has room.
        const Scorer scorer{fleet_, request, rules};
        const auto own = chosen.has_stopping ? std::nullopt : scorer.score_of(chosen);
        for (const schema::NodeScoreMeta& shown : one->metrics().score_meta_data()) {
            if (own && shown.node_id() == one->node_id() &&
                std::abs(shown.norm_score() - *own) > score_tolerance)
                return "scores " + std::to_string(*own) + ", but shows " +
                       std::to_string(shown.norm_score());
        }
        for (const Host& host : fleet_.hosts) {
            if (!own || &host == &chosen || !host.is_read || host.has_stopping ||
                !is_candidate(host, request))
                continue;
            const double score = scorer.score_of(host).value_or(*own);
            if (score > *own + score_tolerance && fits_on(fleet_, host, request).answer == Fit::yes)
                return "scores " + std::to_string(*own) + ", but would score " +
                       std::to_string(score) + " on " + host.node->name();
        }
        return {};
    }

    [[nodiscard]] const Host* sticky_host(const PlacementRequest& request,
                                          const Instance& previous) const {
        const bool keeps_disk =
            request.group.ephemeral_disk().sticky() || request.group.ephemeral_disk().migrate();
        const bool has_same_reach =
            previous.job->node_pool() == request.job.node_pool() &&
            std::ranges::equal(previous.job->datacenters(), request.job.datacenters());
        return keeps_disk && has_same_reach ? fleet_.host_of(previous) : nullptr;
    }

    const PlanCase& plan_;
    Findings findings_;
    Fleet fleet_;
    bool has_absent_rival_{};  // the plan stops an allocation that may or may not count as present
};

// The plan of a system job does not tell in which order a node has got its groups, so any order
// will do.
Findings replayed(const PlanCase& plan) {
    constexpr int orders_max = 24;
    const auto by_name = [](const Instance& one) { return one->name(); };
    std::map<std::string, Instances> sequences;
    for (const Instance& one : plan.placed)
        sequences[is_per_node(*one.job) ? one->node_id() : ""].push_back(one);
    const Replay start{plan};
    Findings all;
    for (auto& [node, sequence] : sequences) {
        if (std::ranges::none_of(sequence, [&](const Instance& one) { return plan.judges(one); }))
            continue;
        if (!node.empty()) std::ranges::sort(sequence, {}, by_name);
        Findings findings;
        for (int order = 0; order < orders_max; ++order) {
            Replay replay = start;
            for (const Instance& one : sequence) replay.place(one);
            findings = replay.findings();
            const bool holds = std::ranges::all_of(
                findings, [](const Finding& one) { return one.violation.empty(); });
            if (holds || node.empty() ||
                !std::ranges::next_permutation(sequence, {}, by_name).found)
                break;
        }
        all.insert(all.end(), findings.begin(), findings.end());
    }
    return all;
}

// A change of the settings creates no evaluation, so a missed preemption shows only in a plan.
std::string missed_preemption(const PlanCase& plan, const schema::TaskGroup& group) {
    const schema::Job& job = *plan.records.job;
    Fleet fleet = plan.fleet;
    for (const Host& host : plan.fleet.hosts) {
        if (!host.live.empty())
            *fleet.hosts.edit(host.id()) =
                without_priorities_up_to(job.priority() - preemption_distance, host, job);
    }
    for (const Instance& one : plan.placed) fleet.add(one);
    JobRecords after = plan.records;
    after.instances.insert(after.instances.end(), plan.placed.begin(), plan.placed.end());
    for (const Obligation& obligation : vacancies_of(fleet, after, group)) {
        if (obligation.fit.answer == Fit::yes && obligation.due == WallTime{})
            return "the plan does not " + obligation.action +
                   ", although preemption would make room";
    }
    return {};
}

}  // namespace

void review_nodes(const PlanCase& plan, Findings& findings) {
    if (!plan.records.should_run()) return;
    if (!plan.placed.empty()) {
        const Findings own = replayed(plan);
        findings.insert(findings.end(), own.begin(), own.end());
    }
    if (plan.is_in_part || !may_preempt(plan) || !plan.stopped.empty() ||
        plan.output.plan().has_deployment())
        return;
    for (const auto& failure : plan.output.evaluation().failed_tg_allocs()) {
        if (const schema::TaskGroup* const group = find_group(*plan.records.job, failure.key()))
            findings.push_back({Finding::preemption, missed_preemption(plan, *group)});
    }
}

}  // namespace drover::sim::model
