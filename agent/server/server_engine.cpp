#include "agent/server/server_engine.hpp"

#include "engine/state/view.hpp"

namespace drover::agent {

void ServerEngines::step(Instant now, WallTime wall, std::vector<server::Input> inputs,
                         std::vector<server::Effect>& effects) {
    server.step(now, wall, std::move(inputs), effects);
    keys.step(now, wall, server.view(), server.leads(), key_effects);
    gateway.step(now, wall, server.view(), server.leads(), {}, gateway_effects);
    if (backups) backups->step(now, wall, server.leads(), backup_effects);
}

std::optional<Instant> ServerEngines::next_deadline() const {
    std::optional<Instant> first = server.next_deadline();
    for (const auto& other : {keys.next_deadline(), gateway.next_deadline(),
                              backups ? backups->next_deadline() : std::nullopt}) {
        if (other && (!first || *other < *first)) first = other;
    }
    return first;
}

void ServerEngine::start(ServerEngines engines, Thread::Perform perform) {
    thread_ = std::make_unique<Thread>(std::move(engines), std::move(perform));
    has_started_ = true;
    running_ = true;
    thread_->start();
    thread_->deliver(server::TimePassed{});
}

void ServerEngine::stop() {
    running_ = false;
    if (thread_) thread_->stop();
}

void ServerEngine::visit(Thread::Visit visitor) {
    if (has_started_) thread_->visit(std::move(visitor));
}

void ServerEngine::show_state(std::function<void(state::StateView)> then) {
    if (!running_) return;
    visit([then = std::move(then)](ServerEngines& engines) { then(engines.server.view()); });
}

}  // namespace drover::agent
