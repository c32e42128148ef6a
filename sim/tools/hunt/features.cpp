#include "sim/tools/hunt/features.hpp"

#include <algorithm>
#include <bit>
#include <sstream>

#include "sim/run/probe_counts.hpp"
#include "sim/tools/hunt/state_pairs.hpp"
#include "sim/world/parts.hpp"

namespace drover::sim {
namespace {

// Once, a few times and often are different situations. Higher counts only show a longer run.
void add_counted(Features& features, std::string_view name, std::uint64_t count) {
    for (const std::uint64_t least : {1U, 2U, 8U}) {
        if (count >= least) features.try_emplace(feature_of("count", name, least));
    }
}

}  // namespace

Feature feature_of_probe(const Probe& probe) { return feature_of("count", probe.name, 1U); }

CoveredRun run_with_features(const Scenario& scenario, std::uint64_t seed) {
    CoveredRun covered;
    const auto add_observer = [&](Parts& parts) { parts.add(StatePairs{covered.features}); };
    covered.report =
        run(scenario, seed, RunOptions{.add_parts = add_observer, .observes_all_regions = true});
    for (const Probe& probe : all_probes())
        add_counted(covered.features, probe.name, times_reached_on_thread(probe));
    for (const auto& [name, count] : covered.report.marks.all()) {
        if (!name.starts_with(step_mark)) add_counted(covered.features, "mark " + name, count);
    }
    for (const int request : covered.report.coverage.requests)
        covered.features.try_emplace(feature_of("request", request));
    for (const int query : covered.report.coverage.queries)
        covered.features.try_emplace(feature_of("query", query));
    return covered;
}

std::string features_text(const Features& features) {
    std::string text;
    for (const auto& [feature, time] : features) {
        text += std::to_string(feature) + " " + std::to_string(time.round) + " " +
                std::to_string(std::chrono::ceil<std::chrono::milliseconds>(time.at).count()) +
                "\n";
    }
    return text;
}

Features parse_features(const std::string& text) {
    Features features;
    std::istringstream lines{text};
    Feature feature{};
    for (std::uint32_t round{}, at_ms{}; lines >> feature >> round >> at_ms;)
        features.try_emplace(features.end(), feature, round, std::chrono::milliseconds{at_ms});
    return features;
}

}  // namespace drover::sim
