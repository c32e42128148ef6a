// Tests that a node stores and reports only valid UTF-8, and can open state that holds invalid
// text.
#include <gtest/gtest.h>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

void fail_start_with(ScriptedHost& host, const std::string& reason) {
    host.driver = ScriptedHost::Driver::holds;
    host.place_and_run(1, {});
    host.happened.emplace_back(TaskStartFailed{*host.held.begin(), reason, false});
    host.advance(seconds{2});
}

std::string reported_driver_error(ScriptedHost& host) {
    const schema::TaskState state = host.task_state(1, "web");
    for (const schema::TaskEvent& event : state.events()) {
        if (!event.driver_error().empty()) return event.driver_error();
    }
    return "";
}

TEST(InvalidText, an_event_is_repaired_and_cut_between_characters) {
    std::string reason = "cut\xd0 ";
    for (int i = 0; i < 10'000; ++i) reason += "日";
    ScriptedHost host;
    fail_start_with(host, reason);
    host.restart_agent();
    host.advance(seconds{2});
    const std::string reported = reported_driver_error(host);
    EXPECT_TRUE(reported.starts_with("cut\uFFFD 日"));
    EXPECT_TRUE(reported.ends_with("日..."));
    EXPECT_LE(reported.size(), (16U << 10) + 3);
    EXPECT_TRUE(
        schema::Allocation{}.ParseFromString(host.reports.at(id_of(1)).SerializeAsString()));
}

TEST(InvalidText, invalid_text_stored_by_an_earlier_release_can_be_opened) {
    ScriptedHost host;
    fail_start_with(host, "marker");
    std::string& record = host.durable.at(records::task_key(id_of(1), "web"));
    for (std::size_t at = 0; (at = record.find("marker")) != std::string::npos;)
        record[at + 5] = '\xd0';
    ASSERT_FALSE(schema::ClientTaskRecord{}.ParseFromString(record));
    host.restart_agent();
    host.advance(seconds{20});
    EXPECT_EQ(reported_driver_error(host), "marke\uFFFDD0");
}

TEST(InvalidText, a_fingerprint_is_repaired_before_it_is_sent) {
    ScriptedHost host;
    schema::Node node = *host.config.node;
    node.set_name("caf\xe9");
    host.config.node = std::make_shared<const schema::Node>(node);
    host.restart_agent();
    host.advance(seconds{2});
    EXPECT_EQ(host.registered_node.name(), "caf\uFFFDE9");
}

}  // namespace
}  // namespace drover::client
