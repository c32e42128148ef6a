// Runs the probes of http, tcp, grpc and script checks. One thread serves all probes.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "drivers/shared/plugin/exec_session.hpp"
#include "engine/client/service_instance.hpp"

namespace drover::agent {

class Prober {
public:
    // Starts a command in a running task. The call may block on a container runtime.
    using Exec = std::function<Result<std::unique_ptr<drivers::ExecSession>>(
        const Uuid& allocation, const std::string& task, const drivers::ExecCommand& command,
        drivers::ExecReceiver receiver)>;
    using OnResult = std::function<void(client::ProbeResult)>;

    explicit Prober(Exec exec);
    // Cancels the probes in flight without reporting their results.
    ~Prober();

    // This may be called from any thread and never blocks. `on_result` is called once, on the
    // prober's thread.
    void run(client::CheckTargetPtr target, OnResult on_result);

private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

}  // namespace drover::agent
