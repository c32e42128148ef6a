// The SOMETIMES probes of the engine and of the checks. A condition under `check.sometimes` names
// one as `mark(probe.NAME)`, to show that a run has reached the code that it is about.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace drover::sim {

class Predicate;

inline constexpr std::string_view probe_mark = "probe.";

struct Probe {
    std::uint64_t id{};
    std::string_view name, place;
};

// The build generates this table with list_probes.py.
[[nodiscard]] std::span<const Probe> all_probes();
// Returns null unless the mark is that of a probe in the table.
[[nodiscard]] const Probe* probe_of_mark(std::string_view mark);
[[nodiscard]] bool names_probe(const Predicate& condition);

}  // namespace drover::sim
