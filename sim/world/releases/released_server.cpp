#include "sim/world/releases/released_server.hpp"

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/match.hpp"
#include "engine/host/settings.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/server/wire.hpp"
#include "engine/storage/layout.hpp"
#include "engine/storage/snapshot_file.hpp"
#include "sim/world/releases/wire_bytes.hpp"

namespace drover::sim {
namespace {

std::int64_t count_of(Instant now) { return now.time_since_epoch().count(); }

// Only settings that differ from the current defaults are sent, so the loaded release keeps its own
// defaults.
void fill_server_message(wire::ServerConfig& out, const server::Config& config) {
    const server::Config defaults;
    const auto set = [&](auto put, const auto& value, const auto& own) {
        if (value != own) (out.*put)(value);
    };
    const auto set_time = [&](auto put, Duration value, Duration own) {
        if (value != own) (out.*put)(value.count());
    };
    *out.mutable_self() = *config.self;
    for (const auto& one : config.bootstrap) *out.add_bootstrap() = *one;
    for (const auto& one : config.contacts) *out.add_contacts() = *one;
    using Out = wire::ServerConfig;
    set_time(&Out::set_tick, config.raft.tick, defaults.raft.tick);
    set(&Out::set_election_ticks, config.raft.election_ticks, defaults.raft.election_ticks);
    set(&Out::set_max_message_bytes, config.raft.max_message_bytes,
        defaults.raft.max_message_bytes);
    set(&Out::set_max_inflight_messages, config.raft.max_inflight_messages,
        defaults.raft.max_inflight_messages);
    set_time(&Out::set_heartbeat_ttl_min, config.control.heartbeat_ttl_min,
             defaults.control.heartbeat_ttl_min);
    set_time(&Out::set_heartbeat_grace, config.control.heartbeat_grace,
             defaults.control.heartbeat_grace);
    set_time(&Out::set_heartbeat_failover_ttl, config.control.heartbeat_failover_ttl,
             defaults.control.heartbeat_failover_ttl);
    set(&Out::set_snapshot_threshold_entries, config.snapshot_threshold_entries,
        defaults.snapshot_threshold_entries);
    set(&Out::set_snapshot_threshold_bytes, config.snapshot_threshold_bytes,
        defaults.snapshot_threshold_bytes);
    set(&Out::set_snapshot_trailing_entries, config.snapshot_trailing_entries,
        defaults.snapshot_trailing_entries);
    set(&Out::set_snapshot_part_bytes, config.snapshot_transfer.part_bytes,
        defaults.snapshot_transfer.part_bytes);
    set_time(&Out::set_request_timeout, config.request_timeout, defaults.request_timeout);
    host::write_settings(config, out);
}

void fill_server_message(wire::ServerInput& out, const server::Input& input) {
    std::visit(
        Match{
            [&](const server::TimePassed&) { out.mutable_time_passed(); },
            [&](const server::PeerMessageReceived& one) {
                auto& message = *out.mutable_peer_message_received();
                message.set_from(one.from.value());
                message.set_message(server::encode_peer_message(one.message));
            },
            [&](const server::RequestReceived& one) {
                out.mutable_request_received()->set_ticket(one.ticket.value());
                *out.mutable_request_received()->mutable_request() = *one.request;
            },
            [&](const server::RequestAbandoned& one) {
                out.set_request_abandoned(one.ticket.value());
            },
            [&](const server::WriteCompleted& one) { out.set_write_completed(one.write.value()); },
            [&](const server::WriteFailed& one) {
                out.mutable_write_failed()->set_id(one.write.value());
                out.mutable_write_failed()->set_reason(one.reason);
            },
            [&](const server::PlanComputed& one) {
                out.mutable_plan_computed()->set_work(one.work.value());
                out.mutable_plan_computed()->set_bytes(one.output->SerializeAsString());
            },
            [&](const server::SnapshotSaved& one) {
                out.mutable_snapshot_saved()->set_work(one.work.value());
                out.mutable_snapshot_saved()->set_bytes(*one.bytes);
            },
            [&](const server::SnapshotFailed& one) {
                out.mutable_snapshot_failed()->set_id(one.work.value());
                out.mutable_snapshot_failed()->set_reason(one.reason);
            },
            [&](const server::SelfChanged& one) { *out.mutable_self_changed() = *one.self; },
            [&](const server::PeerReconnected& one) { out.set_peer_reconnected(one.peer.value()); },
            [&](const server::PeerLost& one) { out.set_peer_lost(one.peer.value()); }},
        input);
}

}  // namespace

Result<ReleasedServer> ReleasedServer::create(const drover_engine_table& table,
                                              const server::Config& config,
                                              const ReleasedDisk& disk, Instant now,
                                              std::uint64_t seed, ReleasedRepair& repair) {
    wire::Create create;
    create.set_now(count_of(now));
    create.set_seed(seed);
    fill_server_message(*create.mutable_server(), config);
    auto& from = *create.mutable_server_disk();
    for (const auto& [key, value] : disk.records) {
        auto& record = *from.add_records();
        record.set_key(key);
        record.set_value(value);
    }
    if (disk.snapshot) from.set_snapshot(*disk.snapshot);
    from.mutable_version_file()->set_path(disk.version_path);
    if (disk.version_file) from.mutable_version_file()->set_content(*disk.version_file);
    wire::Created created;
    auto engine = EngineHandle::create(table, DROVER_SERVER, create, created);
    if (!engine) return tl::unexpected{engine.error()};
    repair.changes = batch_of(created.repair());
    if (created.has_version_file()) repair.version_file = created.version_file();
    return ReleasedServer{std::move(*engine)};
}

void ReleasedServer::step(Instant now, WallTime wall, std::vector<server::Input> inputs,
                          std::vector<server::Effect>& effects) {
    wire::Inputs wire_inputs;
    wire_inputs.set_now(count_of(now));
    wire_inputs.set_wall(wall.value());
    for (const auto& input : inputs) fill_server_message(*wire_inputs.add_server(), input);
    write_ = {};
    written_.clear();
    compaction_ = {};
    artifacts_.clear();
    EngineStep step{engine_, wire_inputs};
    for (auto& effect : *step.effects().mutable_server()) take(effect, step, effects);
    refresh_status();
}

void ReleasedServer::refresh_status() {
    status_ = std::make_shared<const wire::Status>(engine_.status());
}

const schema::RaftState& ReleasedServer::raft() const { return status_->raft(); }

bool ReleasedServer::leads() const { return status_->leads(); }

void ReleasedServer::take(wire::ServerEffect& effect, const EngineStep& step,
                          std::vector<server::Effect>& effects) {
    using Kind = wire::ServerEffect;
    switch (effect.kind_case()) {
        case Kind::kWriteLog:
            effects.emplace_back(server::WriteLog{read(effect)});
            break;
        case Kind::kCompactLog:
            compaction_ = batch_of(effect.compact_log().changes());
            effects.emplace_back(server::CompactLog{});
            break;
        case Kind::kSendMessage:
            take_message(effect, effects);
            break;
        case Kind::kRespond:
            effects.emplace_back(server::Respond{
                server::Ticket{effect.respond().ticket()},
                std::make_shared<const schema::Response>(effect.respond().response())});
            break;
        case Kind::kAnswerQuery: {
            auto response = std::make_shared<schema::Response>();
            const bool read =
                response->ParseFromString(step.answer_of(effect.answer_query().view()));
            ENSURE(read);
            effects.emplace_back(
                server::Respond{server::Ticket{effect.answer_query().id()}, std::move(response)});
            break;
        }
        case Kind::kComputePlan: {
            server::ComputePlan plan;
            plan.work = server::WorkId{effect.compute_plan().id()};
            artifacts_[plan.work] =
                step.bytes_of(effect.compute_plan().view(), &drover_engine_table::plan);
            effects.emplace_back(std::move(plan));
            break;
        }
        case Kind::kSaveSnapshot:
            take_snapshot(effect, step, effects);
            break;
        case Kind::kUpdatePeers: {
            server::UpdatePeers peers;
            for (const auto& one : effect.update_peers().servers())
                peers.servers.push_back(std::make_shared<const schema::ServerInfo>(one));
            effects.emplace_back(std::move(peers));
            break;
        }
        case Kind::kReport:
            effects.emplace_back(server::Report{
                static_cast<server::Severity>(effect.report().severity()), effect.report().text()});
            break;
        case Kind::kHalt:
            effects.emplace_back(server::Halt{effect.halt()});
            break;
        case Kind::KIND_NOT_SET:
            incompatibility_ = "it returned an effect that the current release does not know";
            break;
    }
}

raft::WriteLog ReleasedServer::read(const wire::ServerEffect& effect) {
    const auto& from = effect.write_log();
    raft::WriteLog write;
    write.write = raft::WriteId{from.write()};
    write_.changes = batch_of(from.changes());
    for (const wire::Change& change : from.changes()) {
        if (!change.put().key().starts_with(storage::log_prefix)) continue;
        auto entry = storage::decode_entry(change.put().key(), change.put().value());
        if (entry) {
            write.entries.push_back(std::move(*entry));
        } else {
            incompatibility_ =
                "it wrote an entry that the current release cannot read: " + entry.error().message;
        }
    }
    written_ = write.entries;
    if (!from.has_snapshot()) return write;
    const auto file = storage::SnapshotReader::parse(from.snapshot());
    if (!file) {
        incompatibility_ =
            "it received a snapshot that the current release cannot read: " + file.error().message;
        return write;
    }
    write_.snapshot =
        raft::Snapshot{file->header().meta, std::make_shared<const std::string>(from.snapshot())};
    write.snapshot = write_.snapshot;
    return write;
}

void ReleasedServer::take_message(const wire::ServerEffect& effect,
                                  std::vector<server::Effect>& effects) {
    const auto& from = effect.send_message();
    auto message = server::decode_peer_message(from.message());
    if (!message) {
        incompatibility_ =
            "it sent a message that the current release cannot read: " + message.error().message;
        return;
    }
    effects.emplace_back(server::SendMessage{raft::RaftId{from.to()}, std::move(*message)});
}

void ReleasedServer::take_snapshot(const wire::ServerEffect& effect, const EngineStep& step,
                                   std::vector<server::Effect>& effects) {
    const auto& from = effect.save_snapshot();
    server::SaveSnapshot save;
    save.work = server::WorkId{from.id()};
    std::string& bytes = artifacts_[save.work];
    bytes = step.bytes_of(from.view(), &drover_engine_table::write_snapshot);
    const auto file = storage::SnapshotReader::parse(bytes);
    if (!file) {
        incompatibility_ =
            "it wrote a snapshot that the current release cannot read: " + file.error().message;
        return;
    }
    save.meta = file->header().meta;
    effects.emplace_back(std::move(save));
}

std::shared_ptr<const schema::SchedulerOutput> ReleasedServer::plan(server::WorkId work) const {
    auto output = std::make_shared<schema::SchedulerOutput>();
    const bool read = output->ParseFromString(artifacts_.at(work));
    ENSURE(read);
    return output;
}

const std::string& ReleasedServer::snapshot_file(server::WorkId work) const {
    return artifacts_.at(work);
}

}  // namespace drover::sim
