#include "sim/model/placement/scores.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>

#include "engine/schema/network.pb.h"
#include "sim/model/placement/conditions.hpp"
#include "sim/model/placement/placer.hpp"
#include "sim/model/placement/resources.hpp"

namespace drover::sim::model {
namespace {

using Counts = std::map<std::string, std::int32_t>;

double packing_score(const Host& host, const PlacementRequest& request, bool packs) {
    const Amounts load = load_with(host, request.group), capacity = capacity_of(*host.node);
    const auto term = [](std::int64_t used, std::int64_t all) {
        return std::pow(10, 1 - static_cast<double>(used) / static_cast<double>(all));
    };
    const double sum = term(load.cpu, capacity.cpu) + term(load.memory, capacity.memory);
    return std::clamp(packs ? 20 - sum : sum - 2, 0.0, 18.0) / 18;
}

double even_score(const Counts& counts, const std::string& value) {
    if (counts.empty()) return 0;
    const auto [lowest, highest] =
        std::ranges::minmax_element(counts, {}, &Counts::value_type::second);
    const double least = lowest->second, most = highest->second;
    const double own = counts.contains(value) ? counts.at(value) : 0;
    if (own != least) return (least - own) / least;
    return least == most ? -1 : (most - least) / least;
}

// The values without a target share the remaining percent.
double target_score(Counts counts, const std::string& value, const schema::Spread& spread,
                    std::int32_t wanted, double share) {
    const auto distance = [&](double percent, double used) {
        const double desired = percent * wanted / 100;
        return percent > 0 ? share * (desired - used - 1) / desired : -1;
    };
    double percent = 100, used = 0;
    for (const schema::SpreadTarget& target : spread.spread_target()) {
        if (target.value() == value) return distance(target.percent(), counts[value]);
        percent -= target.percent();
        counts.erase(target.value());
    }
    for (const auto& [other, count] : counts) used += count;
    return distance(percent, used);
}

// Returns the group's allocations that a spread counts.
Instances spread_members(const Fleet& fleet, const PlacementRequest& request,
                         const ScoreRules& rules) {
    Instances members;
    std::set<std::string> replaced{rules.surge_for};
    for (const Host& host : fleet.hosts) {
        for (const Instance& one : host.live) {
            if (!is_same_job(*one.job, request.job) || one->task_group() != request.group.name())
                continue;
            members.push_back(one);
            replaced.insert(one->surge_for());
        }
    }
    std::erase_if(members, [&](const Instance& one) {
        return rules.is_canary ? !one.is_canary() : replaced.contains(one->id());
    });
    return members;
}

std::vector<schema::Affinity> affinities_of(const PlacementRequest& request) {
    std::vector<schema::Affinity> all;
    const auto add = [&](const auto& owner) {
        all.insert(all.end(), owner.affinities().begin(), owner.affinities().end());
    };
    add(request.job);
    add(request.group);
    std::ranges::for_each(request.group.tasks(), add);
    return all;
}

bool prefers_devices(const schema::Task& task) {
    return std::ranges::any_of(task.resources().devices(),
                               [](const auto& one) { return !one.affinities().empty(); });
}

}  // namespace

std::optional<double> affinity_score(const schema::Node& node, const PlacementRequest& request) {
    double matching = 0, weights = 0;
    for (const schema::Affinity& affinity : affinities_of(request)) {
        const Fit::Answer holds = holds_on(node, affinity);
        if (holds == Fit::unknown) return std::nullopt;
        if (holds == Fit::yes) matching += affinity.weight();
        weights += std::abs(affinity.weight());
    }
    return weights > 0 ? matching / weights : 0;
}

Scorer::Scorer(const Fleet& fleet, const PlacementRequest& request, const ScoreRules& rules)
    : request_{request}, rules_{rules} {
    // The job's block wins over the group's.
    for (const auto* list : {&request.job.spreads(), &request.group.spreads()}) {
        for (const schema::Spread& one : *list) {
            if (spreads_.emplace(one.attribute(), Spread{&one}).second) weights_ += one.weight();
        }
    }
    if (spreads_.empty()) return;
    for (const Instance& one : spread_members(fleet, request, rules)) {
        for (auto& [attribute, spread] : spreads_) {
            if (const Property value = property_of(*fleet.host_of(one)->node, attribute))
                ++spread.counts[*value];
        }
    }
}

std::optional<double> Scorer::spread_score(const Host& host) const {
    double sum = 0;
    for (const auto& [attribute, spread] : spreads_) {
        const auto& targets = spread.block->spread_target();
        if (std::ranges::count(targets, 0U, &schema::SpreadTarget::percent) > 0)
            return std::nullopt;
        const Property value = property_of(*host.node, attribute);
        sum += !value ? -1
               : targets.empty()
                   ? even_score(spread.counts, *value)
                   : target_score(spread.counts, *value, *spread.block, request_.group.count(),
                                  spread.block->weight() / weights_);
    }
    return sum;
}

std::optional<double> Scorer::score_of(const Host& host) const {
    const auto spread = spread_score(host);
    if (!spread || !knows_cpu_load(host, request_.group) ||
        std::ranges::any_of(request_.group.tasks(), prefers_devices))
        return std::nullopt;
    std::vector<double> parts{packing_score(host, request_, rules_.packs)};
    if (std::abs(*spread) > 1e-9) parts.push_back(*spread);
    if (const double siblings = count_on(host, request_, false); siblings > 0)
        parts.push_back(-(siblings + 1) / request_.group.count());
    if (rules_.failed_nodes.contains(host.node->id())) parts.push_back(-1);
    const auto affinity = affinity_score(*host.node, request_);
    if (!affinity) return std::nullopt;
    if (!affinities_of(request_).empty()) parts.push_back(*affinity);
    return std::accumulate(parts.begin(), parts.end(), 0.0) / static_cast<double>(parts.size());
}

}  // namespace drover::sim::model
