// Map functions. The set, unset and merge functions modify their first argument (see shared.hpp).
#include <vector>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/shared.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

const JsonValue* member_of_map(const JsonValue& map, std::string_view key) {
    (void)object_in(map);
    return member_named(content_of(map), key);
}

// Charges for reading a key. Shallow functions need this, because their arguments are not charged.
std::string paid_key(std::string key) {
    spend_reading({0, key.size()});
    return key;
}

JsonValue dict(Given all) {
    JsonValue out{JsonValue::Object{}};
    for (std::size_t i = 0; i < all.size(); i += 2)
        member_slot(out, shown(all[i])) = i + 1 < all.size() ? all[i + 1] : JsonValue{""};
    return out;
}

const JsonValue& get_member(Given all) {
    static const JsonValue empty{""};
    const JsonValue* const found = member_of_map(all[0], paid_key(text_in(all[1])));
    return found == nullptr ? empty : *found;
}

const JsonValue& set_member(Given all) {
    if (content_of(all[0]).object() == nullptr)
        refuse(std::string{"a map is needed, not "} + content_of(all[0]).kind());
    spend_memory_for(all[2]);
    Shared::change_member(content_of(all[0]), paid_key(string_in(all[1])), all[2]);
    return all[0];
}

const JsonValue& unset_member(Given all) {
    const std::string key = paid_key(string_in(all[1]));
    if (!object_in(all[0]).empty()) Shared::change_member(content_of(all[0]), key, std::nullopt);
    return all[0];
}

void merge_into(const JsonValue& into, const JsonValue::Object& from, bool overrides) {
    for (const auto& [key, value] : from) {
        spend_steps();
        const auto [place, is_there] = member_place(*into.object(), key);
        const JsonValue* const there = is_there ? &(*into.object())[place].second : nullptr;
        if (is_there && content_of(*there).object() != nullptr &&
            content_of(value).object() != nullptr)
            merge_into(content_of(*there), object_in(value), overrides);
        else if (overrides || (!value.is_null() && !(is_there && is_true(*there))))
            Shared::change_member(into, key, value);
    }
}

template <bool overrides>
const JsonValue& merged(Given all) {
    (void)object_in(all[0]);
    // Copy the source maps, because they may be nested inside the map that is modified.
    std::vector<JsonValue::Object> others;
    for (std::size_t i = 1; i < all.size(); ++i) {
        spend_memory_for(all[i]);
        if (!object_in(all[i]).empty()) others.push_back(object_in(all[i]));
    }
    const bool is_new = content_of(all[0]).is_null() && !others.empty();
    const JsonValue& into = is_new ? Shared::keep(JsonValue::Object{}) : all[0];
    const JsonValue& map = content_of(into);
    for (const auto& one : others) merge_into(map, one, overrides);
    return into;
}

JsonValue keys_of_maps(Given maps) {
    JsonValue::Array out;
    for (const JsonValue& map : maps) {
        for (const auto& [key, value] : object_in(map)) out.emplace_back(key);
    }
    return out;
}

JsonValue values_of_map(Given all) {
    JsonValue::Array out;
    for (const auto& [key, value] : object_in(all[0])) out.push_back(value);
    return out;
}

JsonValue plucked(Given all) {
    const std::string& key = string_in(all[0]);
    JsonValue::Array out;
    for (std::size_t i = 1; i < all.size(); ++i) {
        if (const JsonValue* const found = member_of_map(all[i], key)) out.push_back(*found);
    }
    return out;
}

template <bool keeps>
JsonValue chosen_members(Given all) {
    JsonValue keys{JsonValue::Object{}};
    for (std::size_t i = 1; i < all.size(); ++i) (void)member_slot(keys, string_in(all[i]));
    JsonValue::Object out;
    for (const auto& one : object_in(all[0])) {
        if (member_place(*keys.object(), one.first).second == keeps) out.push_back(one);
    }
    return out;
}

// Arguments: KEY... DEFAULT MAP
JsonValue dug(Given all) {
    const JsonValue* at = &all.back();
    for (std::size_t i = 0; i + 2 < all.size(); ++i) {
        const std::string& key = string_in(all[i]);
        if (at != nullptr && content_of(*at).object() == nullptr)
            refuse("a map is needed to find \"" + key + "\" in, not " + content_of(*at).kind());
        if (at != nullptr) at = member_of_map(*at, key);
    }
    return at != nullptr ? *at : all[all.size() - 2];
}

}  // namespace

bool changes_map(const Function& function) {
    return function.pick == set_member || function.pick == unset_member ||
           function.pick == &merged<false> || function.pick == &merged<true>;
}

void add_map_functions(Functions& all) {
    all["mergeMap"] = picking(2, 2, merged<false>);
    all["mergeMapWithOverride"] = picking(2, 2, merged<true>);
    all["sprig_merge"] = picking(1, any_count, merged<false>);
    all["sprig_mergeOverwrite"] = picking(1, any_count, merged<true>);
    all["sprig_get"] = picking(2, 2, get_member);
    all["sprig_set"] = picking(3, 3, set_member);
    all["sprig_unset"] = picking(2, 2, unset_member);
    define(all, {
                    {"sprig_dict", 0, any_count, dict, Takes::fields},
                    {"sprig_hasKey", 2, 2,
                     [](Given a) -> JsonValue {
                         return member_of_map(a[0], paid_key(text_in(a[1]))) != nullptr;
                     },
                     Takes::content, true},
                    {"sprig_keys", 0, any_count, keys_of_maps},
                    {"sprig_values", 1, 1, values_of_map, Takes::fields},
                    {"sprig_pluck", 1, any_count, plucked, Takes::fields},
                    {"sprig_pick", 1, any_count, chosen_members<true>, Takes::fields},
                    {"sprig_omit", 1, any_count, chosen_members<false>, Takes::fields},
                    {"sprig_dig", 3, any_count, dug, Takes::fields, true},
                });
}

}  // namespace drover::agent::go_template
