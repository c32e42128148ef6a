#include "engine/migration/snappy.hpp"

#include "engine/base/numbers.hpp"

namespace drover::migration {

std::optional<std::string> snappy_decoded(std::string_view block, std::size_t bytes_max) {
    bool is_whole = true;
    const auto take = [&](std::uint64_t count) {
        const std::string_view part = block.substr(0, count);
        is_whole = is_whole && part.size() == count;
        block.remove_prefix(part.size());
        return part;
    };
    const auto number = [&](std::uint64_t bytes) { return little_endian(take(bytes)); };
    std::uint64_t size = 0;
    for (std::uint64_t shift = 0, byte = 0x80; byte >= 0x80 && shift < 35; shift += 7) {
        byte = number(1);
        size |= (byte & 0x7fU) << shift;
    }
    std::string text;
    while (!block.empty() && text.size() < size && size <= bytes_max) {
        const std::uint64_t tag = number(1), kind = tag % 4, length = tag / 4;
        if (kind == 0) {  // a literal; the other kinds copy earlier output
            text += take(1 + (length < 60 ? length : number(length - 59)));
            continue;
        }
        const std::uint64_t distance =
            kind == 1 ? length / 8 * 256 + number(1) : number(2 * kind - 2);
        if (distance == 0 || distance > text.size()) return std::nullopt;
        for (auto count = kind == 1 ? length % 8 + 4 : length + 1; count > 0; --count)
            text += text[text.size() - distance];
    }
    if (!is_whole || !block.empty() || text.size() != size) return std::nullopt;
    return text;
}

}  // namespace drover::migration
