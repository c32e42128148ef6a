// The part of ServerHost that runs the key rotator beside the server.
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
}

std::optional<Instant> ServerHost::Engines::next_deadline() const {
    const auto of_server = server.next_deadline();
    const auto of_keys = keys.next_deadline();
    return of_keys && (!of_server || *of_keys < *of_server) ? of_keys : of_server;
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

}  // namespace drover::agent
