#include "engine/views/causes/words.hpp"

#include <algorithm>

#include "engine/base/text.hpp"

namespace drover::views {

std::string counted(std::int64_t count, std::string_view noun) {
    return std::to_string(count) + ' ' + std::string{noun} + (count == 1 ? "" : "s");
}

std::string mib_text(std::int64_t mib) {
    if (mib < 1024) return std::to_string(mib) + " MiB";
    const std::int64_t tenths = (mib * 10 + 512) / 1024;
    if (tenths >= 100 || tenths % 10 == 0) return std::to_string((mib + 512) / 1024) + " GiB";
    return std::to_string(tenths / 10) + '.' + std::to_string(tenths % 10) + " GiB";
}

std::string retry_text(Duration left) {
    const std::int64_t seconds = std::chrono::duration_cast<std::chrono::seconds>(left).count();
    if (seconds <= 0) return "next try now";
    if (seconds < 120) return "next try in " + std::to_string(seconds) + " s";
    if (seconds < 7200) return "next try in " + std::to_string(seconds / 60) + " min";
    return "next try in " + std::to_string(seconds / 3600) + " h";
}

std::string one_sentence(std::string_view text) {
    constexpr std::size_t bytes_max = 400;
    std::string line = clean_text(text, bytes_max);
    std::ranges::replace_if(line, [](unsigned char c) { return c < ' '; }, ' ');
    return text.size() > bytes_max ? line + "..." : line;
}

}  // namespace drover::views
