// The client engine on its thread, and the callers that wait for it: operators' requests and
// watches for a task's end. Between create() and stop(), any thread may use it. After stop(),
// inputs and callbacks are dropped.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/flight_recorder/recorded.hpp"
#include "agent/rpc/ask_server.hpp"
#include "agent/streams/file_stream.hpp"
#include "agent/streams/task_requests.hpp"
#include "engine/client/client.hpp"
#include "io/runtime/engine_thread.hpp"

namespace drover::agent {

class ClientEngine {
public:
    using Perform = std::function<void(client::Client&, std::vector<client::Effect>&)>;
    using OnDone = std::function<void(std::optional<Error>)>;

    // Inputs are queued until start(). `perform` receives the effects of each step.
    void create(Recorded<client::Client> engine, Perform perform);
    void start();
    void stop();

    void deliver(client::Input input);
    // Calls `visitor` on the engine's thread, between two steps.
    void inspect(const std::function<void(const client::Client&)>& visitor);
    // The callbacks that these two return may outlive this object.
    [[nodiscard]] std::function<void(client::Input)> input_sink();
    [[nodiscard]] OnReply on_engine_thread(OnReply then);

    // `on_done` is called once, on the engine's thread.
    void submit(std::function<client::Input(client::AskId)> input, OnDone on_done);
    void execute(const TaskRequest& request, OnDone on_done);
    // Completes a request. Call this on the engine's thread.
    void answer(client::AskId ask, std::optional<Error> error);

    // The result yields true once the task has ended and will not restart. The task is watched
    // while a copy of it exists. `on_end` runs on the engine's thread and must not block.
    [[nodiscard]] HasEnded watch_end(const Uuid& allocation, const std::string& task,
                                     std::function<void()> on_end = {});

private:
    using Thread = io::EngineThread<Recorded<client::Client>, client::Input, client::Effect>;
    struct EndWatch {
        Uuid allocation;
        std::string task;
        std::function<void()> on_end;
        std::atomic<bool> has_ended = false;
    };

    void check_end_watches(const client::Client& engine);

    // Only the engine's thread uses these three.
    std::map<client::AskId, OnDone> pending_;
    std::uint64_t last_request_{};
    std::vector<std::weak_ptr<EndWatch>> end_watches_;

    std::shared_ptr<Thread> thread_;  // a late response holds a weak reference
};

}  // namespace drover::agent
