// The part of ServerHost that runs the key rotator, the region gateway and the snapshot schedule.
#include <utility>

#include "agent/log/log.hpp"
#include "agent/rpc/snapshot_calls.hpp"
#include "agent/server/server_host.hpp"
#include "engine/state/view.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {

void ServerHost::Engines::step(Instant now, WallTime wall, std::vector<server::Input> inputs,
                               std::vector<server::Effect>& effects) {
    server.step(now, wall, std::move(inputs), effects);
    keys.step(now, wall, server.view(), server.leads(), key_effects);
    gateway.step(now, wall, server.view(), server.leads(), {}, gateway_effects);
    if (backups) backups->step(now, wall, server.leads(), backup_effects);
}

std::optional<Instant> ServerHost::Engines::next_deadline() const {
    std::optional<Instant> first = server.next_deadline();
    for (const auto& other : {keys.next_deadline(), gateway.next_deadline(),
                              backups ? backups->next_deadline() : std::nullopt}) {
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

void ServerHost::carry_out_backup_effects(Engines& engines) {
    if (!engines.backups) return;
    backups_.publish(engines.backups->status());
    for (const control::SnapshotEffect& effect : std::exchange(engines.backup_effects, {})) {
        if (const auto* const report = std::get_if<Report>(&effect)) {
            log(level_of(report->severity), "server.snapshots", report->text);
            continue;
        }
        backups_.run(std::get<control::SnapshotWork>(effect),
                     [this](const SnapshotHost::Outcome& outcome) {
                         engine_->visit([this, outcome](Engines& later) {
                             if (later.backups)
                                 later.backups->finish(io::now(), io::wall_now(), outcome,
                                                       later.backup_effects);
                             carry_out_backup_effects(later);
                         });
                     });
    }
}

void ServerHost::serve_snapshot_schedule() {
    front_end_.on_call(
        snapshot_schedule_call, [this](const server::RequestPtr& call,
                                       const std::function<void(Result<std::string>)>& reply) {
            const std::uint64_t leader = leader_;
            if (leader == raft_id_) return backups_.answer_call(*call, reply);
            if (leader == 0 || !call->host_call().payload().empty())
                return reply(fail(Errc::no_leader, "No cluster leader"));
            auto forwarded = std::make_shared<schema::Request>(*call);
            forwarded->mutable_host_call()->set_payload("forwarded");
            ask_server(leader, std::move(forwarded), [reply](const server::ResponsePtr& response) {
                if (!response->has_failure()) return reply(response->host_answer());
                reply(fail(static_cast<Errc>(response->failure().code()),
                           response->failure().message()));
            });
        });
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
