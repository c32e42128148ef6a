#include "engine/migration/dropped_fields.hpp"

#include <algorithm>
#include <set>
#include <string_view>

#include "engine/base/text.hpp"

namespace drover::migration {
namespace {

constexpr std::size_t names_max = 200, name_bytes_max = 100;

bool is_empty(const schema::JsonValue& value) {
    if (const auto* const items = value.array()) return std::ranges::all_of(*items, is_empty);
    if (const auto* const members = value.object())
        return std::ranges::all_of(*members, [](const auto& one) { return is_empty(one.second); });
    const std::string text = schema::print_json(value);
    return text == "null" || text == "false" || text == "0" || text == "0.0" || text == "\"\"";
}

bool is_covered(std::string_view name) {
    static const std::set<std::string_view> covered{
        // The import reads these under another name.
        "JobScalingEvents.ScalingEvents", "PeriodicLaunch.ID", "RootKey.WrappedKeys",
        "Variable.Data",
        // These repeat other fields or records.
        "AclAuthMethod.Hash", "AclBindingRule.Hash", "AclPolicy.Hash", "AclRole.Hash",
        "AclToken.Hash", "Namespace.Hash", "NodePool.Hash", "QuotaSpec.Hash", "QuotaLimit.Hash",
        "Allocation.Resources", "Allocation.SharedResources", "Allocation.TaskResources",
        "Node.Resources", "Node.Reserved", "CsiVolume.PastClaims", "CsiVolume.ReadClaims",
        "CsiVolume.WriteClaims",
        // Each node has these, and gets or reports them anew.
        "Allocation.SignedIdentities", "Node.IdentitySigningKeyID", "Topology.OverrideTotalCompute",
        "Topology.OverrideWitholdCompute"};
    return covered.contains(name);
}

}  // namespace

void note_dropped(const std::string& type, const std::string& field, const schema::JsonValue& value,
                  DroppedFields& dropped) {
    const std::string name = type + "." + field;
    if (is_covered(name) || is_empty(value)) return;
    const std::string shown = clean_text(name, name_bytes_max);
    ++dropped[dropped.size() < names_max || dropped.contains(shown) ? shown : "others"];
}

}  // namespace drover::migration
