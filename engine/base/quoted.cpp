#include "engine/base/quoted.hpp"

#include "engine/base/text.hpp"

namespace drover {

std::string quoted(std::string_view text) {
    constexpr std::size_t size_max = 80;
    std::string result{"\""};
    for (const char c : repaired_utf8(cut_text(text, size_max))) {
        result += static_cast<unsigned char>(c) < 0x20 ? '?' : c;
    }
    return result + (text.size() > size_max ? "...\"" : "\"");
}

}  // namespace drover
