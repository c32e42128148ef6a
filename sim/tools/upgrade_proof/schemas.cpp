#include "sim/tools/upgrade_proof/schemas.hpp"

#include "sim/world/releases/releases.hpp"
#include "sim/world/releases/schema_comparison.hpp"

namespace drover::sim {
namespace {

Result<Schema> schema_of_release(const std::string& release) {
    if (release == "HEAD") return current_schema();
    return Releases::all().schema_of(release).and_then(read_schema);
}

bool is_older(const std::string& release, const std::string& other) {
    if (release == "HEAD" || other == "HEAD") return other == "HEAD";
    return level_of_release(release) <= level_of_release(other);
}

}  // namespace

Result<ProofRow> compare_schemas(const Proof& proof) {
    const bool upwards = is_older(proof.from, proof.to);
    const std::string& older = upwards ? proof.from : proof.to;
    const std::string& newer = upwards ? proof.to : proof.from;
    const auto then = schema_of_release(older);
    if (!then) return tl::unexpected{then.error()};
    const auto now = schema_of_release(newer);
    if (!now) return tl::unexpected{now.error()};

    std::vector<std::string> faults = broken_fields(*then, *now);
    if (newer == "HEAD") {
        const auto ungated = ungated_entries(*then, level_of_release(older));
        faults.insert(faults.end(), ungated.begin(), ungated.end());
    }
    ProofRow row{"fields and entry types", 1, Class::pass, {}, {}, {}, {}};
    if (faults.empty()) return row;
    row.verdict = Class::safety;
    row.check = "schema";
    row.step = "upgrade-1";  // the two releases communicate from this step on
    row.message = faults.front();
    if (faults.size() > 1) row.message += "; and " + std::to_string(faults.size() - 1) + " more";
    return row;
}

}  // namespace drover::sim
