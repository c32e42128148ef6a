// Checks that field_changes.cpp classifies every job field. A new field fails until it is
// classified.
#include "engine/scheduler/reconcile/field_changes.hpp"

#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>

#include <set>

#include "engine/schema/job.pb.h"

namespace drover::scheduler {
namespace {

void walk(const google::protobuf::Descriptor& message, std::set<std::string>& seen) {
    for (int i = 0; i < message.field_count(); ++i) {
        const auto* field = message.field(i);
        if (!seen.insert(field->full_name()).second) continue;
        const auto change = change_of(field->full_name());
        EXPECT_TRUE(change.has_value())
            << field->full_name() << " is new: say in field_changes.cpp what a change of it means";
        if (change != Change::by_parts) continue;
        ASSERT_NE(field->message_type(), nullptr) << field->full_name() << " has no parts";
        walk(*field->message_type(), seen);
    }
}

TEST(FieldChanges, are_decided_for_every_field_of_a_job) {
    std::set<std::string> seen;
    walk(*schema::Job::descriptor(), seen);
    walk(*schema::Service::descriptor(), seen);  // compared for Connect services
    for (const auto& field : classified_fields()) {
        EXPECT_TRUE(seen.contains(field)) << field << " is classified, and not in a job";
    }
    EXPECT_EQ(change_of("drover.schema.Task.nonsense"), std::nullopt);
    EXPECT_EQ(change_of("Task.user"), std::nullopt) << "full names alone";
}

}  // namespace
}  // namespace drover::scheduler
