// The thread that steps a server's engines, and whether it runs. The other parts of the host
// deliver their results here. It is stopped before their threads are, and destroyed after them, so
// a result that comes late is dropped.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "agent/flight_recorder/recorded.hpp"
#include "engine/control/backups/snapshot_schedule.hpp"
#include "engine/control/keys/key_rotator.hpp"
#include "engine/regions/gateway.hpp"
#include "engine/server/boundary.hpp"
#include "engine/server/server.hpp"
#include "io/runtime/engine_thread.hpp"

namespace drover::agent {

// The key rotator, the gateway and the snapshot schedule share the server's thread and timer.
struct ServerEngines {
    Recorded<server::Server> server;
    control::KeyRotator keys;
    regions::Gateway gateway;
    std::optional<control::SnapshotSchedule> backups;
    std::vector<control::SnapshotEffect> backup_effects{};
    std::vector<control::KeyEffect> key_effects{};
    std::vector<regions::Effect> gateway_effects{};

    void step(Instant now, WallTime wall, std::vector<server::Input> inputs,
              std::vector<server::Effect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const;
};

// This class is thread-safe.
class ServerEngine {
public:
    using Thread = io::EngineThread<ServerEngines, server::Input, server::Effect>;

    // Call this at most once. A server that waits for its cluster may never start.
    void start(ServerEngines engines, Thread::Perform perform);
    // Records that the engine has halted. Unlike stop(), this may be called inside a step.
    void halted() { running_ = false; }
    void stop();
    [[nodiscard]] bool running() const { return running_; }

    // These do nothing before start().
    void visit(Thread::Visit visitor);
    // Calls `then` on the engine's thread with the applied state, if the engine runs.
    void show_state(std::function<void(state::StateView)> then);

    // Call this only for an effect of the engine, or after running() has returned true.
    [[nodiscard]] Thread& thread() const { return *thread_; }

private:
    // start() writes this pointer before the flags, so a thread that sees a flag may read it.
    std::unique_ptr<Thread> thread_;
    std::atomic<bool> has_started_{false};  // stays set after a halt
    std::atomic<bool> running_{false};
};

}  // namespace drover::agent
