// A table of rules keyed by glob patterns. The patterns are indexed by literal prefix or suffix, so
// a lookup tests only a few of them.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "engine/policy/glob.hpp"
#include "engine/policy/prefix_index.hpp"

namespace drover::acl {

template <class Value>
class RuleTable {
public:
    struct Rule {
        Glob name;
        Value value;
    };

    RuleTable() = default;
    explicit RuleTable(std::map<std::string, Value> rules) {
        std::vector<PrefixIndex::Text> prefixes, suffixes;
        for (auto& [name, value] : rules) {
            const Rule& rule = rules_.emplace_back(Rule{Glob{name}, std::move(value)});
            const std::string_view prefix = rule.name.prefix();
            if (prefix.empty()) {
                suffixes.push_back({reversed(rule.name.suffix()), rules_.size() - 1});
            } else {
                prefixes.push_back({std::string{prefix}, rules_.size() - 1});
            }
        }
        by_prefix_ = PrefixIndex{std::move(prefixes)};
        by_suffix_ = PrefixIndex{std::move(suffixes)};
    }

    // Calls visit(value) for each rule.
    template <class Visit>
    void visit(Visit visit) const {
        for (const Rule& rule : rules_) visit(rule.value);
    }

    // Calls visit(rule) for each rule whose name matches.
    template <class Visit>
    void visit_matches(std::string_view name, Visit visit) const {
        const auto visit_match = [&](std::size_t number) {
            if (rules_[number].name.matches(name)) visit(rules_[number]);
        };
        by_prefix_.visit(name, visit_match);
        by_suffix_.visit(reversed(name), visit_match);
    }

    // Returns the value of the exact match, or else of the closest pattern. Null if no rule
    // matches.
    [[nodiscard]] const Value* find(std::string_view name) const {
        const Rule* best = nullptr;
        visit_matches(name, [&](const Rule& rule) {
            if (best == nullptr || is_closer(rule, *best, name)) best = &rule;
        });
        return best == nullptr ? nullptr : &best->value;
    }

private:
    static std::string reversed(std::string_view text) { return {text.rbegin(), text.rend()}; }

    // If two patterns are equally close, the last in byte order wins, as in Nomad.
    static bool is_closer(const Rule& one, const Rule& other, std::string_view name) {
        const auto rank = [&](const Rule& rule) {
            return std::tuple{rule.name.pattern() == name, rule.name.literal_count(),
                              std::string_view{rule.name.pattern()}};
        };
        return rank(one) > rank(other);
    }

    std::vector<Rule> rules_;
    PrefixIndex by_prefix_;
    PrefixIndex by_suffix_;  // indexes the patterns that start with a star
};

}  // namespace drover::acl
