// Tests which blocked evaluations a change of a volume concerns.
#include <gtest/gtest.h>

#include "engine/control/evaluations/volume_waits.hpp"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using scheduler::testing::node_id;

class VolumeWait : public ::testing::Test {
protected:
    // The jobs 1 to 3 request CSI volumes, and the fourth a host volume.
    VolumeWait() {
        for (std::uint32_t number = 1; number <= 4; ++number) {
            schema::Job job = scheduler::testing::make_job("job", 1);
            schema::VolumeRequest& request = *job.mutable_task_groups(0)->add_volumes();
            request.set_type(number < 4 ? "csi" : "host");
            request.set_source("data-" + std::to_string(number));
            waits_.add(node_id(number), job);
        }
        auto plugins = std::make_shared<schema::CsiNode>();
        plugins->set_id(node_id(9).raw());
        plugins->set_modify_index(plugins_index);
        tables_.of<state::CsiNodes>().put(node_id(9), {plugins, {}});
        changes_.of<state::CsiNodes>().push_back(plugins);
    }

    void claim(const std::string& space, const std::string& volume) {
        auto row = std::make_shared<schema::CsiAttachment>();
        row->set_namespace_(space);
        row->set_volume_id(volume);
        changes_.of<state::CsiAttachments>().push_back(row);
    }

    std::set<Uuid> concerned_at(std::uint64_t index) {
        tables_.applied_index = index;
        return waits_.concerned_by(changes_,
                                   state::StateView{std::make_shared<state::Tables>(tables_)});
    }

    static constexpr std::uint64_t plugins_index = 7;
    VolumeWaits waits_;
    state::Tables tables_;
    state::Changes changes_;
};

TEST_F(VolumeWait, a_claim_concerns_only_the_users_of_its_volume) {
    claim("other", "data-1");
    claim("default", "data-2[12]");
    EXPECT_EQ(concerned_at(plugins_index + 1), std::set{node_id(2)});
    waits_.remove(node_id(2));
    EXPECT_TRUE(concerned_at(plugins_index + 1).empty());
}

TEST_F(VolumeWait, a_changed_plugin_concerns_all_users_of_csi) {
    EXPECT_EQ(concerned_at(plugins_index), (std::set{node_id(1), node_id(2), node_id(3)}));
}

}  // namespace
}  // namespace drover::control
