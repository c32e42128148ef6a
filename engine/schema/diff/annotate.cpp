// What a change does to running allocations, in words beside the diff.
#include <charconv>
#include <map>
#include <string_view>

#include "engine/schema/diff/diff.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/pairs.hpp"

namespace drover::schema {

namespace {

constexpr const char* forces_create = "forces create";
constexpr const char* forces_destroy = "forces destroy";
constexpr const char* forces_in_place = "forces in-place update";
constexpr const char* forces_destructive = "forces create/destroy update";

std::int64_t number_of(const std::string& text) {
    std::int64_t value = 0;
    std::from_chars(text.data(), text.data() + text.size(), value);
    return value;
}

// Nothing stands for 0: all of a new group is created.
void annotate_count(TaskGroupDiff& group) {
    for (FieldDiff& field : *group.mutable_fields()) {
        const std::int64_t before = number_of(field.old()), after = number_of(field.new_());
        if (field.name() != "Count" || before == after) continue;
        field.add_annotations(after > before ? forces_create : forces_destroy);
    }
}

// These an agent takes over while the task runs.
bool in_place(const ObjectDiff& object) {
    if (object.name() == "LogConfig") {
        for (const FieldDiff& field : object.fields()) {
            if (field.name() == "Disabled" && field.type() != "None") return false;
        }
        return true;
    }
    return object.name() == "Service" || object.name() == "Constraint" ||
           object.name() == "Affinity" || object.name() == "Spread";
}

void annotate_task(const TaskGroupDiff& group, TaskDiff& task) {
    if (task.type() == "None") return;
    if (group.type() == "Added") return task.add_annotations(forces_create);
    if (group.type() == "Deleted") return task.add_annotations(forces_destroy);
    // Allocations that run cannot win or lose a task.
    bool destructive = task.type() != "Edited";
    for (const FieldDiff& field : task.fields()) {
        destructive = destructive || (field.type() != "None" && field.name() != "KillTimeout");
    }
    for (const ObjectDiff& object : task.objects()) {
        destructive = destructive || (object.type() != "None" && !in_place(object));
    }
    task.add_annotations(destructive ? forces_destructive : forces_in_place);
}

void annotate_updates(TaskGroupDiff& group, const DesiredUpdates& updates) {
    struct Row {
        const char* name;
        std::uint64_t count;
    };
    const Row rows[]{{"canary", updates.canary()},
                     {"create", updates.place()},
                     {"create/destroy update", updates.destructive_update()},
                     {"destroy", updates.stop()},
                     {"ignore", updates.ignore()},
                     {"in-place update", updates.in_place_update()},
                     {"migrate", updates.migrate()},
                     {"preemptions", updates.preemptions()}};
    for (const Row& row : rows) {
        if (row.count == 0) continue;
        add_pair(*group.mutable_updates(), row.name, static_cast<std::int64_t>(row.count));
    }
}

}  // namespace

void annotate(JobDiff& diff, const PlanAnnotations& annotations) {
    std::map<std::string_view, const DesiredUpdates*> by_group;
    for (const DesiredUpdates& updates : annotations.desired_tg_updates()) {
        by_group.emplace(updates.group(), &updates);
    }
    for (TaskGroupDiff& group : *diff.mutable_task_groups()) {
        const auto updates = by_group.find(group.name());
        if (updates != by_group.end()) annotate_updates(group, *updates->second);
        annotate_count(group);
        for (TaskDiff& task : *group.mutable_tasks()) annotate_task(group, task);
    }
}

}  // namespace drover::schema
