// What became of each way from one release to another, for people and for programs.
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
    std::optional<std::uint64_t> seed;  // of the first run that failed, and what it says:
    std::string check;
    std::string step;  // the last one of the timeline before that
    std::string message;
};

[[nodiscard]] ProofRow row_of(const ProofCase& one, const SweepReport& report);
[[nodiscard]] std::string proof_as_markdown(const Proof& proof, const std::vector<ProofRow>& rows);
[[nodiscard]] std::string proof_as_json(const Proof& proof, const std::vector<ProofRow>& rows);

}  // namespace drover::sim
