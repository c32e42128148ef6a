// Sprig's functions for defaults and types, and the aliases of all Sprig functions.
#include <algorithm>

#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

const JsonValue& or_default(Given all) {
    return all.size() > 1 && is_true(all[1]) ? all[1] : all[0];
}

const JsonValue& coalesced(Given all) {
    static const JsonValue nothing;
    const auto found = std::ranges::find_if(all, is_true);
    return found == all.end() ? nothing : *found;
}

const JsonValue& ternary(Given all) { return is_true(content_of(all[2])) ? all[0] : all[1]; }

JsonValue required(Given all) {
    if (!is_true(all[1])) refuse(text_in(all[0]));
    return all[1];
}

// Returns the value's kind, as Go's reflect package names it.
std::string kind_name(const JsonValue& value) {
    std::string type = type_name(value);
    if (field_of(value, type_field) != nullptr) return type.starts_with('*') ? "ptr" : "struct";
    if (type.starts_with("[]")) return "slice";
    if (type.starts_with("map")) return "map";
    return value.is_null() ? "invalid" : type;
}

JsonValue is_like_type(Given all) {
    const std::string type = type_name(all[1]);
    return type == string_in(all[0]) ||
           (type.starts_with('*') && type.substr(1) == string_in(all[0]));
}

void add_values(Functions& all) {
    all["sprig_default"] = picking(1, any_count, or_default);
    all["sprig_coalesce"] = picking(0, any_count, coalesced);
    all["sprig_ternary"] = picking(3, 3, ternary);
    define(all, {
                    {"sprig_required", 2, 2, required},
                    {"sprig_fail", 1, 1, [](Given a) -> JsonValue { refuse(text_in(a[0])); }},
                    {"sprig_toString", 1, 1, [](Given a) -> JsonValue { return shown(a[0]); },
                     Takes::fields},
                    {"sprig_deepCopy", 1, 1, [](Given a) { return a[0]; }, Takes::fields},
                    {"sprig_deepEqual", 2, 2, [](Given a) -> JsonValue { return a[0] == a[1]; }},
                });
    // These functions are shallow: they never read the elements of their arguments.
    for (const Definition& one : std::initializer_list<Definition>{
             {"sprig_empty", 1, 1, [](Given a) -> JsonValue { return !is_true(a[0]); }},
             {"sprig_all", 0, any_count,
              [](Given a) -> JsonValue { return std::ranges::all_of(a, is_true); }},
             {"sprig_any", 0, any_count,
              [](Given a) -> JsonValue { return std::ranges::any_of(a, is_true); }},
             {"sprig_kindOf", 1, 1, [](Given a) -> JsonValue { return kind_name(a[0]); }},
             {"sprig_kindIs", 2, 2,
              [](Given a) -> JsonValue { return content_of(a[0]) == JsonValue{kind_name(a[1])}; }},
             {"sprig_typeOf", 1, 1, [](Given a) -> JsonValue { return type_name(a[0]); }},
             {"sprig_typeIs", 2, 2,
              [](Given a) -> JsonValue { return type_name(a[1]) == string_in(a[0]); }},
             {"sprig_typeIsLike", 2, 2, is_like_type},
         })
        define(all, {{one.name, one.least, one.most, one.run, Takes::fields, true}});
}

void add_second_names(Functions& all) {
    for (const auto& [name, known] : {std::pair{"lower", "toLower"},
                                      {"upper", "toUpper"},
                                      {"trim", "trimSpace"},
                                      {"trimAll", "trim"},
                                      {"trimall", "trim"},
                                      {"trimPrefix", "trimPrefix"},
                                      {"trimSuffix", "trimSuffix"},
                                      {"replace", "replaceAll"},
                                      {"contains", "contains"},
                                      {"b64enc", "base64Encode"},
                                      {"b64dec", "base64Decode"},
                                      {"sha256sum", "sha256Hex"},
                                      {"toJson", "toJSON"},
                                      {"toPrettyJson", "toJSONPretty"},
                                      {"toRawJson", "toUnescapedJSON"},
                                      {"mustRegexMatch", "regexMatch"},
                                      {"int64", "sprig_int"},
                                      {"biggest", "sprig_max"},
                                      {"tuple", "sprig_list"},
                                      {"push", "sprig_append"},
                                      {"must_date_modify", "sprig_mustDateModify"}})
        all[std::string{"sprig_"} + name] = all.at(known);
    // The os and must variants are plain aliases. On Linux osBase equals base, and mustFirst
    // differs from first only in how Go reports the error.
    const auto add_with = [&](const std::string& prefix, std::initializer_list<const char*> names) {
        for (const char* const name : names) {
            all["sprig_" + prefix + static_cast<char>(name[0] - 'a' + 'A') + (name + 1)] =
                all.at(std::string{"sprig_"} + name);
        }
    };
    add_with("os", {"base", "clean", "dir", "ext", "isAbs"});
    add_with("must", {"append",          "chunk",
                      "compact",         "deepCopy",
                      "first",           "has",
                      "initial",         "last",
                      "merge",           "mergeOverwrite",
                      "prepend",         "push",
                      "regexFind",       "regexFindAll",
                      "regexReplaceAll", "regexReplaceAllLiteral",
                      "regexSplit",      "rest",
                      "reverse",         "slice",
                      "toJson",          "toPrettyJson",
                      "toRawJson",       "uniq",
                      "without"});
}

}  // namespace

void add_sprig_functions(Functions& all) {
    add_values(all);
    add_second_names(all);
}

}  // namespace drover::agent::go_template
