#include "io/time_zones/zone_file.hpp"

#include <array>
#include <cstdint>

#include "io/time_zones/zone_rule.hpp"

namespace drover::io {
namespace {

constexpr std::size_t zone_header_size = 44;
constexpr std::int64_t end_s = 4'102'444'800;  // 2100-01-01 00:00 UTC
constexpr int last_year = 2099;
constexpr std::size_t type_size = 6;

std::int64_t signed_big_endian(std::string_view bytes, std::size_t at, std::size_t size) {
    std::uint64_t value = 0;
    for (std::size_t i = 0; i < size; ++i) value = value << 8U | std::uint8_t(bytes[at + i]);
    const auto unused = static_cast<unsigned>(64 - 8 * size);
    return static_cast<std::int64_t>(value << unused) >> unused;  // sign-extend
}

// The element counts of a TZif data block, as given in its header.
struct Block {
    std::size_t utc_marks{}, standard_marks{}, leaps{}, times{}, types{}, letters{};
    std::size_t time_size{};

    [[nodiscard]] std::size_t size() const {
        return times * (time_size + 1) + types * type_size + letters + leaps * (time_size + 4) +
               standard_marks + utc_marks;
    }
};

std::optional<Block> read_header(std::string_view bytes, std::size_t time_size) {
    if (bytes.size() < zone_header_size || !bytes.starts_with("TZif")) return std::nullopt;
    std::array<std::size_t, 6> counts{};
    for (std::size_t i = 0; i < counts.size(); ++i) {
        const std::int64_t count = signed_big_endian(bytes, 20 + 4 * i, 4);
        if (count < 0 || count > 1'000'000) return std::nullopt;
        counts[i] = static_cast<std::size_t>(count);
    }
    const Block block{counts[0], counts[1], counts[2], counts[3], counts[4], counts[5], time_size};
    if (block.types == 0 || bytes.size() - zone_header_size < block.size()) return std::nullopt;
    return block;
}

// Appends a transition, unless it leaves the UTC offset unchanged.
void add(TimeZone& zone, const TimeZoneChange& change) {
    if (change.from_s >= end_s) return;
    if (change.from_s <= zone.back().from_s) {
        zone.back().offset_s = change.offset_s;
    } else if (change.offset_s != zone.back().offset_s) {
        zone.push_back(change);
    }
}

// Reads the explicit transitions, and sets `last_s` to the time of the last one.
std::optional<TimeZone> read_changes(const Block& block, std::string_view bytes,
                                     std::int64_t& last_s) {
    const std::size_t types_at = block.times * (block.time_size + 1);
    const auto offset_of = [&](std::size_t type) {
        return static_cast<std::int32_t>(signed_big_endian(bytes, types_at + type * type_size, 4));
    };
    TimeZone zone{{0, offset_of(0)}};
    for (std::size_t i = 0; i < block.times; ++i) {
        const std::size_t type = std::uint8_t(bytes[block.times * block.time_size + i]);
        if (type >= block.types) return std::nullopt;
        last_s = signed_big_endian(bytes, i * block.time_size, block.time_size);
        add(zone, {last_s, offset_of(type)});
    }
    return zone;
}

int year_of(std::int64_t second) {
    constexpr std::int64_t average_year_s = 31'556'952;
    return static_cast<int>(1970 + second / average_year_s);
}

}  // namespace

std::optional<TimeZone> parse_zone_file(std::string_view bytes) {
    auto block = read_header(bytes, 4);
    if (!block) return std::nullopt;
    // From version 2, a second block repeats the data with 64-bit times.
    const bool has_second = bytes[4] >= '2';
    if (has_second) {
        bytes.remove_prefix(zone_header_size + block->size());
        block = read_header(bytes, 8);
        if (!block) return std::nullopt;
    }
    bytes.remove_prefix(zone_header_size);
    std::int64_t last_s = 0;
    auto zone = read_changes(*block, bytes, last_s);
    if (!zone || !has_second) return zone;

    std::string_view rule = bytes.substr(block->size());
    if (!rule.starts_with('\n') || !rule.ends_with('\n') || rule.size() < 2) return std::nullopt;
    rule = rule.substr(1, rule.size() - 2);
    if (rule.empty() || last_s >= end_s) return zone;
    // The rule may add transitions in the year of the last explicit one.
    const int first_year = last_s > 0 ? year_of(last_s) - 1 : 1970;
    const auto later = changes_by_rule(rule, first_year, last_year);
    if (!later) return std::nullopt;
    for (const TimeZoneChange& change : *later) {
        if (change.from_s > last_s) add(*zone, change);
    }
    return zone;
}

}  // namespace drover::io
