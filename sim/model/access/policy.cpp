#include "sim/model/access/policy.hpp"

#include <vector>

namespace drover::sim::model::access {
namespace {

// Returns the braces, keywords and quoted texts. Blanks must separate the braces from the rest.
std::vector<std::string_view> policy_tokens(std::string_view text) {
    std::vector<std::string_view> tokens;
    tokens.reserve(text.size() / 4);
    for (std::size_t start = 0, at = 0; at <= text.size(); ++at) {
        const char sign = at < text.size() ? text[at] : ' ';
        if (sign != ' ' && sign != '\n' && sign != '=' && sign != '[' && sign != ']' && sign != ',')
            continue;
        if (at > start) tokens.push_back(text.substr(start, at - start));
        start = at + 1;
    }
    return tokens;
}

Rules rules_of(std::string_view policy) {
    Rules rules;
    std::vector<RuleName> open_blocks;
    std::string keyword, text;
    for (const std::string_view token : policy_tokens(policy)) {
        if (token == "{") {
            open_blocks.push_back(open_blocks.empty()
                                      ? RuleName{keyword, text, ""}
                                      : RuleName{"variables", open_blocks.front().label, text});
            if (keyword != "variables") rules.try_emplace(open_blocks.back());
        } else if (token == "}") {
            open_blocks.pop_back();
        } else if (token.starts_with('"')) {
            text = token.substr(1, token.size() - 2);
            if (keyword == "policy") rules[open_blocks.back()] += "policy=" + text + " ";
            if (keyword == "capabilities") rules[open_blocks.back()] += text + " ";
        } else {
            keyword = token;
            text.clear();
        }
    }
    return rules;
}

}  // namespace

void add_rules(std::string_view policy, Rules& rules) {
    constexpr std::size_t cached_max = 64;
    thread_local std::map<std::string, Rules, std::less<>> cache;
    if (cache.size() > cached_max) cache.clear();
    auto parsed = cache.find(policy);
    if (parsed == cache.end()) parsed = cache.emplace(policy, rules_of(policy)).first;
    for (const auto& [name, words] : parsed->second) rules[name] += words;
}

}  // namespace drover::sim::model::access
