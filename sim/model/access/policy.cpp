// See policy.hpp.
#include "sim/model/access/policy.hpp"

#include <vector>

namespace drover::sim::model::access {
namespace {

// Returns the braces, keywords and quoted texts. Blanks must separate the braces from the rest.
std::vector<std::string_view> policy_tokens(std::string_view text) {
    constexpr std::string_view separators = " \n=[],";
    std::vector<std::string_view> tokens;
    for (auto at = text.find_first_not_of(separators); at != text.npos;) {
        const std::size_t end = text.find_first_of(separators, at);
        tokens.push_back(text.substr(at, end - at));
        at = text.find_first_not_of(separators, end);
    }
    return tokens;
}

}  // namespace

void add_rules(std::string_view policy, Rules& rules) {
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
}

}  // namespace drover::sim::model::access
