// Placement of dynamic host volumes, and of the allocations that use them.
#include <gtest/gtest.h>

#include "engine/scheduler/feasible/fit.hpp"
#include "engine/scheduler/placement/volume_placement.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/query/query.hpp"
#include "engine/state/rules/host_volumes.hpp"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::scheduler::testing {
namespace {

class DynamicHostVolume : public ::testing::Test, protected Harness {
protected:
    DynamicHostVolume() {
        batches = true;
        for (const std::uint32_t number : {1U, 2U, 3U}) {
            schema::Node node = make_node(number);
            set_attribute(node, schema::volume_plugin_attribute("mkdir"), "1");
            set_attribute(node, schema::volume_space_attribute, "100");
            add(std::move(node));
        }
    }

    static schema::HostVolume volume_of(const std::string& name, std::int64_t bytes = 0) {
        schema::HostVolume volume;
        volume.set_namespace_("default");
        volume.set_name(name);
        volume.set_plugin_id("mkdir");
        volume.set_requested_capacity_min_bytes(bytes);
        for (const char* mode : {"single-node-writer", "single-node-single-writer"}) {
            auto& capability = *volume.add_requested_capabilities();
            capability.set_access_mode(mode);
            capability.set_attachment_mode("file-system");
        }
        return volume;
    }

    std::string create_on(std::uint32_t node, schema::HostVolume volume = volume_of("data")) {
        volume.set_id(node_id(++last_id_).raw());
        schema::Entry entry;
        schema::HostVolumeChange& change = *entry.mutable_change_host_volume();
        *change.mutable_create() = volume;
        change.add_candidates(node_id(node).raw());
        apply(entry);
        change.mutable_report()->set_node_id(node_id(node).raw());
        schema::HostVolumeReport& ready = *change.mutable_report()->add_reports();
        ready.set_volume_id(volume.id());
        ready.set_modify_index(view().applied_index());
        ready.set_is_ready(true);
        apply(entry);
        return volume.id();
    }

    static schema::Job writer(const std::string& id, int count,
                              const std::string& mode = "single-node-single-writer") {
        schema::Job job = make_job(id, count);
        schema::VolumeRequest& request = *group_of(job).add_volumes();
        request.set_name("data");
        request.set_source("data");
        request.set_access_mode(mode);
        request.set_sticky(id == "sticky");
        return job;
    }

    static std::string reasons_in(const schema::SchedulerOutput& output) {
        std::string all;
        for (const auto& failed : output.evaluation().failed_tg_allocs()) {
            for (const auto& pair : failed.value().constraint_filtered()) all += pair.key() + ";";
        }
        return all;
    }

private:
    std::uint32_t last_id_ = 100;
};

TEST_F(DynamicHostVolume, goes_to_the_least_loaded_node_with_room_and_a_free_name) {
    create_on(1, volume_of("a", 70));
    create_on(2, volume_of("b", 20));
    create_on(3, volume_of("c", 10));
    EXPECT_EQ(nodes_for_volume(view(), volume_of("d", 31)).value(),
              (std::vector{node_id(3).raw(), node_id(2).raw()}));
    EXPECT_EQ(nodes_for_volume(view(), volume_of("c", 81)).error().message,
              "could not place volume \"c\": on 1 node, a volume of that name exists; on 2 nodes, "
              "the volumes directory has too little capacity left");
}

TEST_F(DynamicHostVolume, has_one_writer_if_either_asks_for_that) {
    create_on(1);
    run(writer("alone", 2));
    EXPECT_EQ(live("alone").size(), 1U);
    EXPECT_TRUE(reasons_in(run(writer("shared", 2, "")))
                    .starts_with("host volume data has another writer"));
    create_on(2);
    evaluate("shared");
    evaluate("alone");
    EXPECT_EQ(live("shared").size(), 2U);
    EXPECT_EQ(live("alone").size(), 1U);
}

TEST_F(DynamicHostVolume, is_refused_to_the_second_of_two_concurrent_plans) {
    create_on(1);
    register_job(writer("late", 1));
    const schema::Plan late = dry(make_evaluation("late")).plan();
    EXPECT_TRUE(refusals(view(), late).empty());
    run(writer("early", 1));
    EXPECT_EQ(refusals(view(), late)[node_id(1)], "host volume has another writer");
}

TEST_F(DynamicHostVolume, needs_the_capability_and_the_namespace_of_the_job) {
    schema::Entry entry;
    entry.mutable_change_namespace()->mutable_namespace_()->set_name("other");
    apply(entry);
    schema::HostVolume foreign = volume_of("data");
    foreign.set_namespace_("other");
    create_on(1, foreign);
    EXPECT_EQ(reasons_in(run(writer("a", 1))), "missing compatible host volumes;");
    create_on(2);
    EXPECT_TRUE(reasons_in(run(writer("b", 1, "single-node-multi-writer")))
                    .starts_with("host volume data lacks the capability single-node-multi-writer"));
}

TEST_F(DynamicHostVolume, stays_with_an_allocation_that_is_updated_in_place) {
    const std::string id = create_on(1);
    schema::Job job = writer("db", 1);
    run(job);
    job.set_priority(60);
    EXPECT_EQ(desired(run(job)).in_place_update(), 1U);
    EXPECT_EQ(live("db").at(0)->body.allocated_resources().shared().volumes().at(0).volume_id(),
              id);
}

TEST_F(DynamicHostVolume, holds_a_sticky_allocation_until_it_is_deleted) {
    const std::string first = create_on(1);
    run(writer("sticky", 1));
    create_on(2);
    set_status(1, "down");
    EXPECT_TRUE(reasons_in(evaluate("sticky")).ends_with("on host volume data of node node-1;"));
    schema::Entry entry;
    entry.mutable_change_host_volume()->mutable_remove()->set_volume_id(first);
    entry.mutable_change_host_volume()->mutable_remove()->set_force(true);
    apply(entry);
    evaluate("sticky");
    EXPECT_EQ(live("sticky").at(0)->node_id, node_id(2));
    EXPECT_EQ(view().tables().of<state::VolumeClaims>().size(), 1U);
    deregister("sticky", true);
    EXPECT_EQ(view().tables().of<state::VolumeClaims>().size(), 0U);
}

TEST_F(DynamicHostVolume, a_node_is_sent_only_the_volumes_that_changed) {
    const std::string known = create_on(1, volume_of("known"));
    schema::Query query;
    query.mutable_node_work()->set_node_id(node_id(1).raw());
    query.mutable_node_work()->set_known_index(view().applied_index());
    create_on(1, volume_of("new"));
    schema::Response for_earlier_release, response;
    state::query(view(), "*", query, for_earlier_release);
    EXPECT_EQ(for_earlier_release.allocations().host_volumes_size(), 2);
    query.mutable_node_work()->set_keeps_volumes(true);
    state::query(view(), "*", query, response);
    EXPECT_EQ(response.allocations().host_volumes_size(), 1);
    EXPECT_EQ(response.allocations().unchanged_volumes(), known);
}

}  // namespace
}  // namespace drover::scheduler::testing
