// A node moves on from a server that turns out to belong to another region.
#include "engine/client/node/failover.hpp"

#include <gtest/gtest.h>

#include "engine/schema/request.pb.h"

namespace drover::client {
namespace {

// Returns what the node does after the first of two servers has refused the request.
Failover::Effects after_refusal_by_region(const std::shared_ptr<schema::Request>& request) {
    Failover failover{ServerChoice{{"foreign", "own"}}};
    Failover::Effects effects;
    failover.ask(1, request, {}, effects);
    const auto refusal = std::make_shared<schema::Response>();
    refusal->mutable_failure()->set_message(R"(No path to region "global")");
    effects.clear();
    failover.answered(1, "foreign", refusal, effects);
    EXPECT_FALSE(failover.has_server());
    return effects;
}

TEST(Failover, registers_with_the_next_server) {
    const auto request = std::make_shared<schema::Request>();
    request->mutable_register_node();
    EXPECT_EQ(std::get<Failover::Send>(after_refusal_by_region(request).at(0)).server, "own");
}

TEST(Failover, passes_the_refusal_on_to_a_caller_who_named_the_region) {
    const auto request = std::make_shared<schema::Request>();
    request->mutable_query();
    EXPECT_TRUE(std::get<Failover::Reply>(after_refusal_by_region(request).at(0)).response);
}

}  // namespace
}  // namespace drover::client
