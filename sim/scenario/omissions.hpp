// The table of all omissions. An omission is a reason for which checks do not look at a case at
// all. A result names each one that a run has met, so that `pass` says what it is worth.
#pragma once

#include <span>
#include <string_view>

namespace drover::sim {

struct Omission {
    std::string_view name;    // unique among all omissions
    std::string_view checks;  // rows of `check_forms`, with spaces between them
    std::string_view cases;   // what is counted, in the plural
    std::string_view reason;
};

[[nodiscard]] std::span<const Omission> all_omissions();
// The name must be in the table. A test compares the names in the source with the table.
[[nodiscard]] const Omission& omission_named(std::string_view name);

}  // namespace drover::sim
