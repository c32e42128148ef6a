// Tests the parsers for TZif files and for the POSIX TZ rules in their footers.
#include "io/time_zones/zone_file.hpp"

#include <absl/time/time.h>
#include <gtest/gtest.h>

#include "io/time_zones/time_zones.hpp"
#include "io/time_zones/zone_rule.hpp"

namespace drover::io {
namespace {

constexpr std::int64_t hour = 3600;
constexpr std::int64_t day = 24 * hour;

TEST(ZoneFile, every_installed_zone_matches_abseil) {
    const TimeZones zones = read_time_zones();
    if (zones.empty()) GTEST_SKIP() << "this machine has no time zone database (package tzdata)";
    for (const auto& [name, zone] : zones) {
        absl::TimeZone other;
        ASSERT_TRUE(absl::LoadTimeZone(name, &other)) << name;
        for (std::size_t i = 0; i < zone.size(); ++i) {
            const std::int64_t from = zone[i].from_s;
            ASSERT_EQ(other.At(absl::FromUnixSeconds(from)).offset, zone[i].offset_s)
                << name << " at " << from;
            // The offset must stay the same until the next transition.
            const std::int64_t end = i + 1 < zone.size() ? zone[i + 1].from_s : 4'102'444'800;
            ASSERT_EQ(other.At(absl::FromUnixSeconds(end - 1)).offset, zone[i].offset_s)
                << name << " before " << end;
            ASSERT_EQ(other.At(absl::FromUnixSeconds(from + (end - from) / 2)).offset,
                      zone[i].offset_s)
                << name << " between " << from << " and " << end;
        }
    }
}

TEST(ZoneFile, rules_support_every_date_format) {
    struct Row {
        const char* rule;
        std::int64_t to_summer, to_usual;  // seconds since the start of 2024 (a leap year) in UTC
    };
    const std::int64_t year = 1'704'067'200;
    for (const Row& row :
         {Row{"AAA0BBB,J60/0,J61/0", 60 * day, 61 * day - hour},
          Row{"AAA0BBB,59/0,60/0", 59 * day, 60 * day - hour},
          Row{"AAA-2BBB,M2.5.4,M3.1.5/-1:30", 59 * day, 59 * day + 39 * hour / 2},
          Row{"<-03>3<-02>2:30,0/25,J365/167", 28 * hour, 365 * day + 339 * hour / 2},
          Row{"AAA0BBB,M10.1.0/2,M4.1.0/3", 279 * day + 2 * hour, 97 * day + 2 * hour}}) {
        const auto changes = changes_by_rule(row.rule, 2024, 2024);
        ASSERT_TRUE(changes) << row.rule;
        ASSERT_EQ(changes->size(), 2U) << row.rule;
        const bool summer_first = row.to_summer < row.to_usual;
        EXPECT_EQ((*changes)[summer_first ? 0 : 1].from_s - year, row.to_summer) << row.rule;
        EXPECT_EQ((*changes)[summer_first ? 1 : 0].from_s - year, row.to_usual) << row.rule;
    }
}

TEST(ZoneFile, malformed_rules_are_rejected) {
    for (const char* text :
         {"", "AA0", "AAA", "AAA0BBB", "AAA0BBB,M3.5.0", "AAA0BBB,M13.1.0,J1", "AAA0BBB,M3.6.0,J1",
          "AAA0BBB,J0,J1", "AAA0BBB,1,366", "<AAA0", "AAA0BBB,1,2,3", "AAA168"}) {
        EXPECT_FALSE(changes_by_rule(text, 2024, 2024)) << text;
    }
}

TEST(ZoneFile, a_damaged_file_is_rejected) {
    std::string file = "TZif2" + std::string(15, '\0') + std::string(16, '\0') +
                       std::string("\0\0\0\1\0\0\0\0", 8) + std::string(6, '\0');
    file += file + "\nUTC0\n";
    ASSERT_TRUE(parse_zone_file(file));
    for (std::size_t size = 0; size < file.size(); ++size) {
        EXPECT_FALSE(parse_zone_file(std::string_view{file}.substr(0, size))) << size;
    }
    file.back() = 'x';
    EXPECT_FALSE(parse_zone_file(file));
}

}  // namespace
}  // namespace drover::io
