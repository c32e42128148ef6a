// One address has so many connections and no more.
#include "io/net/connection_limit.hpp"

#include <gtest/gtest.h>

namespace drover::io {
namespace {

using boost::asio::ip::make_address;

TEST(Seats, are_taken_by_address_and_given_back) {
    Seats seats{2};
    auto first = seats.take(make_address("10.0.0.1"));
    const auto second = seats.take(make_address("::ffff:10.0.0.1"));
    EXPECT_TRUE(first && second);
    EXPECT_FALSE(seats.take(make_address("10.0.0.1")));
    EXPECT_TRUE(seats.take(make_address("10.0.0.2"))) << "another address has its own";
    first.reset();
    EXPECT_TRUE(seats.take(make_address("10.0.0.1")));
}

TEST(Seats, are_not_counted_for_this_machine_or_without_a_limit) {
    Seats one{1}, any{0};
    const auto here = one.take(make_address("127.0.0.1"));
    EXPECT_TRUE(here && one.take(make_address("127.0.0.1")) && one.take(make_address("::1")));
    const auto other = one.take(make_address("127.0.0.2"));
    EXPECT_TRUE(other && !one.take(make_address("127.0.0.2")));
    const auto there = any.take(make_address("10.0.0.1"));
    EXPECT_TRUE(there && any.take(make_address("10.0.0.1")));
}

}  // namespace
}  // namespace drover::io
