#include "agent/server/side_engines.hpp"

#include <utility>

#include "agent/log/log.hpp"
#include "agent/rpc/snapshot_calls.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/state/view.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {

SideEngines::SideEngines(const Config& config, ServerEngine& engine, FrontEnd& front_end)
    : engine_{engine},
      front_end_{front_end},
      regions_{config.region, front_end,
               [this](regions::Input input) { deliver_to_gateway(std::move(input)); }},
      backups_{config, front_end} {}

void SideEngines::carry_out(ServerEngines& engines) {
    carry_out_key_effects(engines);
    carry_out_backup_effects(engines);
    carry_out_gateway_effects(engines);
}

void SideEngines::carry_out_key_effects(ServerEngines& engines) {
    for (const control::KeyEffect& effect : std::exchange(engines.key_effects, {})) {
        if (const auto* const report = std::get_if<Report>(&effect)) {
            log(level_of(report->severity), "server.keyring", report->text);
            continue;
        }
        const auto& work = std::get<control::KeyWork>(effect);
        front_end_.do_key_work(work, [this, kind = work.kind](const Result<void>& outcome) {
            engine_.visit([this, kind, outcome](ServerEngines& later) {
                later.keys.finish(io::now(), kind, outcome, later.key_effects);
                carry_out_key_effects(later);
            });
        });
    }
}

void SideEngines::carry_out_backup_effects(ServerEngines& engines) {
    if (!engines.backups) return;
    backups_.publish(engines.backups->status());
    for (const control::SnapshotEffect& effect : std::exchange(engines.backup_effects, {})) {
        if (const auto* const report = std::get_if<Report>(&effect)) {
            log(level_of(report->severity), "server.snapshots", report->text);
            continue;
        }
        backups_.run(std::get<control::SnapshotWork>(effect),
                     [this](const SnapshotHost::Outcome& outcome) {
                         engine_.visit([this, outcome](ServerEngines& later) {
                             if (later.backups)
                                 later.backups->finish(io::now(), io::wall_now(), outcome,
                                                       later.backup_effects);
                             carry_out_backup_effects(later);
                         });
                     });
    }
}

void SideEngines::serve_snapshot_schedule(Peers& peers) {
    const auto handle = [this, &peers](const server::RequestPtr& call,
                                       const FrontEnd::Reply& reply) {
        const std::uint64_t leader = peers.leader();
        if (leader == peers.own_raft_id())
            return front_end_.answer_operator(*call, schema::DEFAULT, reply,
                                              [this] { return backups_.status_json(); });
        if (leader == 0 || !call->host_call().payload().empty())
            return reply(fail(Errc::no_leader, "No cluster leader"));
        auto forwarded = std::make_shared<schema::Request>(*call);
        forwarded->mutable_host_call()->set_payload("forwarded");
        peers.ask(leader, std::move(forwarded), [reply](const server::ResponsePtr& response) {
            reply(schema::host_answer_in(response.get(), {}));
        });
    };
    front_end_.on_call(snapshot_schedule_call, handle);
}

void SideEngines::deliver_to_gateway(regions::Input input) {
    engine_.visit([this, input = std::move(input)](ServerEngines& engines) {
        engines.gateway.step(io::now(), io::wall_now(), engines.server.view(),
                             engines.server.leads(), {&input, 1}, engines.gateway_effects);
        carry_out_gateway_effects(engines);
    });
}

void SideEngines::carry_out_gateway_effects(ServerEngines& engines) {
    for (regions::Effect& effect : std::exchange(engines.gateway_effects, {}))
        regions_.carry_out(effect);
}

}  // namespace drover::agent
