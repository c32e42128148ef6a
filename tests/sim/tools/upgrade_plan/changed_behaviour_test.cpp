// Tests which objects the upgrade plan names.
#include "sim/tools/upgrade_plan/changed_behaviour.hpp"

#include <gtest/gtest.h>

#include "engine/schema/entry.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/state.hpp"

namespace drover::sim {
namespace {

using Names = std::vector<std::string>;

class ChangedBehaviourTest : public testing::Test {
protected:
    void apply(schema::Entry entry) {
        entry.set_type(static_cast<std::uint32_t>(entry.body_case()));
        entry.set_level(state::level_of_contents(entry));
        const auto result = state_.apply(state_.applied_index() + 1, entry);
        ASSERT_EQ(result.outcome, state::Applied::done) << result.error.message;
    }

    void add_job_with_sidecar(const char* id, bool has_proxy, bool is_checked) {
        schema::Entry entry;
        schema::Job& job = *entry.mutable_register_job()->mutable_job();
        job.set_namespace_("default");
        job.set_id(id);
        job.set_type("service");
        schema::TaskGroup& group = *job.add_task_groups();
        group.set_count(1);
        group.add_tasks()->set_kind(has_proxy ? "connect-proxy:web" : "");
        schema::Service& service = *group.add_services();
        service.set_name("web");
        auto& sidecar = *service.mutable_connect()->mutable_sidecar_service();
        sidecar.set_disable_default_tcp_check(!is_checked);
        apply(entry);
    }

    [[nodiscard]] Names named_for(std::string_view words) const {
        for (const ChangedBehaviour& one : changed_behaviour(state_.view())) {
            if (one.change.contains(words)) return one.names;
        }
        return {};
    }

    state::State state_;
};

TEST_F(ChangedBehaviourTest, NamesTheJobsWhoseSidecarIsChecked) {
    add_job_with_sidecar("checked", true, true);
    add_job_with_sidecar("declined", true, false);
    add_job_with_sidecar("older", false, true);
    EXPECT_EQ(named_for("its sidecar"), Names{"default/checked"});
    EXPECT_EQ(named_for("submitted again"), Names{"default/older"});
}

TEST_F(ChangedBehaviourTest, NamesTheQuotasThatANamespaceUses) {
    schema::Entry entry;
    for (const char* const name : {"unused", "used"}) {
        entry.mutable_change_quota()->mutable_quota()->set_name(name);
        apply(entry);
    }
    entry.mutable_change_namespace()->mutable_namespace_()->set_name("team");
    entry.mutable_change_namespace()->mutable_namespace_()->set_quota("used");
    apply(entry);
    EXPECT_EQ(named_for("keeps its room"), Names{"used"});
}

}  // namespace
}  // namespace drover::sim
