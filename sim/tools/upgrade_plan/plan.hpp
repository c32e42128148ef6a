// Plans the upgrade of one cluster to this release, and proves it with that cluster's state.
#pragma once

#include <functional>

#include "sim/scenario/import/imported_state.hpp"
#include "sim/tools/upgrade_plan/changed_behaviour.hpp"
#include "sim/tools/upgrade_proof/report.hpp"

namespace drover::sim {

// The name of each path that starts from the user's state begins with this.
inline constexpr const char* own_path_prefix = "your cluster: ";

struct UpgradePlan {
    enum class Verdict : std::uint8_t { safe, unsafe, incomplete, up_to_date };

    std::string from;
    Verdict verdict{};
    std::vector<std::string> steps{};  // the last one is the point of no return
    std::vector<std::string> warnings{};
    std::vector<ChangedBehaviour> changes{};
    std::vector<ProofRow> paths{};  // one that the time did not allow has the verdict `budget`
    std::vector<std::string> jobs_with_templates{};  // no path renders them
};

// Runs one path within a time limit. The caller may isolate it, so that a crash is a verdict.
using RunPath = std::function<ProofRow(const ProofCase& path, Duration limit)>;

[[nodiscard]] Result<UpgradePlan> plan_upgrade(const Backup& backup, Duration limit,
                                               const RunPath& run_path);

[[nodiscard]] std::string plan_text(const UpgradePlan& plan);
[[nodiscard]] std::string plan_json(const UpgradePlan& plan);

}  // namespace drover::sim
