// Runs `alloc exec` sessions in the tasks of this node. Driver calls block, so each session has its
// own thread, which writes the command's input.
#pragma once

#include <functional>
#include <memory>

#include "agent/streams/exec_stream.hpp"
#include "drivers/shared/plugin/exec_session.hpp"

namespace drover::agent {

class ExecSessions {
public:
    // Starts the command through the task's driver. The call may block.
    using Begin =
        std::function<Result<std::unique_ptr<drivers::ExecSession>>(drivers::ExecReceiver)>;

    ExecSessions();
    // Ends all sessions and waits for their threads.
    ~ExecSessions();
    ExecSessions(const ExecSessions&) = delete;
    ExecSessions& operator=(const ExecSessions&) = delete;

    [[nodiscard]] std::unique_ptr<ExecStream> run(Begin begin, CommandReceiver receiver);

private:
    struct Session;
    struct All;
    class Handle;
    const std::shared_ptr<All> all_;
};

}  // namespace drover::agent
