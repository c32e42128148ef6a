// The delays of exponential backoff, also at the ends of their ranges.
#include "engine/base/backoff.hpp"

#include <gtest/gtest.h>

namespace drover {
namespace {

TEST(Backoff, doubles_from_the_first_delay_up_to_the_bound) {
    const Duration first{3}, most{20};
    EXPECT_EQ(backoff_delay(first, most, 0), first);
    EXPECT_EQ(backoff_delay(first, most, 1), first);
    EXPECT_EQ(backoff_delay(first, most, 3), Duration{12});
    EXPECT_EQ(backoff_delay(first, most, 4), most);
    EXPECT_EQ(backoff_delay(most, first, 1), first);
    EXPECT_EQ(backoff_delay(Duration{}, most, UINT32_MAX), Duration{});
    EXPECT_EQ(backoff_delay(first, Duration::max(), UINT32_MAX), Duration::max());
}

}  // namespace
}  // namespace drover
