// Sprig's list functions. They never modify their arguments.
#include <algorithm>
#include <iterator>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

template <bool first>
const JsonValue& end_of_list(Given all) {
    static const JsonValue nothing;
    const auto& list = list_in(all[0]);
    return list.empty() ? nothing : first ? list.front() : list.back();
}

JsonValue part_of_list(const JsonValue::Array& list, std::int64_t begin, std::int64_t end) {
    if (list.empty()) return nil_list();
    if (begin < 0 || begin > end || end > std::ssize(list))
        refuse(std::to_string(begin) + " to " + std::to_string(end) +
               " is out of range: there are " + std::to_string(list.size()));
    return JsonValue::Array(list.begin() + begin, list.begin() + end);
}

template <int skip_first, int skip_last>
JsonValue shortened(Given all) {
    const auto& list = list_in(all[0]);
    return part_of_list(list, skip_first, std::ssize(list) - skip_last);
}

JsonValue sliced(Given all) {
    const auto& list = list_in(all[0]);
    return part_of_list(list, all.size() > 1 ? integer_of(all[1]) : 0,
                        all.size() > 2 ? integer_of(all[2]) : std::ssize(list));
}

template <bool at_end>
JsonValue extended(Given all) {
    auto list = list_in(all[0]);
    list.insert(at_end ? list.end() : list.begin(), all[1]);
    return list;
}

JsonValue concatenated(Given lists) {
    JsonValue::Array out;
    for (const auto& list : lists) std::ranges::copy(list_in(list), std::back_inserter(out));
    return out.empty() ? nil_list() : JsonValue{std::move(out)};
}

JsonValue chunks(Given all) {
    const std::int64_t size = integer_in(all[0]);
    if (size < 1) refuse("a chunk must have 1 element at least");
    JsonValue::Array out;
    for (const JsonValue& one : list_in(all[1])) {
        if (out.empty() || std::ssize(*out.back().array()) == size)
            out.emplace_back(JsonValue::Array{});
        out.back().array()->push_back(one);
    }
    return out;
}

JsonValue unique(Given all) {
    JsonValue::Array out;
    const auto& list = list_in(all[0]);
    if (list.size() > 10'000) refuse("the list is too long: it has more than 10000 elements");
    for (const auto& one : list) {
        spend_reading(size_of(one), out.size() / 4);  // most comparisons stop early
        if (std::ranges::find(out, one) == out.end()) out.push_back(one);
    }
    return out;
}

JsonValue has_element(Given all) {
    const auto& list = list_in(all[1]);
    return std::ranges::find(list, all[0]) != list.end();
}

JsonValue without_elements(Given all) {
    auto list = list_in(all[0]);
    spend_reading(size_of(all[0]), all.size());
    std::erase_if(list, [&](const JsonValue& one) {
        return std::find(all.begin() + 1, all.end(), one) != all.end();
    });
    return list;
}

JsonValue compacted(Given all) {
    auto list = list_in(all[0]);
    std::erase_if(list, [](const JsonValue& one) { return !is_true(one); });
    return list;
}

JsonValue reversed(Given all) {
    const auto& list = list_in(all[0]);
    return JsonValue::Array(list.rbegin(), list.rend());
}

// Returns a list's non-null elements as strings. A non-list value counts as a one-element list.
JsonValue::Array strings_of(const JsonValue& value) {
    JsonValue::Array out;
    if (content_of(value).array() == nullptr && !content_of(value).is_null())
        return JsonValue::Array(1, shown(value));
    for (const auto& one : list_in(value)) {
        if (!one.is_null()) out.emplace_back(shown(one));
    }
    return out;
}

JsonValue joined_strings(Given all) {
    const std::string between = text_in(all[0]);
    std::string out;
    bool is_first = true;
    for (const JsonValue& one : strings_of(all[1])) {
        if (!std::exchange(is_first, false)) out += between;
        out += *one.text();
        check_text_size(out.size());
    }
    return out;
}

JsonValue sorted_strings(Given all) {
    JsonValue::Array out = strings_of(all[0]);
    spend_reading(size_of(all[0]), 32);
    std::ranges::sort(out, {},
                      [](const JsonValue& one) -> const std::string& { return *one.text(); });
    return out;
}

}  // namespace

void add_list_functions(Functions& all) {
    all["sprig_first"] = picking(1, 1, end_of_list<true>);
    all["sprig_last"] = picking(1, 1, end_of_list<false>);
    define(all, {
                    {"sprig_list", 0, any_count,
                     [](Given a) -> JsonValue { return JsonValue::Array(a.begin(), a.end()); },
                     Takes::fields},
                    {"sprig_rest", 1, 1, shortened<1, 0>, Takes::fields},
                    {"sprig_initial", 1, 1, shortened<0, 1>, Takes::fields},
                    {"sprig_slice", 1, 3, sliced, Takes::fields, true},
                    {"sprig_append", 2, 2, extended<true>, Takes::fields},
                    {"sprig_prepend", 2, 2, extended<false>, Takes::fields},
                    {"sprig_concat", 0, any_count, concatenated, Takes::fields},
                    {"sprig_chunk", 2, 2, chunks, Takes::fields},
                    {"sprig_compact", 1, 1, compacted, Takes::fields},
                    {"sprig_reverse", 1, 1, reversed, Takes::fields},
                    {"sprig_uniq", 1, 1, unique},
                    {"sprig_has", 2, 2, has_element},
                    {"sprig_without", 1, any_count, without_elements},
                    {"sprig_toStrings", 1, 1, [](Given a) -> JsonValue { return strings_of(a[0]); },
                     Takes::fields},
                    {"sprig_join", 2, 2, joined_strings, Takes::fields},
                    {"sprig_sortAlpha", 1, 1, sorted_strings, Takes::fields},
                });
}

}  // namespace drover::agent::go_template
