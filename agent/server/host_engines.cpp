// The part of ServerHost that runs the key rotator and the region gateway beside the server.
#include <utility>

#include "agent/log/log.hpp"
#include "agent/server/server_host.hpp"
#include "engine/state/view.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {

void ServerHost::Engines::step(Instant now, WallTime wall, std::vector<server::Input> inputs,
                               std::vector<server::Effect>& effects) {
    server.step(now, wall, std::move(inputs), effects);
    keys.step(now, wall, server.view(), server.leads(), key_effects);
    gateway.step(now, wall, server.view(), server.leads(), {}, gateway_effects);
}

std::optional<Instant> ServerHost::Engines::next_deadline() const {
    std::optional<Instant> first = server.next_deadline();
    for (const auto& other : {keys.next_deadline(), gateway.next_deadline()}) {
        if (other && (!first || *other < *first)) first = other;
    }
    return first;
}

void ServerHost::carry_out_key_effects(Engines& engines) {
    for (const control::KeyEffect& effect : std::exchange(engines.key_effects, {})) {
        if (const auto* const report = std::get_if<Report>(&effect)) {
            log(level_of(report->severity), "server.keyring", report->text);
            continue;
        }
        const auto& work = std::get<control::KeyWork>(effect);
        front_end_.do_key_work(work, [this, kind = work.kind](const Result<void>& outcome) {
            engine_->visit([this, kind, outcome](Engines& later) {
                later.keys.finish(io::now(), kind, outcome, later.key_effects);
                carry_out_key_effects(later);
            });
        });
    }
}

void ServerHost::deliver_to_gateway(regions::Input input) {
    if (!has_engine_) return;
    engine_->visit([this, input = std::move(input)](Engines& engines) {
        engines.gateway.step(io::now(), io::wall_now(), engines.server.view(),
                             engines.server.leads(), {&input, 1}, engines.gateway_effects);
        carry_out_gateway_effects(engines);
    });
}

void ServerHost::carry_out_gateway_effects(Engines& engines) {
    for (regions::Effect& effect : std::exchange(engines.gateway_effects, {}))
        regions_.carry_out(effect);
}

}  // namespace drover::agent
