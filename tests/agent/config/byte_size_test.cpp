#include "agent/config/blocks/byte_size.hpp"

#include <gtest/gtest.h>

namespace drover::agent {
namespace {

TEST(ByteSize, takes_decimal_and_binary_units_in_any_case) {
    EXPECT_EQ(parse_byte_size("0"), 0);
    EXPECT_EQ(parse_byte_size("512B"), 512);
    EXPECT_EQ(parse_byte_size("10g"), 10'000'000'000);
    EXPECT_EQ(parse_byte_size("4.1MB"), 4'100'000);
    EXPECT_EQ(parse_byte_size("1.5 GiB"), std::int64_t{3} << 29);
    EXPECT_EQ(parse_byte_size("2Pi"), std::int64_t{2} << 50);
}

TEST(ByteSize, refuses_everything_else) {
    for (const char* text :
         {"", "GB", "-1", "1,5GB", "1e3", "nan", "inf", "1 000", "5iB", "1GBs", "8192PiB"})
        EXPECT_EQ(parse_byte_size(text), std::nullopt) << text;
}

}  // namespace
}  // namespace drover::agent
