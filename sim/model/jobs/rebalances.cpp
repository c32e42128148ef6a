#include "sim/model/jobs/rebalances.hpp"

#include <algorithm>
#include <cmath>

#include "sim/model/jobs/surges.hpp"
#include "sim/model/placement/conditions.hpp"
#include "sim/model/placement/placer.hpp"
#include "sim/model/placement/quotas.hpp"
#include "sim/model/placement/scores.hpp"

namespace drover::sim::model {
namespace {

// The sum of the squared distances from the wanted counts. A node without a share costs the most.
double imbalance(const Fleet& fleet, const PlacementRequest& request,
                 const schema::Spread& spread) {
    constexpr double cost_without_share = 1e6;
    auto counts = counts_by(fleet, spread.attribute(), request, false);
    double cost = 0, others = 0, percent_left = 100;
    for (const Host& host : fleet.hosts) {
        if (!property_of(*host.node, spread.attribute()))
            cost += cost_without_share * count_on(host, request, false);
    }
    const auto distance = [&](double count, double percent) {
        return percent > 0 ? std::pow(count - percent * request.group.count() / 100, 2)
                           : cost_without_share * count;
    };
    for (const schema::SpreadTarget& target : spread.spread_target()) {
        cost += distance(std::exchange(counts[target.value()], 0), target.percent());
        percent_left -= target.percent();
    }
    for (const auto& [value, count] : counts)
        others += spread.spread_target().empty() ? count * count : count;
    return cost + (spread.spread_target().empty() ? others : distance(others, percent_left));
}

struct Gain {
    bool harms{}, helps_spread{}, helps_affinity{}, is_unknown{};
};

Gain gain_between(const Fleet& before, const Fleet& after, const PlacementRequest& request) {
    Gain gain;
    const auto note = [&](double benefit, bool& helps) {
        if (std::abs(benefit) > 1e-6) (benefit > 0 ? helps : gain.harms) = true;
    };
    std::set<std::string> attributes;  // the job's block wins over the group's
    for (const auto* list : {&request.job.spreads(), &request.group.spreads()}) {
        for (const schema::Spread& one : *list) {
            if (attributes.insert(one.attribute()).second)
                note(imbalance(before, request, one) - imbalance(after, request, one),
                     gain.helps_spread);
        }
    }
    double affinity = 0;
    auto later = after.hosts.begin();
    for (const Host& host : before.hosts) {
        const auto arrivals = count_on(*later++, request, false) - count_on(host, request, false);
        const auto score = arrivals == 0 ? 0 : affinity_score(*host.node, request);
        if (!score) return {.is_unknown = true};
        affinity += arrivals * *score;
    }
    note(affinity, gain.helps_affinity);
    return gain;
}

Fit fit_of_move(const Fleet& fleet, const Instance& one, const Host& target) {
    if (target.node->id() == one->node_id()) return {Fit::no, "it runs there"};
    const bool starts_first = one.group().migrate().max_surge() > 0;
    return fits_on(starts_first ? fleet : fleet.without(one), target,
                   {*one.job, one.group(), one->name(),
                    starts_first ? PlacementRequest::surge : PlacementRequest::holder});
}

// The model does not choose the cores and devices at the target.
Fleet after_move(const Fleet& fleet, const Instance& one, const std::string& target) {
    const auto moved = std::make_shared<schema::Allocation>();
    moved->set_task_group(one->task_group());
    moved->set_node_id(target);
    Fleet after = fleet.without(one);
    after.add({moved, one.job});
    // Once the old allocation has ended, the use of its quota is what it was.
    after.allowances = fleet.allowances;
    after.quota_claims = fleet.quota_claims;
    return after;
}

std::ptrdiff_t workload_on(const Host& host) {
    return std::ranges::count_if(host.live, [](const auto& one) { return !is_per_node(*one.job); });
}

bool would_help(const RebalanceCase& cluster, std::string_view goal, const Instance& one,
                const Host& target) {
    const Fleet& fleet = cluster.fleet;
    if (goal == "empty" && (workload_on(*fleet.host_of(one)) != 1 || workload_on(target) == 0))
        return false;
    // Several waiting groups compete for the room.
    if (goal == "blocked" &&
        (cluster.blocked.size() != 1 || &cluster.blocked[0].group == &one.group()))
        return false;
    const Fleet after = after_move(fleet, one, target.node->id());
    if (goal == "blocked") {
        const PlacementRequest& request = cluster.blocked[0];
        return !is_per_node(request.job) && quota_fits(fleet, target, request).answer == Fit::yes &&
               !is_same_job(request.job, *one.job) && request.group.volumes().empty() &&
               fits_anywhere(fleet, request).answer == Fit::no &&
               fits_on(after, *after.host_of(one), request).answer == Fit::yes;
    }
    const Gain gain = gain_between(fleet, after, request_of(one));
    if (gain.harms || gain.is_unknown) return false;
    return goal == "empty" || gain.helps_spread ||
           (gain.helps_affinity && count_on(target, request_of(one), false) == 0);
}

std::string missed_move(const RebalanceCase& cluster, std::string_view goal) {
    for (const Instance& one : cluster.tried) {
        for (const Host& host : cluster.fleet.hosts) {
            if (would_help(cluster, goal, one, host) &&
                fit_of_move(cluster.fleet, one, host).answer == Fit::yes)
                return "misses the move of " + one.text() + " to " + host.node->name();
        }
    }
    return {};
}

bool has_gained(const RebalanceCase& cluster, std::string_view goal, const Fleet& after,
                const Instance& moved) {
    const Host& source = *after.host_of(moved);
    if (goal == "blocked")
        return std::ranges::any_of(cluster.blocked, [&](const PlacementRequest& request) {
            const Fit fit = fits_on(after, source, request);
            return fit.answer != Fit::no || fit.obstacle == "quota";  // it may have filled since
        });
    const Gain gain = gain_between(cluster.fleet, after, request_of(moved));
    if (gain.harms) return false;
    return goal == "empty" ? workload_on(source) == 0
                           : gain.is_unknown || gain.helps_spread || gain.helps_affinity;
}

}  // namespace

bool may_rebalance(const Fleet& fleet, const JobRecords& records, const Instance& one) {
    const schema::TaskGroup& group = one.group();
    const schema::MigrateStrategy& migrate = group.migrate();
    if (one.job->type() != "service" || (migrate.has_rebalance() && !migrate.rebalance()) ||
        migrate.max_parallel() + migrate.max_surge() == 0)
        return false;
    if (!group.volumes().empty() || group.ephemeral_disk().sticky() ||
        group.ephemeral_disk().migrate() ||
        std::ranges::any_of(group.tasks(), &schema::Task::has_csi_plugin_config))
        return false;
    const bool is_rolled_out = !records.deployment || records.deployment_is("successful") ||
                               records.deployment_is("failed") ||
                               records.deployment_is("cancelled");
    if (records.group_for(one) == nullptr || !records.is_current(one) || !is_rolled_out)
        return false;
    if (!still_serves(fleet, one) || one.is_surge() || one.is_canary()) return false;
    const schema::Node& node = *fleet.host_of(one)->node;
    return node.status() == "ready" && !node.has_drain_strategy();
}

std::string wrong_rebalance(const RebalanceCase& cluster, std::string_view goal,
                            const schema::Rebalance& plan) {
    if (plan.moves().empty()) return missed_move(cluster, goal);
    Fleet fleet = cluster.fleet;
    Instances moved;
    for (const schema::Move& move : plan.moves()) {
        const auto is_it = [&](const Instance& one) { return one->id() == move.id(); };
        const auto one = std::ranges::find_if(cluster.movable, is_it);
        if (one == cluster.movable.end() || std::ranges::any_of(moved, is_it))
            return "moves " + move.name() + ", which must stay";
        const Host* const target = fleet.hosts.find(move.to_node_id());
        if (target == nullptr || move.to_node() != target->node->name() ||
            move.name() + " on " + move.from_node() != one->text() ||
            move.from_node_id() != (*one)->node_id() ||
            move.namespace_() != one->job->namespace_() || move.job_id() != one->job->id() ||
            move.gain().empty() || move.position() != moved.size() + 1)
            return "misdescribes the move of " + one->text();
        const auto is_other_instance = [&](const Host& host) {
            return std::ranges::any_of(host.live, [&](const Instance& other) {
                return is_same_job(*other.job, *one->job) && other->id() != (*one)->id() &&
                       other->task_group() == (*one)->task_group();
            });
        };
        const bool starts_first = one->group().migrate().max_surge() > 0;
        if (starts_first ? !move.warning().empty()
                         : move.warning().empty() &&
                               std::ranges::none_of(cluster.fleet.hosts, is_other_instance))
            return "does not say whether it takes " + one->text() + " down";
        Fit fit = fit_of_move(fleet, *one, *target);
        fit.need(goal != "empty" || workload_on(*cluster.fleet.hosts.find(target->id())) > 0,
                 "it is empty");
        if (fit.answer == Fit::no)
            return "moves " + one->text() + " to " + move.to_node() +
                   ", which cannot take it: " + fit.obstacle;
        fleet = after_move(fleet, *one, move.to_node_id());
        moved.push_back(*one);
    }
    for (const Instance& one : moved) {
        if (!has_gained(cluster, goal, fleet, one))
            return "moves " + one.text() + " without a gain";
    }
    return {};
}

}  // namespace drover::sim::model
