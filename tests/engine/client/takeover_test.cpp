// Tests a node between its takeover from Nomad and the release of its cluster.
#include "engine/client/handover/takeover.hpp"

#include <gtest/gtest.h>

#include "engine/schema/objects/node_attributes.hpp"
#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

struct TakenOver : testing::Test {
    TakenOver() {
        host.place_and_run(1, {});
        schema::ClientAgentRecord agent;
        agent.ParseFromString(host.durable.at(records::agent_key()));
        agent.set_takeover(schema::ClientAgentRecord::ADOPTED);
        host.durable[records::agent_key()] = agent.SerializeAsString();
    }
    [[nodiscard]] std::string attribute(const char* key) const {
        return std::string{schema::attribute_of(host.registered_node, key)};
    }
    void learn_that_import_is_held(bool is_held) {
        host.is_import_held = is_held;
        host.publish();
        host.advance(minutes{1});
    }

    ScriptedHost host;
};

TEST_F(TakenOver, registers_again_after_the_import) {
    host.restart_agent();
    host.advance(minutes{1});
    EXPECT_EQ(attribute(takeover_unchecked_attribute), "true");
    learn_that_import_is_held(true);
    EXPECT_EQ(attribute(takeover_unchecked_attribute), "");
    EXPECT_TRUE(host.runs(1, "web"));
}

TEST_F(TakenOver, reports_what_it_has_not_adopted_and_starts_it_only_after_the_release) {
    host.place(2, {}).set_client_status("running");
    host.restart_agent();
    learn_that_import_is_held(true);
    EXPECT_EQ(attribute(takeover_missing_attribute), id_of(2).text());
    EXPECT_FALSE(host.runs(2, "web"));
    learn_that_import_is_held(false);
    EXPECT_EQ(attribute(takeover_missing_attribute), "");
    EXPECT_TRUE(host.runs(2, "web"));
}

}  // namespace
}  // namespace drover::client
