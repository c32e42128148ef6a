// What is said of the counts of a job's groups: by whoever changes one, and by whoever only has
// something to tell.
#include <algorithm>

#include "engine/schema/job.pb.h"
#include "engine/schema/scaling.pb.h"
#include "engine/state/apply/apply.hpp"

namespace drover::state {

namespace {

constexpr int events_max = 20;  // of each group

const schema::TaskGroup* find_group(const schema::Job& job, const std::string& name) {
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (group.name() == name) return &group;
    }
    return nullptr;
}

schema::GroupScalingEvents& events_of(schema::JobScalingEvents& row, const std::string& group) {
    auto& groups = *row.mutable_groups();
    const auto named = [&](const auto& one) { return one.group() == group; };
    if (std::ranges::none_of(groups, named)) {
        groups.Add()->set_group(group);
        std::ranges::sort(groups, {}, [](const auto& one) { return one.group(); });
    }
    return *std::ranges::find_if(groups, named);
}

}  // namespace

void add_scaling_event(Context& context, const schema::Job& job, const schema::ScalingNote& note) {
    const JobKey key = key_of(job);
    const auto* const stored = context.tables().of<ScalingEvents>().find(key);
    auto row = stored != nullptr ? std::make_shared<schema::JobScalingEvents>(**stored)
                                 : std::make_shared<schema::JobScalingEvents>();
    row->set_namespace_(key.namespace_);
    row->set_job_id(key.id);
    row->set_modify_index(context.index());
    auto& events = *events_of(*row, note.group()).mutable_events();
    schema::ScalingEvent& event = *events.Add();
    event = note.event();
    event.set_create_index(context.index());
    const schema::TaskGroup* const group = find_group(job, note.group());
    event.set_previous_count(group != nullptr ? group->count() : 0);
    std::rotate(events.begin(), events.end() - 1, events.end());
    if (events.size() > events_max) events.RemoveLast();
    context.write.put<ScalingEvents>(std::move(row));
}

Result<void> apply_body(Context& context, const schema::ScalingNote& body) {
    const JobPtr job = context.job({body.namespace_(), body.job_id()});
    if (!job || find_group(*job, body.group()) == nullptr) {
        return fail(Errc::not_found, "job \"" + body.job_id() + "\" in namespace \"" +
                                         body.namespace_() + "\" has no group \"" + body.group() +
                                         "\" any more: nothing was noted");
    }
    add_scaling_event(context, *job, body);
    return {};
}

std::span<const Applier> scaling_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::note_scaling>(schema::Entry::kNoteScaling),
    };
    return table;
}

}  // namespace drover::state
