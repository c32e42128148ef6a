#include "engine/templates/gaps.hpp"

#include <algorithm>
#include <tuple>

namespace drover::templates {

// Failed lookups are listed first, because they need an operator's attention.
std::string missing_text(Gaps gaps) {
    constexpr std::size_t names_max = 3;
    std::ranges::stable_sort(gaps, {}, [](const Gap& gap) {
        return std::tuple<bool, bool, const std::string&>{!gap.state.failure, !gap.is_answered(),
                                                          gap.name};
    });
    const auto twice = std::ranges::unique(gaps, {}, &Gap::name);
    gaps.erase(twice.begin(), twice.end());
    std::string text = "Missing: ";
    for (std::size_t i = 0; i < std::min(gaps.size(), names_max); ++i)
        text += (i == 0 ? "" : ", ") + gaps[i].name;
    if (gaps.size() > names_max)
        text += ", and " + std::to_string(gaps.size() - names_max) + " more";
    if (const auto& failure = gaps.front().state.failure) text += ": " + failure->message;
    return text;
}

}  // namespace drover::templates
