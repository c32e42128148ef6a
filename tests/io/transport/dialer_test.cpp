// Tests which addresses a Dialer reports as answering, and when it gives up.
#include "io/transport/dialer.hpp"

#include <gtest/gtest.h>

namespace drover::io {
namespace {

using std::chrono::milliseconds;
using Until = DialPlan::Until;

TransportOptions dialling_options() {
    TransportOptions options;
    options.self.protocol_min = options.self.protocol_max = 1;
    return options;
}

std::unique_ptr<Transport> listening_server() {
    TransportOptions options = dialling_options();
    options.self.node = "a server";
    options.listen = "127.0.0.1:0";
    return *Transport::start(std::move(options), {});
}

TEST(Dialer, succeeds_when_any_address_answers) {
    const auto server = listening_server();
    const DialPlan plan{
        {"127.0.0.1:1", server->address()}, Until::one_answers, milliseconds{1}, 1'000'000};
    EXPECT_TRUE(dial(dialling_options(), plan).and_then(any_answer));
}

TEST(Dialer, fails_after_the_attempt_limit_with_the_reasons) {
    const DialResults results =
        *dial(dialling_options(),
              {{"127.0.0.1:1", "127.0.0.1:2"}, Until::one_answers, milliseconds{1}, 3});
    for (const DialResult& one : results) EXPECT_GE(one.failures, 3U);
    EXPECT_EQ(any_answer(results).error().message,
              "127.0.0.1:1: Connection refused; 127.0.0.1:2: Connection refused");
}

TEST(Dialer, reports_the_result_of_each_address) {
    const auto server = listening_server();
    const DialResults results =
        *dial(dialling_options(), {{"127.0.0.1:1", server->address()}, Until::all_are_known});
    ASSERT_EQ(results.size(), 2U);
    EXPECT_EQ(results[0].failure, "Connection refused");
    EXPECT_EQ(results[1].peer.value_or(Handshake{}).node, "a server");
}

TEST(Dialer, reports_an_empty_list_at_once) { EXPECT_TRUE(dial(dialling_options(), {})->empty()); }

TEST(Dialer, ends_with_its_owner) {
    bool is_done = false;
    EXPECT_TRUE(Dialer::start(dialling_options(),
                              {{"127.0.0.1:1"}, Until::one_answers, milliseconds{1}, 1'000'000},
                              [&](const DialResults&) { is_done = true; }));
    EXPECT_FALSE(is_done);
}

}  // namespace
}  // namespace drover::io
