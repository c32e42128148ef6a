// The usual events of tasks without their texts, and with them again.
#include "engine/schema/objects/task_events.hpp"

#include <gtest/gtest.h>

#include "engine/schema/allocation.pb.h"

namespace drover::schema {
namespace {

constexpr const char* usual_types[]{"Received", "Task Setup",       "Started",
                                    "Killed",   "Leader Task Dead", "Main Tasks Dead"};

TaskEvent at(TaskEvent event, std::int64_t time) {
    event.set_time(time);
    return event;
}

TEST(TaskEvents, that_are_usual_rest_as_type_and_time) {
    Allocation allocation;
    auto& state = *allocation.add_task_states();
    std::int64_t time = 0;
    for (const char* type : usual_types) *state.add_events() = at(usual_event(type), ++time);
    const Allocation whole = allocation;
    shorten_task_events(allocation);
    time = 0;
    for (const auto& event : allocation.task_states(0).events()) {
        TaskEvent bare;
        bare.set_type(usual_types[time]);
        EXPECT_EQ(event.SerializeAsString(), at(bare, ++time).SerializeAsString());
    }
    show_task_events(allocation);
    EXPECT_EQ(allocation.SerializeAsString(), whole.SerializeAsString());
}

TEST(TaskEvents, that_say_anything_else_stay_as_they_are) {
    Allocation allocation;
    auto& events = *allocation.add_task_states()->mutable_events();
    *events.Add() = usual_event("Received");
    events.rbegin()->set_display_message("Reçu");
    *events.Add() = usual_event("Task Setup");
    events.rbegin()->set_message("Downloading Artifacts");
    *events.Add() = usual_event("Started");
    events.rbegin()->add_details()->set_key("pid");
    *events.Add() = usual_event("Killed");
    events.rbegin()->GetReflection()->MutableUnknownFields(&*events.rbegin())->AddVarint(99, 1);
    events.Add()->set_type("Terminated");
    const std::string whole = allocation.SerializeAsString();
    shorten_task_events(allocation);
    EXPECT_EQ(allocation.SerializeAsString(), whole);
    show_task_events(allocation);
    EXPECT_EQ(allocation.SerializeAsString(), whole);
}

}  // namespace
}  // namespace drover::schema
