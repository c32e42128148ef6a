#include "sim/model/placement/conditions.hpp"

#include <re2/re2.h>
#include <algorithm>
#include <compare>
#include <limits>

#include "engine/base/uuid.hpp"
#include "engine/schema/value.pb.h"

namespace drover::sim::model {
namespace {

constexpr int final_release = std::numeric_limits<int>::max();

Fit::Answer answer_for(bool holds) { return holds ? Fit::yes : Fit::no; }

std::vector<std::string> items_of(const std::string& text, char separator) {
    std::vector<std::string> items;
    for (std::size_t at = 0; (at = text.find_first_not_of(" \t\r\n", at)) != text.npos;) {
        const std::string item = text.substr(at, text.find(separator, at) - at);
        items.push_back(item.substr(0, item.find_last_not_of(' ') + 1));
        at += item.size() + 1;
    }
    return items;
}

bool is_ordered(std::partial_ordering order, std::string_view operation) {
    if (operation == "!=") return order != 0;
    if (order == 0) return operation.empty() || operation.ends_with('=');
    return operation.starts_with(order < 0 ? '<' : '>');
}

// Numbers compare by value, and other texts by their bytes.
std::partial_ordering order_of(const std::string& left, const std::string& right) {
    static const RE2 number{R"(([-+]?[\d.]+(?:[eE][-+]?\d+)?))"};
    double first = 0, second = 0;
    if (RE2::FullMatch(left, number, &first) && RE2::FullMatch(right, number, &second))
        return first <=> second;
    return left <=> right;
}

// The fourth number is that of a release candidate, which precedes its release.
std::vector<int> segments_of(const std::string& version) {
    const std::size_t suffix = version.find("-rc.");
    std::vector<int> segments;
    for (const std::string& item : items_of(version.substr(0, suffix), '.'))
        segments.push_back(std::stoi(item));
    segments.resize(3);
    segments.push_back(suffix == version.npos ? final_release
                                              : std::stoi(version.substr(suffix + 4)));
    return segments;
}

Fit::Answer matches_versions(const std::string& version, const std::string& ranges,
                             bool is_semver) {
    static const RE2 plain{R"(\d{1,9}(?:\.\d{1,9}){2}(?:-rc\.\d{1,9})?)"};
    static const RE2 range{R"((|=|!=|[<>]=?|~>) *(\d{1,9}(?:\.\d{1,9}){0,2}(?:-rc\.\d{1,9})?))"};
    if (!RE2::FullMatch(version, plain)) return Fit::unknown;
    const std::vector<int> own = segments_of(version);
    for (const std::string& item : items_of(ranges, ',')) {
        std::string operation, text;
        if (!RE2::FullMatch(item, range, &operation, &text)) return Fit::unknown;
        const std::vector<int> bound = segments_of(text);
        const auto share = [&](std::ptrdiff_t count) {
            return std::equal(own.begin(), own.begin() + count, bound.begin());
        };
        if (operation == "~>" && bound.back() != final_release) return Fit::unknown;
        // The operator `version` orders a candidate only among the candidates of its release.
        const bool is_order = operation.find_first_of("<>") != operation.npos;
        if (!is_semver && is_order && own.back() != final_release &&
            (bound.back() == final_release || !share(3)))
            return Fit::no;
        // With ~>, only the last of the given segments may grow.
        if (!share(operation == "~>" ? std::ranges::count(text, '.') : 0) ||
            !is_ordered(own <=> bound, operation == "~>" ? ">=" : operation))
            return Fit::no;
    }
    return Fit::yes;
}

bool matches_wildcards(std::string_view pattern, std::string_view text) {
    std::size_t star = pattern.find('*');
    if (star == pattern.npos) return pattern == text;
    if (!text.starts_with(pattern.substr(0, star))) return false;
    for (std::size_t matched = star;;) {
        text.remove_prefix(matched);
        pattern.remove_prefix(star + 1);
        star = pattern.find('*');
        if (star == pattern.npos) return text.ends_with(pattern);
        const std::size_t found = text.find(pattern.substr(0, star));
        if (found == text.npos) return false;
        matched = found + star;
    }
}

}  // namespace

Property property_of(const schema::Node& node, const std::string& target) {
    if (!target.starts_with("${")) return target;
    if (target == "${node.class}") return node.node_class();
    if (target == "${node.datacenter}") return node.datacenter();
    if (target == "${node.pool}") return node.node_pool();
    if (target == "${node.unique.name}") return node.name();
    if (target == "${node.unique.id}") return Uuid::from_raw(node.id())->text();
    const bool is_meta = target.starts_with("${meta.");
    if (!is_meta && !target.starts_with("${attr.")) return std::nullopt;
    const std::size_t dot = target.find('.');
    const std::string key = target.substr(dot + 1, target.size() - dot - 2);
    for (const schema::StringPair& pair : is_meta ? node.meta() : node.attributes()) {
        if (pair.key() == key) return pair.value();
    }
    return std::nullopt;
}

Fit::Answer compare(const Property& left, const std::string& operation, const Property& right) {
    if (operation == "is_set") return answer_for(left.has_value());
    if (operation == "is_not_set") return answer_for(!left);
    if (operation == "!=" || operation == "not")
        return answer_for(left.value_or("") != right.value_or(""));
    if (!left || !right) return Fit::no;
    if (operation == "=" || operation == "==" || operation == "is")
        return answer_for(left == right);
    if (operation.starts_with('<') || operation.starts_with('>'))
        return answer_for(is_ordered(order_of(*left, *right), operation));
    if (operation == "regexp") return answer_for(RE2::PartialMatch(*left, RE2{*right, RE2::Quiet}));
    if (operation == "version" || operation == "semver")
        return matches_versions(*left, *right, operation == "semver");
    const std::vector<std::string> present = items_of(*left, ','), asked = items_of(*right, ',');
    const auto is_present = [&](const std::string& item) {
        return std::ranges::count(present, item) > 0;
    };
    if (operation == "set_contains_any") return answer_for(std::ranges::any_of(asked, is_present));
    return answer_for(operation.starts_with("set_contains") &&
                      std::ranges::all_of(asked, is_present));
}

bool is_in_reach(const schema::Job& job, const schema::Node& node) {
    if (job.node_pool() != "all" && job.node_pool() != node.node_pool()) return false;
    return job.datacenters().empty() ||
           std::ranges::any_of(job.datacenters(), [&](const std::string& one) {
               return matches_wildcards(one, node.datacenter());
           });
}

}  // namespace drover::sim::model
