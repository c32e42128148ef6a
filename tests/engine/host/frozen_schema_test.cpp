// The promise that makes releases live together: what a release could say is understood for ever.
// No field of it is renumbered, given another type, moved, or taken away.
#include <gtest/gtest.h>

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "engine/host/host.h"
#include "sim/world/releases/releases.hpp"
#include "sim/world/releases/schema_comparison.hpp"

namespace drover::host {
namespace {

namespace fs = std::filesystem;
using Lines = std::vector<std::string>;

class FrozenSchema : public testing::TestWithParam<fs::path> {
protected:
    void SetUp() override {
        const auto read = sim::read_schema(GetParam());
        ASSERT_TRUE(read) << read.error().message;
        then = *read;
    }

    google::protobuf::DescriptorProto& message(const std::string& name) {
        for (auto& file : *then.mutable_file()) {
            for (auto& one : *file.mutable_message_type()) {
                if (one.name() == name && file.package() == "drover.schema") return one;
            }
        }
        throw std::invalid_argument{name};
    }
    [[nodiscard]] Lines broken() const { return sim::broken_fields(then, sim::current_schema()); }
    [[nodiscard]] Lines ungated() const {
        return sim::ungated_entries(then, sim::level_of_release(GetParam().stem().string()));
    }

    sim::Schema then;
};

TEST_P(FrozenSchema, every_field_of_the_release_is_understood_today) {
    int fields = 0;
    for (const auto& file : then.file()) {
        if (file.package().starts_with("google.")) continue;
        for (const auto& one : file.message_type()) fields += one.field_size();
    }
    EXPECT_GT(fields, 500);
    EXPECT_EQ(broken(), Lines{});
}

TEST_P(FrozenSchema, every_later_entry_type_stands_behind_a_later_level) {
    EXPECT_EQ(ungated(), Lines{});
}

// The check itself: each of these is what must never happen, and is found.
TEST_P(FrozenSchema, a_field_that_was_renumbered_or_changed_its_type_is_found) {
    message("JobDeregistration").mutable_field(1)->set_number(99);
    message("DeploymentStatusUpdate")
        .mutable_field(2)
        ->set_type(google::protobuf::FieldDescriptorProto::TYPE_BYTES);
    EXPECT_EQ(broken(),
              (Lines{"drover.schema.JobDeregistration.job_id had number 99 and has 2",
                     "drover.schema.DeploymentStatusUpdate.description was bytes and is string"}));
}

TEST_P(FrozenSchema, two_fields_of_one_type_that_changed_places_are_found) {
    message("JobDeregistration").mutable_field(0)->set_number(2);
    message("JobDeregistration").mutable_field(1)->set_number(1);
    EXPECT_EQ(broken().size(), 2U);
}

TEST_P(FrozenSchema, a_field_that_was_dropped_is_found) {
    message("JobDeregistration").mutable_field(1)->set_number(99);
    message("JobDeregistration").mutable_field(1)->set_name("job_name");
    EXPECT_EQ(broken(), Lines{"drover.schema.JobDeregistration.job_name is gone"});
}

TEST_P(FrozenSchema, a_new_entry_type_without_a_gate_is_found) {
    auto& fields = *message("Entry").mutable_field();
    fields.erase(std::find_if(fields.begin(), fields.end(),
                              [](const auto& field) { return field.name() == "reap"; }));
    ASSERT_EQ(ungated().size(), 1U);
    EXPECT_TRUE(ungated().front().starts_with("the entry type reap is new"));
}

std::vector<fs::path> recorded() {
    std::vector<fs::path> found;
    for (const auto& entry : fs::directory_iterator{DROVER_FROZEN_SCHEMAS}) {
        if (entry.path().extension() == ".protoset") found.push_back(entry.path());
    }
    std::sort(found.begin(), found.end());
    return found;
}

// A function table is a layout: what 0.1.0 had stays where it was, and more may follow.
TEST(FrozenTable, the_functions_of_the_first_release_stay_where_they_were) {
    constexpr std::size_t first = 16;  // after abi_version, table_size and release
    const std::vector<std::size_t> offsets{
        offsetof(drover_engine_table, create),         offsetof(drover_engine_table, step),
        offsetof(drover_engine_table, next_deadline),  offsetof(drover_engine_table, copy),
        offsetof(drover_engine_table, digest),         offsetof(drover_engine_table, status),
        offsetof(drover_engine_table, view),           offsetof(drover_engine_table, destroy),
        offsetof(drover_engine_table, query),          offsetof(drover_engine_table, plan),
        offsetof(drover_engine_table, write_snapshot), offsetof(drover_engine_table, release_view),
        offsetof(drover_engine_table, free_buffer),    offsetof(drover_engine_table, free_step)};
    for (std::size_t i = 0; i < offsets.size(); ++i) {
        EXPECT_EQ(offsets[i], first + i * sizeof(void (*)())) << i;
    }
    EXPECT_EQ(drover_engine_table_v1()->abi_version, 1U);
}

INSTANTIATE_TEST_SUITE_P(Releases, FrozenSchema, testing::ValuesIn(recorded()),
                         [](const testing::TestParamInfo<fs::path>& file) {
                             std::string name = file.param.stem();
                             std::replace(name.begin(), name.end(), '.', '_');
                             return name;
                         });

}  // namespace
}  // namespace drover::host
