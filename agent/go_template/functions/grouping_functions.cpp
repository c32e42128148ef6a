// Template functions that group service instances and key/value pairs, such as byTag and byKey.
#include <cctype>
#include <map>
#include <utility>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;
using Groups = std::map<std::string, JsonValue::Array>;

const JsonValue& needed_member(const JsonValue& element, const std::string& name) {
    const JsonValue* found = field_of(element, name);
    if (found == nullptr) found = content_of(element).find(name);
    if (found == nullptr) refuse("the elements of the list have no ." + name);
    return content_of(*found);
}

JsonValue map_of_groups(Groups&& groups) {
    JsonValue::Object out;
    for (auto& [name, members] : groups) out.emplace_back(name, std::move(members));
    return out;
}

JsonValue by_tag(const Arguments& all) {
    Groups groups;
    Size made;
    for (const JsonValue& one : list_in(content_of(all[0]))) {
        const Size size = size_of(one);
        for (const JsonValue& tag : list_in(needed_member(one, "Tags"))) {
            check_size(made += size);
            groups[text_in(tag)].push_back(one);
        }
    }
    return map_of_groups(std::move(groups));
}

JsonValue by_port(const Arguments& all) {
    std::map<std::int64_t, JsonValue::Array> groups;
    for (const JsonValue& one : list_in(content_of(all[0])))
        groups[integer_in(needed_member(one, "Port"))].push_back(one);
    JsonValue::Object out;
    for (auto& [port, members] : groups) out.emplace_back(std::to_string(port), std::move(members));
    return with_fields(std::move(out), {{number_keys_field, true}});
}

// Returns a metadata value. A name such as "shard|int" pads the value with zeros, so that the
// groups sort numerically.
std::string meta_value_in(const JsonValue& meta, std::string_view name) {
    constexpr std::string_view of_number = "|int";
    constexpr std::size_t digits = 5;
    const bool is_number = name.ends_with(of_number);
    if (is_number) name.remove_suffix(of_number.size());
    const JsonValue* const found = meta.find(name);
    std::string value = found == nullptr ? "" : text_in(*found);
    if (!is_number) return value.empty() ? "_no_" + std::string{name} + "_" : value;
    if (value.find_first_not_of("0123456789") != std::string::npos)
        refuse("\"" + value + "\" is not a whole number");
    return std::string(digits - std::min(value.size(), digits), '0') + value;
}

// Replaces every character except ASCII letters, digits and dashes with an underscore.
std::string group_name(const std::string& text) {
    std::string out;
    for (const char32_t c : points_in(text)) {
        const bool is_kept = c == '-' || (c < 0x80 && std::isalnum(static_cast<int>(c)) != 0);
        out += is_kept ? static_cast<char>(c) : '_';
    }
    return out;
}

JsonValue by_meta(const Arguments& all) {
    const std::string names = text_in(content_of(all[0]));
    Groups groups;
    std::size_t bytes = 0;
    for (const JsonValue& one : list_in(content_of(all[1]))) {
        std::string group;
        const Size size = size_of(one);
        for (std::string_view rest = names;;) {
            const std::size_t end = std::min(rest.find(','), rest.size());
            spend_steps();
            spend_reading(size);
            if (!group.empty()) group += '_';
            group +=
                group_name(meta_value_in(needed_member(one, "ServiceMeta"), rest.substr(0, end)));
            check_text_size(bytes + group.size());
            if (end == rest.size()) break;
            rest.remove_prefix(end + 1);
        }
        bytes += group.size();
        groups[group].push_back(one);
    }
    return map_of_groups(std::move(groups));
}

// Groups pairs by the first path segment of their key, and removes that segment from each key. Keys
// with only one segment are dropped.
JsonValue by_key(const Arguments& all) {
    JsonValue groups{JsonValue::Object{}};
    for (const JsonValue& pair : list_in(content_of(all[0]))) {
        const std::string key = text_in(needed_member(pair, "Key"));
        const std::size_t slash = key.find('/');
        if (slash == std::string::npos || slash + 1 == key.size()) continue;
        JsonValue shorter = content_of(pair);
        if (shorter.object() == nullptr) refuse("the elements of the list must be pairs");
        shorter.set("Key", key.substr(slash + 1));
        JsonValue& group = member_slot(groups, key.substr(0, slash));
        if (group.is_null()) group = JsonValue::Object{};
        member_slot(group, key.substr(slash + 1)) = std::move(shorter);
    }
    return groups;
}

}  // namespace

void add_grouping_functions(Functions& all) {
    all["byTag"] = {1, 1, by_tag};
    all["byPort"] = {1, 1, by_port};
    all["byMeta"] = {2, 2, by_meta};
    all["byKey"] = {1, 1, by_key};
    all["explode"] = {1, 1, [explode_map = all.at("explodeMap").run](const Arguments& one) {
                          JsonValue::Object flat;
                          for (const JsonValue& pair : list_in(content_of(one[0])))
                              flat.emplace_back(text_in(needed_member(pair, "Key")),
                                                needed_member(pair, "Value"));
                          const JsonValue map{std::move(flat)};
                          return explode_map({map});
                      }};
    for (const char* const name : {"byTag", "byPort", "byMeta", "byKey", "explode"})
        all.at(name).takes = Function::Takes::fields;
}

}  // namespace drover::agent::go_template
