// Stores the signals and scripts that a task's changed files call for. See task_runner.hpp.
#include "engine/client/task/task_runner.hpp"
#include "engine/schema/task.pb.h"

namespace drover::client {

void TaskRunner::store_changes(schema::ClientTaskRecord& record) const {
    for (const FileNews& change : file_news_) {
        for (const std::string& signal : change.signals) record.add_pending_signals(signal);
        for (const ScriptPtr& script : change.scripts) *record.add_pending_scripts() = *script;
    }
}

// The rest of the splay is skipped.
void TaskRunner::restore_changes(const schema::ClientTaskRecord& record, Instant now) {
    const auto& signals = record.pending_signals();
    FileNews change{now, false, {signals.begin(), signals.end()}, {}};
    for (const schema::ChangeScript& script : record.pending_scripts())
        change.scripts.push_back(std::make_shared<const schema::ChangeScript>(script));
    if (!change.signals.empty() || !change.scripts.empty()) file_news_.push_back(std::move(change));
}

}  // namespace drover::client
