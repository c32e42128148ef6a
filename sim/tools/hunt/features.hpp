// The coverage of one run, as a set of features. A feature is the hash of a probe, a mark or a pair
// of states.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <type_traits>

#include "engine/base/time.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/probes.hpp"
#include "sim/world/kernel/trace.hpp"

namespace drover::sim {

using Feature = std::uint64_t;

// A time within a scenario, as a step would name it. Round 0 means that the time is unknown.
struct RoundTime {
    std::uint32_t round{};
    Duration at{};
    bool operator==(const RoundTime&) const = default;
};

// Holds the time at which the run first showed each feature.
using Features = std::map<Feature, RoundTime>;

// Each part is a text, a number or an enumerator.
template <class... Parts>
[[nodiscard]] Feature feature_of(const Parts&... parts) {
    Feature hash = 0;
    const auto add = [&hash]<class Part>(const Part& part) {
        if constexpr (std::is_convertible_v<const Part&, std::string_view>) {
            hash ^= fingerprint(part);
        } else {
            hash ^= static_cast<std::uint64_t>(part);
        }
        hash = (hash ^ (hash >> 29)) * 0x9e3779b97f4a7c15ULL + 1;
    };
    (add(parts), ...);
    return hash;
}

// A run has this feature if it has reached the probe at all.
[[nodiscard]] Feature feature_of_probe(const Probe& probe);

struct CoveredRun {
    RunReport report;
    Features features;
};
// The run has the same trace as it has without the observer that collects its features.
[[nodiscard]] CoveredRun run_with_features(const Scenario& scenario, std::uint64_t seed);

// The text has one line for each feature. Parsing stops at the first line that is malformed.
[[nodiscard]] std::string features_text(const Features& features);
[[nodiscard]] Features parse_features(const std::string& text);

}  // namespace drover::sim
