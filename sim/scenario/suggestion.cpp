#include "sim/scenario/suggestion.hpp"

#include "engine/base/near.hpp"
#include "engine/base/strings.hpp"

namespace drover::sim {

std::string suggest(std::string_view word, const std::vector<std::string>& known,
                    std::string_view heading) {
    if (known.empty()) return {};
    word = word.substr(0, 60);
    if (const auto meant = closest(word, known)) return "; did you mean \"" + *meant + "\"?";
    return "; " + std::string{heading} + ": " + joined(known, ", ");
}

}  // namespace drover::sim
