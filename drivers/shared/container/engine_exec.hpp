// A further command in a container. The engine turns the connection that starts it into its input
// and output, so each has a connection and a thread of its own for as long as it runs.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <thread>

#include "drivers/shared/container/engine_api.hpp"
#include "drivers/shared/container/engine_connection.hpp"
#include "drivers/shared/plugin/exec_session.hpp"

namespace drover::drivers {

class EngineExec : public ExecSession {
public:
    [[nodiscard]] static Result<std::unique_ptr<ExecSession>> start(EngineApi& engine,
                                                                    const std::string& container,
                                                                    const ExecCommand& command,
                                                                    ExecReceiver receiver);
    ~EngineExec() override;

    void write(std::string_view input) override;
    void interrupt() override;
    void close_input() override;
    void resize(int rows, int columns) override;

private:
    EngineExec(EngineApi& engine, std::string id, bool has_terminal, ExecReceiver receiver);

    [[nodiscard]] Result<void> connect();
    void run(std::string begun);
    void receive(std::string& pending);
    void report_end();
    void kill();

    EngineApi& engine_;
    const std::string path_;
    const bool has_terminal_;
    ExecReceiver receiver_;
    EngineConnection connection_;
    std::atomic<bool> over_{false};      // the command has ended
    std::atomic<bool> unwanted_{false};  // nobody receives any more
    std::thread thread_;
};

}  // namespace drover::drivers
