// Commands that run in tasks of this node. Their drivers block, so each has a thread that feeds it.
#pragma once

#include <functional>
#include <memory>

#include "agent/streams/exec_stream.hpp"
#include "drivers/shared/plugin/exec_session.hpp"

namespace drover::agent {

class TaskCommands {
public:
    // Has a driver start it; may block.
    using Begin =
        std::function<Result<std::unique_ptr<drivers::ExecSession>>(drivers::ExecReceiver)>;

    TaskCommands();
    // Ends them all, and waits for that.
    ~TaskCommands();
    TaskCommands(const TaskCommands&) = delete;
    TaskCommands& operator=(const TaskCommands&) = delete;

    [[nodiscard]] std::unique_ptr<RunningCommand> run(Begin begin, CommandReceiver receiver);

private:
    struct One;
    struct All;
    class Handle;
    const std::shared_ptr<All> all_;
};

}  // namespace drover::agent
