#include "io/net/listen.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <thread>

namespace drover::io {
namespace {

TEST(Listen, waits_for_a_port_that_is_given_up_in_a_moment) {
    boost::asio::io_context context;
    boost::asio::ip::tcp::acceptor before{context};
    ASSERT_TRUE(listen_on(before, "127.0.0.1:0").has_value());
    const std::string where = text_of(before.local_endpoint());

    const std::jthread leaving{[&before] {
        std::this_thread::sleep_for(std::chrono::milliseconds{100});
        before.close();
    }};
    boost::asio::ip::tcp::acceptor after{context};
    const auto listening = listen_on(after, where);
    EXPECT_TRUE(listening.has_value()) << listening.error().message;
}

}  // namespace
}  // namespace drover::io
