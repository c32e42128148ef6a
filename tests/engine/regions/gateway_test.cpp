// Tests what the gateway refuses, and whom it trusts. Scenarios test its protocols.
#include "engine/regions/gateway.hpp"

#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include "engine/schema/request.pb.h"

namespace drover::regions {
namespace {

// Returns the error of the gateway's response, or says how it passed the request on.
std::string outcome_at_gateway(const std::string& text, Origin origin) {
    auto request = std::make_shared<schema::Request>();
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, request.get())) << text;
    if (origin == Origin::user && !needs_gateway(*request, "east")) return "bypassed";
    Gateway gateway{{"east", "", "", true}, {}, 1};
    std::vector<Effect> effects;
    const Input input = RequestReceived{1, request, origin};
    gateway.step({}, {}, state::StateView{}, true, {&input, 1}, effects);
    EXPECT_FALSE(gateway.next_deadline()) << "a single region needs no timer";
    if (const auto* const ask = std::get_if<AskLocal>(&effects.at(0)))
        return ask->as_server ? "as server" : "as caller";
    return std::get<Respond>(effects.at(0)).response->failure().message();
}

TEST(Gateway, refuses_the_requests_of_servers_from_users) {
    for (const char* const text :
         {"query { replication {} }", "query { rollouts {} }", "check_only: true register_job {}",
          "change_region {}", "advance_deployment {}", "set_authority { authority { epoch: 9 } }",
          "register_job { job { multiregion { rollout {} } } }",
          "region: 'west' query { replication {} }"}) {
        EXPECT_TRUE(outcome_at_gateway(text, Origin::user).starts_with("Permission denied"))
            << text;
    }
    EXPECT_EQ(outcome_at_gateway("region: 'east' register_job {}", Origin::user), "bypassed");
}

TEST(Gateway, lets_another_region_read_only_rollouts_without_a_token) {
    EXPECT_EQ(outcome_at_gateway("query { rollouts {} }", Origin::region), "as server");
    for (const char* const text :
         {"query { replication {} }", "set_authority { authority { epoch: 9 } }",
          "authentication { vouched { server: true } } collect_garbage {}"}) {
        EXPECT_EQ(outcome_at_gateway(text, Origin::region), "as caller") << text;
    }
    EXPECT_TRUE(outcome_at_gateway("change_region {}", Origin::region).starts_with("Permission"));
}

TEST(Gateway, keeps_nodes_and_members_in_their_region) {
    for (const std::string text :
         {"register_node {}", "register_server {}", "query { members {} }"}) {
        EXPECT_TRUE(outcome_at_gateway(text, Origin::region).starts_with("No path")) << text;
        EXPECT_TRUE(
            outcome_at_gateway("region: 'west' " + text, Origin::user).contains("is in \"east\""));
    }
}

TEST(Gateway, ends_a_loop_between_regions) {
    EXPECT_TRUE(outcome_at_gateway("region_hops: 5 upsert_namespace {}", Origin::region)
                    .starts_with("the regions disagree"));
}

}  // namespace
}  // namespace drover::regions
