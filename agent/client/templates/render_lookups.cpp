#include "agent/client/templates/render_lookups.hpp"

#include <algorithm>

#include "agent/client/templates/cluster_reader.hpp"
#include "engine/schema/json/json_members.hpp"

namespace drover::agent::lookups {
namespace {

bool may_be_newer(const schema::JsonValue& value, WallTime time) {
    if (const auto* const items = value.array())
        return std::ranges::any_of(*items,
                                   [&](const auto& one) { return may_be_newer(one, time); });
    if (const bool* const exists = value.boolean()) return !*exists;  // it may have been deleted
    return WallTime{schema::integer_member(value, "ModifyTime").value_or(0)} > time;
}

}  // namespace

bool RenderLookups::may_have_changed_since(WallTime time) const {
    return std::ranges::any_of(values_, [&](const auto& one) {
        return !one.first.starts_with(cluster_key_prefix) || !one.second ||
               may_be_newer(*one.second, time);
    });
}

}  // namespace drover::agent::lookups
