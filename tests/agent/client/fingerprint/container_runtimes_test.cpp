// Tests the fingerprint of container runtimes that start and stop while the agent runs.
#include "agent/client/fingerprint/container_runtimes.hpp"

#include <gtest/gtest.h>

#include "engine/schema/node.pb.h"

namespace drover::agent {
namespace {

using Health = drivers::DriverFingerprint::Health;

std::string attribute(const schema::Node& node, const std::string& name) {
    for (const auto& pair : node.attributes()) {
        if (pair.key() == name) return pair.value();
    }
    return "none";
}

TEST(ContainerRuntimes, TheNodeReportsARuntimeThatStartsAndStops) {
    schema::Node node;
    node.add_drivers()->set_name("docker");
    node.add_drivers()->set_name("raw_exec");
    auto& other = *node.add_attributes();
    other.set_key("driver.dockerish");
    other.set_value("1");
    const RuntimeFingerprints came{
        {"docker",
         {Health::healthy, "Healthy", {{"driver.docker", "1"}, {"driver.docker.version", "20"}}}}};
    EXPECT_TRUE(update_runtimes(node, came));
    EXPECT_TRUE(node.drivers(0).detected() && node.drivers(0).healthy());
    EXPECT_EQ(attribute(node, "driver.docker.version"), "20");
    EXPECT_FALSE(update_runtimes(node, came)) << "nothing has changed";

    EXPECT_TRUE(update_runtimes(node, {{"docker", {Health::undetected, "no answer", {}}}}));
    EXPECT_FALSE(node.drivers(0).detected());
    EXPECT_EQ(attribute(node, "driver.docker"), "none");
    EXPECT_EQ(attribute(node, "driver.dockerish"), "1");
}

}  // namespace
}  // namespace drover::agent
