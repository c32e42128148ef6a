// Formats the verdict of each upgrade path as a Markdown table or as JSON.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/run/sweep.hpp"
#include "sim/upgrade_proof/cases.hpp"

namespace drover::sim {

struct ProofRow {
    std::string name;
    std::uint64_t runs{};
    Class verdict{};
    std::optional<std::uint64_t> seed;  // this and the fields below describe the first failed run
    std::string check;
    std::string step;  // the last timeline step before the failure
    std::string message;
};

[[nodiscard]] ProofRow row_of(const ProofCase& one, const SweepReport& report);
[[nodiscard]] std::string proof_as_markdown(const Proof& proof, const std::vector<ProofRow>& rows);
[[nodiscard]] std::string proof_as_json(const Proof& proof, const std::vector<ProofRow>& rows);

}  // namespace drover::sim
