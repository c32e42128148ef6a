// Tests which objects the upgrade plan names.
#include "sim/upgrade_plan/changed_behaviour.hpp"

#include <gtest/gtest.h>

#include "engine/schema/csi.pb.h"

namespace drover::sim {
namespace {

TEST(ChangedBehaviour, NamesExclusiveVolumesWhoseProviderIsNotKnownToFence) {
    const auto tables = std::make_shared<state::Tables>();
    const auto node = std::make_shared<schema::CsiNode>();
    const auto add = [&](const char* id, const char* provider, const char* mode) {
        schema::CsiInfo& plugin = *node->add_plugins();
        plugin.set_plugin_id(id);
        plugin.set_provider(provider);
        const auto volume = std::make_shared<schema::CsiVolume>();
        volume->set_namespace_("default");
        volume->set_id(id);
        volume->set_plugin_id(id);
        volume->add_requested_capabilities()->set_access_mode(mode);
        tables->of<state::CsiVolumes>().put({"default", id}, {volume, std::nullopt});
    };
    add("cloud", "ebs.csi.aws.com", "single-node-writer");
    add("exclusive", "csi.example.com", "single-node-writer");
    add("shared", "csi.example.com", "multi-node-multi-writer");
    tables->of<state::CsiNodes>().put(Uuid{}, {node, std::nullopt});

    const auto changes = changed_behaviour(state::StateView{tables});
    const auto volumes = std::ranges::find(changes, "volume", &ChangedBehaviour::kind);
    ASSERT_NE(volumes, changes.end());
    EXPECT_EQ(volumes->names, std::vector<std::string>{"default/exclusive"});
}

}  // namespace
}  // namespace drover::sim
