// Those of the library Sprig that people use most, by the names that consul-template gives them.
#include <algorithm>
#include <cmath>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/reading.hpp"
#include "agent/go_template/values.hpp"
#include "engine/jobspec/hcl/characters.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

// Whole numbers from strings too, and 0 from all else, as Sprig has it.
std::int64_t integer_of(const JsonValue& value) {
    if (value.boolean() != nullptr) return *value.boolean() ? 1 : 0;
    const auto number = number_of(value);
    if (value.integer() != nullptr) return *value.integer();
    if (number) return std::abs(*number) < 9e18 ? static_cast<std::int64_t>(*number) : 0;
    if (value.text() == nullptr) return 0;
    return std::strtoll(value.text()->c_str(), nullptr, 10);
}

std::string plain(const JsonValue& value) { return value.is_null() ? "" : shown(value); }

std::u32string points_of(const JsonValue& value) { return points_in(text_in(value)); }

JsonValue dict(const Arguments& all) {
    JsonValue out{JsonValue::Object{}};
    for (std::size_t i = 0; i < all.size(); i += 2)
        member_slot(out, plain(all[i])) = i + 1 < all.size() ? all[i + 1] : JsonValue{""};
    return sorted(std::move(out));
}

JsonValue cut(const Arguments& all) {
    const std::int64_t count = integer_of(all[0]);
    const std::u32string text = points_of(all[1]);
    const auto size = static_cast<std::int64_t>(text.size());
    if (count >= 0) return hcl::utf8_of(text.substr(0, static_cast<std::size_t>(count)));
    return hcl::utf8_of(
        text.substr(static_cast<std::size_t>(std::max<std::int64_t>(size + count, 0))));
}

JsonValue repeated(const Arguments& all) {
    const std::int64_t count = integer_of(all[0]);
    const std::string text = text_in(all[1]);
    constexpr std::size_t bytes_max = 16UL << 20U;
    if (count > 0 && text.size() > bytes_max / static_cast<std::size_t>(count))
        refuse("the string becomes longer than 16 MiB");
    std::string out;
    for (std::int64_t i = 0; i < count && !text.empty(); ++i) out += text;
    return out;
}

JsonValue rounded(const Arguments& all) {
    const double scale = std::pow(10.0, static_cast<double>(integer_of(all[1])));
    const auto number = number_of(all[0]);
    return std::round((number ? *number : 0) * scale) / scale;
}

JsonValue keys(const Arguments& all) {
    JsonValue::Array out;
    for (const auto& [key, value] : object_in(all[0])) out.emplace_back(key);
    return out;
}
JsonValue values(const Arguments& all) {
    JsonValue::Array out;
    for (const auto& [key, value] : object_in(all[0])) out.push_back(value);
    return out;
}

JsonValue ordered(const Arguments& all) {
    JsonValue::Array out;
    for (const auto& one : list_in(all[0])) out.emplace_back(plain(one));
    spend_reading(size_of(all[0]), 32);
    std::ranges::sort(out, {},
                      [](const JsonValue& one) -> const std::string& { return *one.text(); });
    return out;
}

JsonValue unique(const Arguments& all) {
    JsonValue::Array out;
    const auto& list = list_in(all[0]);
    if (list.size() > 10'000) refuse("the list is too long: it has more than 10000 elements");
    for (const auto& one : list) {
        spend_reading(size_of(one), out.size() / 4);  // most comparisons end early
        if (std::ranges::find(out, one) == out.end()) out.push_back(one);
    }
    return out;
}

JsonValue part(const Arguments& all, std::size_t skip_first, std::size_t skip_last) {
    const auto& list = list_in(all[0]);
    if (list.size() < skip_first + skip_last) return JsonValue::Array{};
    return JsonValue::Array(list.begin() + static_cast<std::ptrdiff_t>(skip_first),
                            list.end() - static_cast<std::ptrdiff_t>(skip_last));
}

JsonValue sum(const Arguments& all) {
    std::int64_t out = 0;
    for (const auto& one : all) {
        if (__builtin_add_overflow(out, integer_of(one), &out)) refuse("the result is too large");
    }
    return out;
}

JsonValue successor(const Arguments& all) {
    const JsonValue one{1};
    return sum({all[0], one});
}

JsonValue or_default(const Arguments& one) {
    return one.size() > 1 && is_true(one[1]) ? one[1] : one[0];
}

JsonValue coalesced(const Arguments& one) {
    const auto found = std::ranges::find_if(one, is_true);
    return found == one.end() ? JsonValue{} : *found;
}

JsonValue ternary(const Arguments& one) { return is_true(one[2]) ? one[0] : one[1]; }

JsonValue required(const Arguments& one) {
    if (!is_true(one[1])) refuse(text_in(one[0]));
    return one[1];
}

const JsonValue* member_asked_for(const Arguments& one) {
    (void)object_in(one[0]);
    return member_named(one[0], text_in(one[1]));
}

const JsonValue& get(const Arguments& one) {
    static const JsonValue empty{""};
    const JsonValue* const found = member_asked_for(one);
    return found == nullptr ? empty : *found;
}

JsonValue has_key(const Arguments& one) { return JsonValue{member_asked_for(one) != nullptr}; }

template <bool first>
const JsonValue& end_of_list(const Arguments& one) {
    static const JsonValue nothing;
    const auto& list = list_in(one[0]);
    return list.empty() ? nothing : first ? list.front() : list.back();
}

JsonValue appended(const Arguments& one) {
    auto list = list_in(one[0]);
    list.push_back(one[1]);
    return JsonValue{std::move(list)};
}

JsonValue has(const Arguments& one) {
    const auto& list = list_in(one[1]);
    return JsonValue{std::ranges::find(list, one[0]) != list.end()};
}

JsonValue quoted(const Arguments& some) {
    std::string out;
    for (const auto& one : some) {
        if (!one.is_null()) out += (out.empty() ? "" : " ") + quoted_text(plain(one));
        check_text_size(out.size());
    }
    return JsonValue{out};
}

JsonValue single_quoted(const Arguments& some) {
    std::string out;
    for (const auto& one : some) {
        if (!one.is_null()) out += (out.empty() ? "'" : " '") + plain(one) + "'";
    }
    return JsonValue{out};
}

JsonValue has_prefix(const Arguments& one) {
    return JsonValue{text_in(one[1]).starts_with(text_in(one[0]))};
}

JsonValue has_suffix(const Arguments& one) {
    return JsonValue{text_in(one[1]).ends_with(text_in(one[0]))};
}

JsonValue substring(const Arguments& one) {
    const std::u32string text = points_of(one[2]);
    const auto size = static_cast<std::int64_t>(text.size());
    const std::int64_t begin = std::clamp<std::int64_t>(integer_of(one[0]), 0, size);
    const std::int64_t end =
        integer_of(one[1]) < 0 ? size : std::clamp(integer_of(one[1]), begin, size);
    return hcl::utf8_of(
        text.substr(static_cast<std::size_t>(begin), static_cast<std::size_t>(end - begin)));
}

JsonValue spaced(const Arguments& some) {
    std::string out;
    for (const auto& one : some) {
        if (!one.is_null()) out += (out.empty() ? "" : " ") + plain(one);
    }
    return JsonValue{out};
}

// The kinds have the names of Go's reflection.
JsonValue kind_of(const Arguments& some) {
    const JsonValue& one = some.back();
    if (one.text() != nullptr) return "string";
    if (one.boolean() != nullptr) return "bool";
    if (one.integer() != nullptr) return "int";
    if (one.array() != nullptr) return "slice";
    if (one.object() != nullptr) return "map";
    return one.is_null() ? "invalid" : "float64";
}

JsonValue concatenated(const Arguments& lists) {
    JsonValue::Array out;
    for (const auto& list : lists) std::ranges::copy(list_in(list), std::back_inserter(out));
    return out;
}

JsonValue without(const Arguments& some) {
    auto list = list_in(some[0]);
    spend_reading(size_of(some[0]), some.size());
    std::erase_if(list, [&](const JsonValue& one) {
        return std::find(some.begin() + 1, some.end(), one) != some.end();
    });
    return JsonValue{std::move(list)};
}

JsonValue compacted(const Arguments& some) {
    auto list = list_in(some[0]);
    std::erase_if(list, [](const JsonValue& one) { return !is_true(one); });
    return JsonValue{std::move(list)};
}

JsonValue reversed(const Arguments& some) {
    auto list = list_in(some[0]);
    std::ranges::reverse(list);
    return JsonValue{std::move(list)};
}

// Sprig calculates with whole numbers, from left to right; consul-template's own functions take
// the left operand last, where a pipe puts it.
void add_arithmetic(Functions& all) {
    for (const auto& [name, known] : {std::pair{"sub", "subtract"},
                                      {"mul", "multiply"},
                                      {"div", "divide"},
                                      {"mod", "modulo"},
                                      {"min", "minimum"},
                                      {"max", "maximum"}}) {
        const auto fold = [step = all.at(known).run](const Arguments& some) {
            JsonValue out{integer_of(some[0])};
            for (std::size_t i = 1; i < some.size(); ++i) {
                const JsonValue operand{integer_of(some[i])};
                out = step({operand, out});
            }
            return out;
        };
        all[std::string{"sprig_"} + name] = {1, Function::any, fold};
    }
}

void add_values(Functions& all) {
    constexpr std::size_t any = Function::any;
    all["sprig_default"] = {1, 2, or_default};
    all["sprig_empty"] = {1, 1, [](const Arguments& one) { return JsonValue{!is_true(one[0])}; }};
    all["sprig_coalesce"] = {0, any, coalesced};
    all["sprig_ternary"] = {3, 3, ternary};
    all["sprig_required"] = {2, 2, required};
    all["sprig_fail"] = {1, 1, [](const Arguments& one) -> JsonValue { refuse(text_in(one[0])); }};
    all["sprig_toString"] = {1, 1, [](const Arguments& one) { return JsonValue{plain(one[0])}; }};
    for (const char* const name : {"sprig_int", "sprig_int64", "sprig_atoi"})
        all[name] = {1, 1, [](const Arguments& one) { return JsonValue{integer_of(one[0])}; }};
    all["sprig_add"] = {1, any, sum};
    all["sprig_add1"] = {1, 1, successor};
    all["sprig_round"] = {2, 3, rounded};
    all["sprig_kindOf"] = {1, 1, kind_of};
    all["sprig_kindIs"] = {2, 2,
                           [](const Arguments& one) { return JsonValue{kind_of(one) == one[0]}; }};
}

JsonValue list_of_arguments(const Arguments& all) {
    return JsonValue{JsonValue::Array(all.begin(), all.end())};
}

void add_lists(Functions& all) {
    constexpr std::size_t any = Function::any;
    all["sprig_list"] = {0, any, list_of_arguments};
    all["sprig_dict"] = {0, any, dict};
    all["sprig_get"] = {.least = 2, .most = 2, .is_shallow = true, .pick = get};
    all["sprig_hasKey"] = {2, 2, has_key};
    all["sprig_keys"] = {1, 1, keys};
    all["sprig_values"] = {1, 1, values};
    all["sprig_first"] = {.least = 1, .most = 1, .is_shallow = true, .pick = end_of_list<true>};
    all["sprig_last"] = {.least = 1, .most = 1, .is_shallow = true, .pick = end_of_list<false>};
    all["sprig_rest"] = {1, 1, [](const Arguments& one) { return part(one, 1, 0); }};
    all["sprig_initial"] = {1, 1, [](const Arguments& one) { return part(one, 0, 1); }};
    all["sprig_append"] = {2, 2, appended};
    all["sprig_uniq"] = {1, 1, unique};
    all["sprig_sortAlpha"] = {1, 1, ordered};
    all["sprig_has"] = {2, 2, has};
    all["sprig_concat"] = {0, any, concatenated};
    all["sprig_without"] = {1, any, without};
    all["sprig_compact"] = {1, 1, compacted};
    all["sprig_reverse"] = {1, 1, reversed};
}

void add_strings(Functions& all) {
    all["sprig_trunc"] = {2, 2, cut};
    all["sprig_substr"] = {3, 3, substring};
    all["sprig_cat"] = {0, Function::any, spaced};
    all["sprig_regexReplaceAll"] = {
        3, 3, [replace = all.at("regexReplaceAll").run](const Arguments& one) {
            return replace({one[0], one[2], one[1]});
        }};
    all["sprig_repeat"] = {2, 2, repeated};
    all["sprig_quote"] = {0, Function::any, quoted};
    all["sprig_squote"] = {0, Function::any, single_quoted};
    all["sprig_hasPrefix"] = {2, 2, has_prefix};
    all["sprig_hasSuffix"] = {2, 2, has_suffix};
    all["sprig_nindent"] = {2, 2, [indent = all.at("indent").run](const Arguments& one) {
                                return JsonValue{"\n" + *indent(one).text()};
                            }};
}

}  // namespace

void add_sprig_functions(Functions& all) {
    add_values(all);
    add_arithmetic(all);
    add_lists(all);
    add_strings(all);
    for (const char* const name : {"sprig_empty", "sprig_hasKey", "sprig_kindOf"})
        all.at(name).is_shallow = true;
    // The same by another name.
    for (const auto& [name, known] : {std::pair{"lower", "toLower"},
                                      {"upper", "toUpper"},
                                      {"title", "toTitle"},
                                      {"trim", "trimSpace"},
                                      {"trimAll", "trim"},
                                      {"trimPrefix", "trimPrefix"},
                                      {"trimSuffix", "trimSuffix"},
                                      {"replace", "replaceAll"},
                                      {"indent", "indent"},
                                      {"b64enc", "base64Encode"},
                                      {"b64dec", "base64Decode"},
                                      {"sha256sum", "sha256Hex"},
                                      {"join", "join"},
                                      {"splitList", "split"},
                                      {"contains", "contains"},
                                      {"regexMatch", "regexMatch"},
                                      {"toJson", "toJSON"},
                                      {"toPrettyJson", "toJSONPretty"},
                                      {"fromJson", "parseJSON"}})
        all[std::string{"sprig_"} + name] = all.at(known);
}

}  // namespace drover::agent::go_template
