// What a running task is owed when its templates, tokens or identities change.
#pragma once

#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

struct Change {
    Duration splay{};
    bool restarts{}, is_rolling{};
    std::vector<std::string> actions{};  // names of signals, and commands of scripts
};

void files_changed(Task& task, const Change& change, Instant now);
void script_ended(Allocation& allocation, Task& task, const schema::ChangeScript& script,
                  bool has_failed, Instant now);
void identity_received(Task& task, const std::string& name, WallTime received,
                       const StepContext& context);

void judge_action(const Allocation& allocation, Task& task, const std::string& action,
                  StepContext& context);
void judge_renewal(Task& task, const std::string& name, StepContext& context);
void add_change_obligations(const Task& task, Obligation& obligation);

}  // namespace drover::sim::task_model
