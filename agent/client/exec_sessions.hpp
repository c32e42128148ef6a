// Runs `alloc exec` sessions in the tasks of this node. Driver calls block, so each session
// occupies a thread of the pool, which writes the command's input.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <stop_token>

#include "agent/streams/exec_stream.hpp"
#include "drivers/shared/plugin/exec_session.hpp"
#include "io/runtime/worker_pool.hpp"

namespace drover::agent {

class ExecSessions {
public:
    // Starts the command through the task's driver. The call may block.
    using Begin =
        std::function<Result<std::unique_ptr<drivers::ExecSession>>(drivers::ExecReceiver)>;

    ExecSessions() = default;
    ~ExecSessions() { stop(); }
    ExecSessions(const ExecSessions&) = delete;
    ExecSessions& operator=(const ExecSessions&) = delete;

    [[nodiscard]] std::unique_ptr<ExecStream> run(Begin begin, CommandReceiver receiver);
    // Ends all sessions and waits for them.
    void stop();

private:
    struct Session;
    class Handle;
    static constexpr unsigned commands_max = 256;

    std::stop_source closing_;
    std::atomic<unsigned> count_{};
    io::WorkerPool threads_{{.threads = commands_max}};
};

}  // namespace drover::agent
