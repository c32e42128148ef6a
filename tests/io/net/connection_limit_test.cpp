// Tests the limit on connections per remote address.
#include "io/net/connection_limit.hpp"

#include <gtest/gtest.h>

namespace drover::io {
namespace {

using boost::asio::ip::make_address;

TEST(ConnectionLimit, counts_per_address_and_releases_slots) {
    ConnectionLimit limit{2};
    auto first = limit.take(make_address("10.0.0.1"));
    const auto second = limit.take(make_address("::ffff:10.0.0.1"));
    EXPECT_TRUE(first && second);
    EXPECT_FALSE(limit.take(make_address("10.0.0.1")));
    EXPECT_TRUE(limit.take(make_address("10.0.0.2"))) << "another address has its own";
    first.reset();
    EXPECT_TRUE(limit.take(make_address("10.0.0.1")));
}

TEST(ConnectionLimit, exempts_localhost_and_treats_zero_as_unlimited) {
    ConnectionLimit one{1}, any{0};
    const auto here = one.take(make_address("127.0.0.1"));
    EXPECT_TRUE(here && one.take(make_address("127.0.0.1")) && one.take(make_address("::1")));
    const auto other = one.take(make_address("127.0.0.2"));
    EXPECT_TRUE(other && !one.take(make_address("127.0.0.2")));
    const auto there = any.take(make_address("10.0.0.1"));
    EXPECT_TRUE(there && any.take(make_address("10.0.0.1")));
}

}  // namespace
}  // namespace drover::io
