// Formats the verdict of each upgrade path as a Markdown table or as JSON.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/run/sweep.hpp"
#include "sim/tools/downtime/comparison.hpp"
#include "sim/tools/upgrade_proof/cases.hpp"

namespace drover::sim {

struct ProofRow {
    std::string name;
    std::uint64_t runs{};
    Class verdict{};
    std::optional<std::uint64_t> seed;  // this and the fields below describe the first failed run
    std::string check;
    std::string step;  // the last timeline step before the failure, if one is known
    std::string message;
    Tally checks{};  // what its runs have judged and left out
};

[[nodiscard]] Tally checks_of(const std::vector<ProofRow>& rows);

[[nodiscard]] ProofRow row_of(const ProofCase& one, const SweepReport& report);
// Unexplained downtime is a failure of liveness. A failed run makes the row vacuous.
[[nodiscard]] ProofRow row_of(const downtime::Comparison& comparison);
// Both leave out a comparison that has run no script.
[[nodiscard]] std::string proof_as_markdown(const Proof& proof, const std::vector<ProofRow>& rows,
                                            const downtime::Comparison& comparison = {});
[[nodiscard]] std::string proof_as_json(const Proof& proof, const std::vector<ProofRow>& rows,
                                        const downtime::Comparison& comparison = {});

}  // namespace drover::sim
