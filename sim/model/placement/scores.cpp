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

std::optional<double> spread_score(const Fleet& fleet, const Host& host,
                                   const PlacementRequest& request) {
    std::map<std::string, const schema::Spread*> spreads;  // the job's block wins over the group's
    double weights = 0, sum = 0;
    for (const auto* list : {&request.job.spreads(), &request.group.spreads()}) {
        for (const schema::Spread& one : *list) {
            if (spreads.emplace(one.attribute(), &one).second) weights += one.weight();
        }
    }
    for (const auto& [attribute, spread] : spreads) {
        if (std::ranges::count(spread->spread_target(), 0U, &schema::SpreadTarget::percent) > 0)
            return std::nullopt;
        const Property value = property_of(*host.node, attribute);
        const Counts counts = counts_by(fleet, attribute, request, false);
        sum += !value ? -1
               : spread->spread_target().empty()
                   ? even_score(counts, *value)
                   : target_score(counts, *value, *spread, request.group.count(),
                                  spread->weight() / weights);
    }
    return sum;
}

std::optional<double> spread_after_surges(const Fleet& fleet, const Host& host,
                                          const PlacementRequest& request,
                                          const std::string& surge_for) {
    if (request.job.spreads().empty() && request.group.spreads().empty()) return 0;
    std::set<std::string> replaced{surge_for};
    for (const auto& [id, one] : fleet.hosts) {
        for (const Instance& instance : one.live) replaced.insert(instance->surge_for());
    }
    Fleet rest = fleet;
    for (auto& [id, one] : rest.hosts)
        std::erase_if(one.live, [&](const Instance& old) { return replaced.contains(old->id()); });
    return spread_score(rest, host, request);
}

Fleet only_canaries(Fleet fleet) {
    for (auto& [id, host] : fleet.hosts)
        std::erase_if(host.live, [](const Instance& one) { return !one.is_canary(); });
    return fleet;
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

std::optional<double> score_of(const Fleet& fleet, const Host& host,
                               const PlacementRequest& request, const ScoreRules& rules) {
    const auto spread = rules.is_canary
                            ? spread_score(only_canaries(fleet), host, request)
                            : spread_after_surges(fleet, host, request, rules.surge_for);
    if (!spread || std::ranges::any_of(request.group.tasks(), prefers_devices)) return std::nullopt;
    std::vector<double> parts{packing_score(host, request, rules.packs)};
    if (std::abs(*spread) > 1e-9) parts.push_back(*spread);
    if (const double siblings = count_on(host, request, false); siblings > 0)
        parts.push_back(-(siblings + 1) / request.group.count());
    if (rules.failed_nodes.contains(host.node->id())) parts.push_back(-1);
    const auto affinity = affinity_score(*host.node, request);
    if (!affinity) return std::nullopt;
    if (!affinities_of(request).empty()) parts.push_back(*affinity);
    return std::accumulate(parts.begin(), parts.end(), 0.0) / static_cast<double>(parts.size());
}

}  // namespace drover::sim::model
