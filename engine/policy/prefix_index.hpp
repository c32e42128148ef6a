// A prefix index: finds every stored text that is a prefix of a name without scanning all texts.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace drover::acl {

class PrefixIndex {
public:
    struct Text {
        std::string text;
        std::size_t number;  // an id that the caller assigns
    };

    PrefixIndex() = default;
    explicit PrefixIndex(std::vector<Text> texts) : texts_{std::move(texts)} {
        std::ranges::stable_sort(texts_, {}, &Text::text);
        for (const Text& text : texts_) {
            std::size_t before = nearest_prefix_.size();
            while (before != 0 && !text.text.starts_with(texts_[before - 1].text)) {
                before = nearest_prefix_[before - 1];
            }
            nearest_prefix_.push_back(before);
        }
    }

    // Calls visit(number) for each stored text that is a prefix of `name`.
    template <class Visit>
    void visit(std::string_view name, Visit visit) const {
        const auto after = std::ranges::upper_bound(texts_, name, {}, &Text::text);
        for (auto at = static_cast<std::size_t>(after - texts_.begin()); at != 0;
             at = nearest_prefix_[at - 1]) {
            if (name.starts_with(texts_[at - 1].text)) visit(texts_[at - 1].number);
        }
    }

private:
    std::vector<Text> texts_;  // sorted
    // For each text, 1 + the index of the nearest earlier text that is a prefix of it, or 0 if
    // there is no such text. All prefixes of a name lie on one such chain, which starts at the last
    // text that does not sort after the name.
    std::vector<std::size_t> nearest_prefix_;
};

}  // namespace drover::acl
