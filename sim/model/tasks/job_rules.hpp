// What single attributes of a job mean for its tasks.
#pragma once

#include <optional>

#include "engine/base/time.hpp"
#include "engine/schema/job.pb.h"

namespace drover::sim::task_model {

[[nodiscard]] inline bool is_main(const schema::Task& task) {
    return task.lifecycle().hook().empty();
}
[[nodiscard]] inline bool is_prestart(const schema::Task& task) {
    return task.lifecycle().hook() == std::string_view{"prestart"};
}
[[nodiscard]] inline bool is_poststop(const schema::Task& task) {
    return task.lifecycle().hook() == std::string_view{"poststop"};
}
[[nodiscard]] inline bool is_sidecar(const schema::Task& task) {
    return task.lifecycle().sidecar() && !is_poststop(task);
}
[[nodiscard]] inline bool is_batch(const schema::Job& job) { return job.type().ends_with("batch"); }

// Whether the task is done once it exits with 0.
[[nodiscard]] bool runs_to_completion(const schema::Job& job, const schema::Task& task);
// A task is stopped only after all tasks of a lower rank have ended.
[[nodiscard]] int stop_rank(const schema::Task& task);
[[nodiscard]] Duration kill_timeout(const schema::Task& task);
// Returns zero if the group has no such limit.
[[nodiscard]] Duration stop_on_client_after(const schema::TaskGroup& group);
// Returns nullopt if the time zone is not UTC, or if no start or no end is left.
[[nodiscard]] std::optional<bool> is_outside_schedule(const schema::Task& task, WallTime wall);

}  // namespace drover::sim::task_model
