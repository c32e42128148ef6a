// The readers of a step's keys, and the keys that several files use. A key of one subject lies
// beside its verbs. Every function throws ReadingError.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/reader/section.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace drover::sim {

// A step while it is being read.
struct StepInput {
    Section& section;
    Step& step;                // holds the targets, the times and the keys before this one
    const Scenario& scenario;  // holds the cluster and the load
    std::string_view key{};

    // Checks each target against the step's verb and the scenario's cluster.
    [[nodiscard]] std::vector<Selector> targets(Section& from, std::string_view name) const;
    // Rejects the step with "VERB needs WHAT" unless `is_there`.
    void need(bool is_there, std::string_view what) const;
    [[noreturn]] void refuse(const std::string& message) const { section.refuse(key, message); }
};

inline std::optional<bool> read_optional_flag(const StepInput& in) {
    return in.section.boolean(in.key);
}
inline bool read_flag(const StepInput& in) { return read_optional_flag(in).value_or(false); }
inline std::string read_text(const StepInput& in) { return in.section.text(in.key).value_or(""); }

template <std::uint32_t low, std::uint32_t high>
std::optional<std::uint32_t> read_optional_number(const StepInput& in) {
    const auto number = in.section.number(in.key, low, high);
    return number ? std::optional{static_cast<std::uint32_t>(*number)} : std::nullopt;
}

template <std::uint32_t low, std::uint32_t high, std::uint32_t fallback = 0>
std::uint32_t read_number(const StepInput& in) {
    return read_optional_number<low, high>(in).value_or(fallback);
}

// `parse` is one of the functions in scalars.hpp.
template <auto parse>
auto read_scalar(const StepInput& in) {
    return in.section.parsed(in.key, parse);
}

// The first of the words is the default.
template <const auto& words>
auto read_word(const StepInput& in) {
    if (!in.section.has(in.key)) return words.front().second;
    const std::string written = in.section.required_text(in.key);
    const auto* const value = find_word(words, written);
    if (value == nullptr)
        in.refuse("unknown \"" + written + "\"" + suggest(written, names_of(words)));
    return *value;
}

// How a partition divides its targets.
enum class PartitionShape : std::uint8_t { split, ring, bridge, groups };

// Also reads the sides of the partition into the step.
PartitionShape read_shape(const StepInput& in);
Persist read_persist(const StepInput& in);
std::optional<std::string> read_step_release(const StepInput& in);
std::optional<std::uint32_t> read_level(const StepInput& in);
// Returns a version such as "0.2.0", an empty string for HEAD (this build), or nullopt if the key
// `release` is absent.
std::optional<std::string> read_release(Section& section);

inline constexpr StepKey<read_text> job_key{"job", ", the id of a job under load"};
inline constexpr StepKey<read_text> pool_key{"pool"};
inline constexpr StepKey<read_flag> broken_key{"broken"};
inline constexpr StepKey<read_optional_number<0, 50'000>> count_key{"count"};
inline constexpr StepKey<read_scalar<parse_distribution>> delay_key{"delay", ", such as 50ms"};
inline constexpr StepKey<read_shape> shape_key{"shape"};
inline constexpr StepKey<read_persist> persist_key{"persist"};
// Unless it is false, no other fault restarts the machine before this one ends.
inline constexpr StepKey<read_optional_flag> exclusive_key{"exclusive"};
// The settings with which an agent restarts. An absent one stays as it is.
inline constexpr StepKey<read_optional_flag> acl_key{"acl"};
inline constexpr StepKey<read_step_release> release_key{"release"};
inline constexpr StepKey<read_level> level_key{"level"};

}  // namespace drover::sim
