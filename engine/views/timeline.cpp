#include "engine/views/timeline.hpp"

#include "engine/schema/evaluation.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/views/causes/allocation_causes.hpp"
#include "engine/views/causes/words.hpp"

namespace drover::views {
namespace {

using schema::TimelineEvent;

constexpr std::size_t rows_of_each_source = 8, timeline_events_max = 40;

TimelineEvent timeline_event(std::int64_t time, const char* source, std::string_view text,
                             std::string_view id = {}, bool is_failure = false) {
    TimelineEvent event;
    event.set_time(time);
    event.set_source(source);
    event.set_text(one_sentence(text));
    event.set_id(std::string{id});
    event.set_is_failure(is_failure);
    return event;
}

TimelineEvent evaluation_event(const schema::Evaluation& one) {
    const bool has_unplaced = !one.failed_tg_allocs().empty();
    std::string text = status_of(one) == schema::EvaluationStatus::complete
                           ? "Scheduled"
                           : "Scheduling is " + one.status();
    if (status_of(one) == schema::EvaluationStatus::failed) text = "Scheduling failed";
    if (has_unplaced) text = "Not everything was placed";
    return timeline_event(one.create_time(), "evaluation", text + " (" + one.triggered_by() + ')',
                          one.id(),
                          has_unplaced || status_of(one) == schema::EvaluationStatus::failed);
}

// Each healthy allocation of a deployment causes an evaluation.
bool is_routine(const schema::Evaluation& one) {
    return status_of(one) == schema::EvaluationStatus::canceled ||
           (one.triggered_by() == "deployment-watcher" &&
            status_of(one) == schema::EvaluationStatus::complete && one.failed_tg_allocs().empty());
}

void add_task_events(const state::AllocationRow& row, std::vector<TimelineEvent>& events) {
    for (const schema::TaskState& task : row.body.task_states()) {
        bool is_stopping = false;
        for (const schema::TaskEvent& one : task.events()) {
            if (one.type() == "Received" || one.type() == "Task Setup") continue;
            const bool is_failure = !is_stopping && !failure_text(one).empty();
            is_stopping = one.type() == "Killing" || one.type() == "Restart Signaled";
            events.push_back(
                timeline_event(one.time(), "task",
                               one.display_message().empty() ? one.type() : one.display_message(),
                               row.body.id(), is_failure));
            events.back().set_subject(task.task());
        }
    }
}

}  // namespace

TimelineEvent version_event(const schema::Job& job) {
    const std::string version = "Version " + std::to_string(job.version());
    TimelineEvent event =
        timeline_event(job.submit_time(), "version",
                       version + (job.stop() ? " stopped the job" : " was submitted"));
    event.set_namespace_(job.namespace_());
    event.set_subject(job.id());
    return event;
}

std::vector<TimelineEvent> job_timeline(const state::StateView& view, const schema::Job& job) {
    using schema::Deployment, schema::Evaluation;
    const state::JobKey key = state::key_of(job);
    std::vector<TimelineEvent> events;
    for (const state::JobPtr& version : view.job_versions(key))
        events.push_back(version_event(*version));
    for (const auto* one : latest<Evaluation>(view.evaluations_of(key), rows_of_each_source,
                                              &Evaluation::create_index)) {
        if (one->create_index() >= job.create_index() && !is_routine(*one))
            events.push_back(evaluation_event(*one));
    }
    for (const auto* one : latest<Deployment>(view.deployments_of(key), rows_of_each_source,
                                              &Deployment::create_index)) {
        if (one->job_create_index() == job.create_index())
            events.push_back(timeline_event(one->modify_time(), "deployment",
                                            one->status_description(), one->id(),
                                            status_of(*one) == schema::DeploymentStatus::failed));
    }
    const auto modify_index = [](const state::AllocationRow* row) {
        return row->body.modify_index();
    };
    for (const auto* row : latest<state::AllocationRow>(view.allocations_of(key),
                                                        rows_of_each_source, modify_index)) {
        if (row->job->create_index() == job.create_index()) add_task_events(*row, events);
    }
    std::ranges::stable_sort(events, {}, &TimelineEvent::time);
    std::ranges::reverse(events);
    events.resize(std::min(events.size(), timeline_events_max));
    return events;
}

}  // namespace drover::views
