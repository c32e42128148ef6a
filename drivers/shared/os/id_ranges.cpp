#include "drivers/shared/os/id_ranges.hpp"

#include <algorithm>
#include <charconv>

namespace drover::drivers {

std::optional<bool> is_in_ranges(std::string_view ranges, std::uint64_t wanted) {
    bool found = false;
    while (!ranges.empty()) {
        const std::size_t comma = std::min(ranges.find(','), ranges.size());
        const std::string_view range = ranges.substr(0, comma);
        ranges.remove_prefix(std::min(comma + 1, ranges.size()));
        std::uint64_t low = 0;
        const char* end = range.data() + range.size();
        auto parsed = std::from_chars(range.data(), end, low);
        std::uint64_t high = low;
        if (parsed.ec == std::errc{} && parsed.ptr != end && *parsed.ptr == '-') {
            parsed = std::from_chars(parsed.ptr + 1, end, high);
        }
        if (parsed.ec != std::errc{} || parsed.ptr != end || high < low) return std::nullopt;
        found = found || (low <= wanted && wanted <= high);
    }
    return found;
}

}  // namespace drover::drivers
