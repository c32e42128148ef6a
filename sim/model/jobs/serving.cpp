#include "sim/model/jobs/serving.hpp"

#include <algorithm>

namespace drover::sim::model {
namespace {

bool keeps_running(const schema::Task& task) {
    return !task.has_lifecycle() || task.lifecycle().sidecar();
}

std::vector<schema::Service> services_of(const schema::TaskGroup& group, bool of_hooks) {
    std::vector<schema::Service> all{group.services().begin(), group.services().end()};
    for (const schema::Task& task : group.tasks()) {
        if (of_hooks || keeps_running(task))
            all.insert(all.end(), task.services().begin(), task.services().end());
    }
    return all;
}

bool has_running_tasks(const Instance& one) {
    return std::ranges::all_of(one->task_states(), [&](const schema::TaskState& state) {
        const auto task = std::ranges::find(one.group().tasks(), state.task(), &schema::Task::name);
        const bool has_finished =
            one.job->type().ends_with("batch") && state.state() == "dead" && !state.failed();
        return task == one.group().tasks().end() || !keeps_running(*task) ||
               (state.state() == "running" && !is_being_killed(state)) || has_finished;
    });
}

// The catalog keeps only the worst result of a service, which may be that of an ignored check.
bool ignores_a_check(const schema::TaskGroup& group) {
    return std::ranges::any_of(services_of(group, true), [](const schema::Service& service) {
        return std::ranges::count(service.checks(), "ignore", &schema::ServiceCheck::on_update) > 0;
    });
}

}  // namespace

bool is_being_killed(const schema::TaskState& task) {
    bool is_signalled = false;
    for (const schema::TaskEvent& event : task.events()) {
        if (event.type() == "Started") is_signalled = false;
        if (event.type() == "Killing" && event.kill_reason().empty()) is_signalled = true;
        if (event.type() == "Pausing") is_signalled = true;
    }
    return is_signalled;
}

bool serves(const JobRecords& records, const Instance& one) {
    if (!one.is_wanted() || !one.is("running") || !has_running_tasks(one)) return false;
    bool is_listed = false, fails_in_catalog = false;
    for (const auto& entry : records.catalog) {
        if (entry->alloc_id() != one->id()) continue;
        is_listed = true;
        fails_in_catalog = fails_in_catalog || entry->health() == entry->PENDING ||
                           entry->health() == entry->FAILING;
    }
    if (!is_listed && one->service_sequence() != 0 &&
        std::ranges::count(services_of(one.group(), false), "nomad", &schema::Service::provider) >
            0)
        return false;
    if (one->has_check_results()) return one->check_results().pass();
    return !fails_in_catalog || ignores_a_check(one.group());
}

}  // namespace drover::sim::model
