#include "agent/rpc/dial_until_joined.hpp"

#include <gtest/gtest.h>

namespace drover::agent {
namespace {

using std::chrono::milliseconds;

io::Handshake someone() {
    io::Handshake handshake;
    handshake.protocol_min = handshake.protocol_max = 1;
    return handshake;
}

TEST(JoinDialer, succeeds_when_any_address_answers) {
    io::TransportOptions options;
    options.self = someone();
    options.listen = "127.0.0.1:0";
    const auto server = *io::Transport::start(std::move(options), {});
    const auto contact =
        *JoinDialer::start({"127.0.0.1:1", server->address()}, someone(), milliseconds{1});
    EXPECT_TRUE(contact->wait(1'000'000));
}

TEST(JoinDialer, fails_after_the_attempt_limit_with_the_reasons) {
    const auto contact =
        *JoinDialer::start({"127.0.0.1:1", "127.0.0.1:2"}, someone(), milliseconds{1});
    const auto met = contact->wait(3);
    ASSERT_FALSE(met);
    EXPECT_EQ(met.error().message,
              "127.0.0.1:1: Connection refused; 127.0.0.1:2: Connection refused");
}

TEST(JoinDialer, reports_the_result_of_each_address) {
    io::TransportOptions options;
    options.self = someone();
    options.self.node = "a server";
    options.listen = "127.0.0.1:0";
    const auto server = *io::Transport::start(std::move(options), {});
    const auto contact =
        *JoinDialer::start({"127.0.0.1:1", server->address()}, someone(), std::chrono::minutes{1});
    const auto meetings = contact->dial_each();
    ASSERT_EQ(meetings.size(), 2U);
    EXPECT_EQ(meetings[0].failure, "Connection refused");
    EXPECT_EQ(meetings[1].failure, "");
    EXPECT_EQ(meetings[1].node, "a server");
}

TEST(JoinLimit, ends_with_its_owner) {
    bool vain = false;
    {
        const JoinLimit limit{*JoinDialer::start({"127.0.0.1:1"}, someone(), milliseconds{1}),
                              1'000'000, [&](const std::string&) { vain = true; }};
    }
    EXPECT_FALSE(vain);
}

}  // namespace
}  // namespace drover::agent
