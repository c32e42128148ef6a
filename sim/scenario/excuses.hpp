// The table of all excuses. An excuse lets a check pass a case that breaks its rule. What the
// manual promises for a case is part of the rule, and needs no excuse.
#pragma once

#include <span>
#include <string_view>

#include "engine/base/time.hpp"
#include "sim/scenario/names.hpp"

namespace drover::sim {

struct Excuse {
    CheckName check;
    std::string_view name;  // unique among all excuses
    Duration bound;         // how long after its cause the excuse holds
    std::string_view reason;
};

[[nodiscard]] std::span<const Excuse> all_excuses();
// The name must be in the table. A test compares the names in the source with the table.
[[nodiscard]] const Excuse& excuse_named(std::string_view name);

}  // namespace drover::sim
