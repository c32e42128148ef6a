// See task_events.hpp.
#include "engine/schema/objects/task_events.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/schema/allocation.pb.h"

namespace drover::schema {
namespace {

struct Usual {
    TaskEvent whole;
    std::string whole_bytes;
    std::string short_bytes;  // of the type alone
};

Usual usual(const char* type, const char* text) {
    Usual made;
    made.whole.set_type(type);
    made.short_bytes = made.whole.SerializeAsString();
    made.whole.set_display_message(text);
    made.whole_bytes = made.whole.SerializeAsString();
    return made;
}

// One whose text is the event's own message, and a detail too.
Usual usual_with_message(const char* type, const char* text) {
    Usual made = usual(type, text);
    made.whole.set_message(text);
    StringPair& detail = *made.whole.add_details();
    detail.set_key("message");
    detail.set_value(text);
    made.whole_bytes = made.whole.SerializeAsString();
    return made;
}

const Usual* find_usual(std::string_view type) {
    static const std::vector<Usual> all{
        usual("Received", "Task received by client"),
        usual_with_message("Task Setup", "Building Task Directory"),
        usual("Started", "Task started by client"),
        usual("Killed", "Task successfully killed"),
        usual("Leader Task Dead", "Leader Task in Group dead"),
        usual("Main Tasks Dead", "Main tasks in the group died"),
    };
    const auto found =
        std::ranges::find_if(all, [type](const Usual& one) { return one.whole.type() == type; });
    return found == all.end() ? nullptr : &*found;
}

// Whatever else an event says keeps it as it is.
template <class Change>
void change_usual(Allocation& allocation, const Change& change) {
    for (TaskState& state : *allocation.mutable_task_states()) {
        for (TaskEvent& event : *state.mutable_events()) {
            const Usual* const like = find_usual(event.type());
            if (like == nullptr) continue;
            const std::int64_t time = event.time();
            event.clear_time();
            change(event, event.SerializeAsString(), *like);
            event.set_time(time);
        }
    }
}

}  // namespace

const TaskEvent& usual_event(std::string_view type) {
    const Usual* const found = find_usual(type);
    ENSURE(found != nullptr);
    return found->whole;
}

void shorten_task_events(Allocation& allocation) {
    change_usual(allocation, [](TaskEvent& event, const std::string& bytes, const Usual& like) {
        if (bytes != like.whole_bytes) return;
        event.Clear();
        event.set_type(like.whole.type());
    });
}

void show_task_events(Allocation& allocation) {
    change_usual(allocation, [](TaskEvent& event, const std::string& bytes, const Usual& like) {
        if (bytes == like.short_bytes) event = like.whole;
    });
}

}  // namespace drover::schema
