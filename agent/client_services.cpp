// Carries out what the node agent's engine wants for services: probes, and registrations in Consul.
#include <utility>

#include "agent/checks/prober.hpp"
#include "agent/client_host.hpp"

namespace drover::agent {

void ClientHost::prepare_prober() {
    prober_ = std::make_unique<Prober>(
        [this](const Uuid& allocation, const std::string& name, const drivers::ExecCommand& command,
               drivers::ExecReceiver receiver) -> Result<std::unique_ptr<drivers::ExecSession>> {
            const auto task = running_task(allocation, name);
            if (!task) return tl::unexpected{task.error()};
            drivers::Driver* const driver = drivers_.find(task->driver);
            if (driver == nullptr)
                return fail(Errc::not_found, "this node no longer has the driver " + task->driver);
            return driver->exec(*task, command, std::move(receiver));
        });
}

void ClientHost::run_probe(client::RunProbe&& effect) {
    prober_->run(std::move(effect.target),
                 [this, key = std::move(effect.key)](client::ProbeResult result) {
                     engine_->deliver(client::ProbeEnded{key, std::move(result)});
                 });
}

void ClientHost::announce_services(client::AnnounceServices&&) {}

void ClientHost::tell_checks(const Uuid& allocation, OnChecks on_checks) {
    check_results_.ask(allocation, std::move(on_checks));
    engine_->deliver(client::TimePassed{});  // its next step answers
}

}  // namespace drover::agent
