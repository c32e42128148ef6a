// The faults and requests from which timelines are drawn. A new verb gets a row in this table.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace drover::sim {

struct StepKind {
    std::uint8_t weight{};
    // The traits of a job or the cluster that the row needs: see meets().
    std::string_view needs;
    // A pattern for the verb and its keys. Steps that belong together are separated by " & ", by "
    // + " if the next follows within a second, or by " ~ " if it follows after 12 to 30 seconds. A
    // fault should end by itself, so that any subset of a timeline is a scenario that passes.
    std::string_view pattern;
};

[[nodiscard]] std::span<const StepKind> step_kinds();
// These steps take something exclusive from its holder. They need only traits of the cluster.
[[nodiscard]] std::span<const StepKind> handover_kinds();

}  // namespace drover::sim
