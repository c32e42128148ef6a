// Runs an `alloc exec` command in a container. The runtime upgrades the start request's connection
// to the command's streams, so each session has its own connection and thread.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <thread>

#include "drivers/shared/container/runtime/runtime_api.hpp"
#include "drivers/shared/container/runtime/runtime_connection.hpp"
#include "drivers/shared/plugin/exec_session.hpp"

namespace drover::drivers {

class RuntimeExec : public ExecSession {
public:
    [[nodiscard]] static Result<std::unique_ptr<ExecSession>> start(RuntimeApi& engine,
                                                                    const std::string& container,
                                                                    const ExecCommand& command,
                                                                    ExecReceiver receiver);
    ~RuntimeExec() override;

    void write(std::string_view input) override;
    void interrupt() override;
    void close_input() override;
    void resize(int rows, int columns) override;

private:
    RuntimeExec(RuntimeApi& engine, std::string id, bool has_terminal, ExecReceiver receiver);

    [[nodiscard]] Result<void> connect();
    void run(std::string begun);
    void receive(std::string& pending);
    void report_end();
    void kill();

    RuntimeApi& runtime_;
    const std::string path_;
    const bool has_terminal_;
    ExecReceiver receiver_;
    RuntimeConnection connection_;
    std::atomic<bool> over_{false};      // the command has exited
    std::atomic<bool> unwanted_{false};  // the session is being destroyed; no more callbacks
    std::thread thread_;
};

}  // namespace drover::drivers
