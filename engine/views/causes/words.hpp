// Small pieces of the sentences that views contain.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::views {

// Returns "1 node" or "3 nodes".
[[nodiscard]] std::string counted(std::int64_t count, std::string_view noun);
// Returns "300 MiB", "1.5 GiB" or "879 GiB".
[[nodiscard]] std::string mib_text(std::int64_t mib);
// Returns "next try in 9 min", or "next try now" if no time is left.
[[nodiscard]] std::string retry_text(Duration left);
// Returns the text on one line, shortened to the length of a long sentence.
[[nodiscard]] std::string one_sentence(std::string_view text);

// Returns "a, b, c".
template <class Items, class Name = std::identity>
[[nodiscard]] std::string listed(const Items& items, Name name = {}) {
    std::string text;
    for (const auto& item : items)
        text.append(text.empty() ? "" : ", ").append(std::invoke(name, item));
    return text;
}

}  // namespace drover::views
