// Runs probes of checks: http, tcp, grpc and script. One thread serves all of them.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "drivers/shared/plugin/exec_session.hpp"
#include "engine/client/service_instance.hpp"

namespace drover::agent {

class Prober {
public:
    // Begins a command in a task that runs. It may wait for a container engine.
    using Exec = std::function<Result<std::unique_ptr<drivers::ExecSession>>(
        const Uuid& allocation, const std::string& task, const drivers::ExecCommand& command,
        drivers::ExecReceiver receiver)>;
    using OnResult = std::function<void(client::ProbeResult)>;

    explicit Prober(Exec exec);
    // Ends the probes in flight without an answer.
    ~Prober();

    // From any thread; it never blocks. `on_result` is called once, from another thread.
    void run(client::CheckTargetPtr target, OnResult on_result);

private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

}  // namespace drover::agent
