// Destroys what an ended attempt of a task has left in its driver. See task_runner.hpp.
#include <utility>

#include "engine/client/task/task_runner.hpp"

namespace drover::client {

bool TaskRunner::destroy_attempt(Turn& turn) {
    if (handle_ && !std::exchange(is_destroying_, true)) {
        const TaskKey ended{allocation_, name_, *handle_attempt_};
        turn.ask(DestroyTask{ended, *handle_});
        if (!turn.config.confirms_cleanups) on(TaskDestroyed{ended}, turn);
    }
    return !handle_;
}

void TaskRunner::on(const TaskDestroyed& input, Turn& turn) {
    if (!is_destroying_ || input.key.attempt != handle_attempt_) return;
    is_destroying_ = false;
    handle_.reset();
    handle_attempt_.reset();
    if (!is<Announcing>() || !turn.config.confirms_cleanups) return;
    // The start waits for this write, or a restarted agent would clean up beside the new process.
    const StateWriteId write = save(schema::ClientTaskRecord::ANNOUNCED, turn);
    if (!may_have_process()) phase_ = Announcing{write};
}

}  // namespace drover::client
