// Events of tasks that say the same every time. Each start of a task brings three of them, and
// their texts would be most of what a server keeps of an allocation: they are stored as type and
// time. People are shown the texts.
#pragma once

#include <string_view>

namespace drover::schema {

class Allocation;
class TaskEvent;

// The detail of the event "Waiting" that holds the ID of the allocation whose end is awaited.
inline constexpr std::string_view holder_detail = "holder";

// As a node tells it, without its time. There must be one of this type: Received, Task Setup,
// Started, Killed, Leader Task Dead, Main Tasks Dead.
[[nodiscard]] const TaskEvent& usual_event(std::string_view type);

// Of the usual events, and no others, the texts are taken away and brought back.
void shorten_task_events(Allocation& allocation);
void show_task_events(Allocation& allocation);

}  // namespace drover::schema
