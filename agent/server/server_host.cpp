#include "agent/server/server_host.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "agent/config/telemetry.hpp"
#include "agent/log/log.hpp"
#include "agent/offline/peers_recovery.hpp"
#include "agent/offline/read_disk.hpp"
#include "agent/rpc/pending_response.hpp"
#include "agent/server/keyring/identity_endpoint.hpp"
#include "agent/server/keyring/key_work.hpp"
#include "agent/server/keyring/root_key.hpp"
#include "engine/base/ensure.hpp"
#include "engine/base/match.hpp"
#include "engine/membership/admission.hpp"
#include "engine/membership/membership.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/schema/wire/decoding.hpp"
#include "engine/server/raft_version.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/server/wire.hpp"
#include "engine/storage/layout.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/id_file.hpp"
#include "io/runtime/clock.hpp"
#include "io/store/raft_version_file.hpp"
#include "io/time_zones/time_zones.hpp"

namespace drover::agent {
namespace {

server::ResponsePtr failure(const schema::Request& request, Errc code, std::string message) {
    return schema::failed_response({code, std::move(message)}, request.request_id());
}

server::VersionFile read_version(const std::filesystem::path& path) {
    return std::visit(Match{[](const io::VersionFileMissing&) -> server::VersionFile {
                                return server::VersionFileMissing{};
                            },
                            [](const io::VersionFileUnreadable& one) -> server::VersionFile {
                                return server::VersionFileUnreadable{one.reason};
                            },
                            [](const io::VersionFileInvalid& one) -> server::VersionFile {
                                return server::VersionFileRead{one.content};
                            },
                            [](const io::VersionFileNumber& one) -> server::VersionFile {
                                return server::VersionFileRead{std::to_string(one.number)};
                            }},
                      io::read_version_file(path));
}

void report_recovery(const offline::PeersRecovery& done) {
    log(LogLevel::warn, "server.raft",
        "peers.json was found and applied: the Raft group restarts after entry " +
            std::to_string(done.last_index) + " with " + std::to_string(done.members.size()) +
            " members; the previous state is in " + done.backup.string());
}

}  // namespace

Result<ServerIdentity> load_server_identity(const std::string& server_dir) {
    if (auto made = io::make_directories(server_dir); !made) return tl::unexpected{made.error()};
    const auto id = load_identity(
        std::filesystem::path{server_dir} / "node-id",
        "restore it from a backup: a server with a new identity counts as a different server");
    if (!id) return tl::unexpected{id.error()};
    return ServerIdentity{*id, membership::raft_id_of(*id)};
}

Result<void> guard_raft_version(const Config& config) {
    if (config.dev_mode) return {};
    const auto path = io::version_file_path(config.data_dir);
    const auto decision =
        server::decide_raft_version(read_version(path), config.server.raft_protocol, path.string());
    if (const auto* refuse = std::get_if<server::RefuseVersion>(&decision)) {
        return fail(Errc::unsupported, refuse->line);
    }
    const auto& start = std::get<server::StartWithVersion>(decision);
    for (const auto& line : start.lines) log(level_of(line.severity), "server.raft", line.text);
    if (auto written = io::write_version_file(path, config.server.raft_protocol); !written) {
        return fail(Errc::internal,
                    server::raft_version_write_failed(config.server.raft_protocol, path.string(),
                                                      written.error().message));
    }
    return {};
}

Result<std::unique_ptr<ServerHost>> ServerHost::open(const Config& config,
                                                     server::ServerInfoPtr self, OnHalt on_halt) {
    if (const std::string& file = config.security.keyring.protection.key_file; !file.empty()) {
        if (const auto key = secrets::read_key_file(file); !key) return tl::unexpected{key.error()};
    }
    const std::string raft_dir = config.server_dir() + "/raft";
    // Before the store is opened: a copy of its files is made first.
    auto forced = offline::recover_by_peers_file(config.data_dir);
    if (!forced) return tl::unexpected{forced.error()};
    if (*forced) report_recovery(**forced);
    auto store = io::RocksStore::open(raft_dir + "/store");
    if (!store) return tl::unexpected{store.error()};
    auto snapshots = io::SnapshotFiles::open(raft_dir + "/snapshots");
    if (!snapshots) return tl::unexpected{snapshots.error()};
    std::unique_ptr<ServerHost> host{new ServerHost{config, std::move(self), std::move(on_halt),
                                                    std::move(*store), std::move(*snapshots)}};
    if (auto recovered = host->recover(); !recovered) return tl::unexpected{recovered.error()};
    return host;
}

ServerHost::ServerHost(const Config& config, server::ServerInfoPtr self, OnHalt on_halt,
                       std::unique_ptr<io::RocksStore> store, io::SnapshotFiles snapshots)
    : config_{config},
      on_halt_{std::move(on_halt)},
      meter_{{telemetry_of(config).in_memory_collection_interval}},
      store_{std::move(store)},
      snapshots_{std::move(snapshots)},
      self_{std::move(self)},
      raft_id_{self_->raft_id()},
      book_{self_} {
    // One is needed in any case: a leader plans, and every server answers `job plan`.
    for (std::uint32_t i = 0; i < std::max(1U, config.server.num_schedulers); ++i) {
        schedulers_.push_back(std::make_unique<SchedulingWorker>());
    }
}

void ServerHost::stop() {
    logins_.reset();
    backups_.stop();
    front_end_.stop();
    running_ = false;
    if (engine_) engine_->stop();
    queries_.stop();
    for (const auto& worker : schedulers_) worker->thread.stop();
    snapshotting_.stop();
}

ServerHost::~ServerHost() {
    stop();
    store_.reset();  // tells its last completions; the engine no longer listens
}

Result<void> ServerHost::recover() {
    const std::filesystem::path raft_dir = config_.server_dir() + "/raft";
    auto found = offline::read_disk(raft_dir, *store_, snapshots_);
    if (!found) return tl::unexpected{found.error()};
    for (const auto& note : found->notes) log(LogLevel::warn, "server.raft", note);
    if (!found->repair.empty()) {
        if (auto repaired = store_->write(std::move(found->repair)); !repaired) return repaired;
    }
    durable_ = std::move(found->durable);
    damaged_ = std::move(found->damaged);
    auto mark = io::MarkFile::open(offline::mark_path(raft_dir));
    if (!mark) return tl::unexpected{mark.error()};
    mark_ = std::move(*mark);
    return {};
}

namespace {

// Null where the configuration says nothing: then the usual holds until operators decide.
std::shared_ptr<const schema::SchedulerConfiguration> first_configuration(
    const FirstScheduling& told) {
    if (!told.told) return nullptr;
    auto first = std::make_shared<schema::SchedulerConfiguration>();
    first->set_scheduler_algorithm(told.algorithm);
    first->set_memory_oversubscription_enabled(told.memory_oversubscription);
    first->set_reject_job_registration(told.reject_jobs);
    first->set_pause_eval_broker(told.pause);
    first->set_node_limit_for_feasibility_checks(told.node_limit);
    auto& preemption = *first->mutable_preemption_config();
    preemption.set_system_scheduler_enabled(told.preempts_for_system);
    preemption.set_sys_batch_scheduler_enabled(told.preempts_for_sysbatch);
    preemption.set_batch_scheduler_enabled(told.preempts_for_batch);
    preemption.set_service_scheduler_enabled(told.preempts_for_service);
    return first;
}

}  // namespace

server::Config ServerHost::engine_config(std::vector<server::ServerInfoPtr> bootstrap) const {
    server::Config engine;
    const ServerBlock& told = config_.server;
    engine.self = self();
    engine.bootstrap = std::move(bootstrap);
    // An election timeout of one second times the multiplier.
    engine.raft.tick = std::chrono::milliseconds{100} * told.raft_multiplier;
    engine.control.heartbeat_ttl_min = told.min_heartbeat_ttl;
    engine.control.heartbeat_grace = told.heartbeat_grace;
    engine.control.heartbeat_failover_ttl = told.failover_heartbeat_ttl;
    engine.control.heartbeat_rate_max = static_cast<std::uint64_t>(told.max_heartbeats_per_second);
    engine.control.garbage_interval = told.job_gc_interval;
    engine.control.leaves_out_refusing_nodes = told.tracks_plan_rejections;
    engine.control.refusals_max = told.plan_rejection_threshold;
    engine.control.refusal_window = told.plan_rejection_window;
    engine.control.job_garbage_age = told.job_gc_threshold;
    engine.control.evaluation_garbage_age = told.eval_gc_threshold;
    engine.control.batch_evaluation_garbage_age = told.batch_eval_gc_threshold;
    engine.control.deployment_garbage_age = told.deployment_gc_threshold;
    engine.control.node_garbage_age = told.node_gc_threshold;
    engine.control.first_scheduler_configuration = first_configuration(told.first_scheduling);
    engine.control.autopilot = told.autopilot;
    engine.job_bounds = {told.job_default_priority, told.job_max_priority,
                         static_cast<std::size_t>(told.job_max_source_size),
                         secrets::identity_defaults(config_)};
    engine.has_event_stream = told.enable_event_broker;
    engine.event_buffer_size = told.event_buffer_size;
    engine.control.zones = io::time_zones();
    engine.snapshot_threshold_entries = told.raft_snapshot_threshold;
    engine.snapshot_trailing_entries = told.raft_trailing_logs;
    engine.supported_level = told.supported_feature_level;
    engine.job_max_count = told.job_max_count;
    engine.tracked_job_versions = told.job_tracked_versions;
    engine.finalize_upgrades = told.finalize_upgrades;
    engine.acl = config_.security.acl;
    return engine;
}

Result<void> ServerHost::start(std::vector<server::ServerInfoPtr> bootstrap,
                               io::Transport& transport) {
    learn([&](membership::AddressBook& book, Instant now) {
        transport_ = &transport;
        for (const auto& peer : bootstrap) book.configured(now, peer);
    });
    const auto seed = io::entropy_seed();
    if (!seed) return tl::unexpected{seed.error()};
    server::Config engine_told = engine_config(std::move(bootstrap));
    engine_told.interrupted_evaluations = plan_markers_.open(config_.server_dir() + "/planning");
    auto engine = start_recorded(
        config_, io::recording::ServerStart{engine_told, std::move(durable_), io::now(), *seed});
    if (!engine) return tl::unexpected{engine.error()};
    for (const io::SnapshotFile& file : damaged_) {
        if (auto aside = io::SnapshotFiles::set_aside(file); !aside) {
            log(LogLevel::warn, "server.raft", aside.error().message);
        }
    }
    engine_ = std::make_unique<Engine>(
        Engines{std::move(*engine), control::KeyRotator{secrets::key_rules_of(config_.security)},
                regions::Gateway{{config_.region, config_.server.authoritative_region,
                                  config_.security.replication_token, config_.security.acl.enabled},
                                 io::now(),
                                 *seed},
                config_.snapshot_schedule.is_enabled()
                    ? std::optional{control::SnapshotSchedule{backups_.rules()}}
                    : std::nullopt},
        [this](Engines& engines, std::vector<server::Effect>& effects) {
            perform(engines.server, effects);
            carry_out_key_effects(engines);
            carry_out_backup_effects(engines);
            carry_out_gateway_effects(engines);
        });
    has_engine_ = true;
    running_ = true;
    engine_->start();
    engine_->deliver(server::TimePassed{});
    regions_.deliver_members();
    if (const auto now = self(); now != engine_told.self) moved(now);  // in the meantime
    serve_snapshot_schedule();
    logins_ = Logins::start(front_end_, config_);
    return {};
}

// ---- requests

std::uint64_t ServerHost::ask(server::RequestPtr request, OnResponse on_response, io::Wake wake) {
    if (!regions::needs_gateway(*request, config_.region))
        return front_end_.ask(std::move(request), std::move(on_response), wake);
    if (running_)
        return regions_.ask(std::move(request), regions::Origin::user, std::move(on_response));
    on_response(failure(*request, Errc::no_leader, "No cluster leader"));
    return 0;
}

std::uint64_t ServerHost::ask_from_region(const std::string& bytes, OnResponse on_response) {
    auto request = std::make_shared<schema::Request>();
    if (!schema::parse_repairing(bytes, *request)) {
        on_response(failure({}, Errc::invalid_argument, "the request cannot be decoded"));
    } else if (!running_) {
        on_response(failure(*request, Errc::no_leader, "No cluster leader"));
    } else {
        return regions_.ask(std::move(request), regions::Origin::region, std::move(on_response));
    }
    return 0;
}

void ServerHost::abandon(std::uint64_t asked) {
    if (!regions_.abandon(asked)) front_end_.abandon(asked);
}

std::uint64_t ServerHost::ask_engine(server::RequestPtr request, OnResponse on_response,
                                     io::Wake wake) {
    if (answer_members_query(*request, on_response)) return 0;
    if (!running_) {
        on_response(failure(*request, Errc::no_leader, "No cluster leader"));
        return 0;
    }
    const Instant now = io::now();
    metrics::Series* const timer = meter_.received(*request, now);
    std::uint64_t ticket = 0;
    {
        const std::lock_guard lock{mutex_};
        ticket = next_ticket_++;
        asked_.emplace(ticket,
                       RequestHandle{std::move(on_response), timer, now, !request->has_query()});
        if (!request->has_query()) ++open_writes_;
    }
    const std::size_t bytes = request->ByteSizeLong();
    if (!engine_->offer(server::RequestReceived{server::Ticket{ticket}, request}, bytes, wake)) {
        respond(server::Ticket{ticket},
                failure(*request, Errc::overloaded, "the server's queue is full; try again later"));
    }
    return ticket;
}

void ServerHost::step_aside(Duration patience) {
    if (!running_ || leader_ != raft_id_) return;
    auto request = std::make_shared<schema::Request>();
    request->mutable_transfer_leadership();
    request->set_timeout_ns(patience.count());
    PendingResponse pending;
    front_end_.ask_as_server(std::move(*request), pending.callback());
    const server::ResponsePtr response = pending.wait(patience);
    if (!response) {
        log(LogLevel::warn, "server.raft", "stopping as leader: no other server took over in time");
        return;
    }
    log(LogLevel::info, "server.raft",
        response->has_failure() ? "stopping as leader: " + response->failure().message()
                                : "leadership went to " + response->leader().name());
}

void ServerHost::abandon_in_engine(std::uint64_t asked) {
    if (asked == 0 || !running_) return;
    engine_->deliver(server::RequestAbandoned{server::Ticket{asked}});
    // The engine forgets it and answers no more: what is kept for its answer goes as well.
    respond(server::Ticket{asked},
            schema::failed_response({Errc::unknown_outcome, "the client has disconnected"}));
}

void ServerHost::respond(server::Ticket ticket, server::ResponsePtr response) {
    RequestHandle waiting;
    {
        const std::lock_guard lock{mutex_};
        const auto asked = asked_.find(ticket.value());
        if (asked == asked_.end()) return;
        waiting = std::move(asked->second);
        asked_.erase(asked);
        if (waiting.is_write) --open_writes_;
    }
    if (waiting.timer != nullptr) waiting.timer->add_since(waiting.at, io::now());
    waiting.on_response(std::move(response));
}

void ServerHost::show_state(std::function<void(state::StateView)> then) {
    if (!running_) return;
    engine_->visit([then = std::move(then)](Engines& engines) { then(engines.server.view()); });
}

void ServerHost::request(const io::Peer& from, std::string bytes, const io::Responder& responder) {
    auto request = std::make_shared<schema::Request>();
    const schema::Decoded decoded = schema::decode(bytes, *request);
    // One invalid text in a report of an earlier release's node must not block all of its reports.
    if (decoded == schema::Decoded::repaired && !request->has_update_allocations() &&
        schema::parse_keeping_defect(bytes, *request)) {
        if (const auto valid = schema::check_request_text(*request); !valid) {
            meter_.malformed_requests.add(io::now());
            responder.respond(failure(*request, Errc::invalid_argument, valid.error().message)
                                  ->SerializeAsString());
            return;
        }
    }
    if (decoded == schema::Decoded::malformed) {
        meter_.malformed_requests.add(io::now());
        responder.respond(failure(*request, Errc::invalid_argument, "the request cannot be decoded")
                              ->SerializeAsString());
        return;
    }
    OnResponse answer = [this, responder](const server::ResponsePtr& response) {
        responder.respond(encode_for_caller(*response));
    };
    // The engine never sees a question about members, so it is asked for the caller's right first.
    // Only a server tells an address when it connects (peer_rights.cpp), and it needs no token.
    if (request->query().has_members() && config_.security.acl.enabled && from.address.empty()) {
        auto check = std::make_shared<schema::Request>(*request);
        check->set_consistency(schema::STALE);
        check->clear_query();
        check->clear_region();
        check->mutable_query()->mutable_check_access()->set_need("node:read");
        answer = [this, request, respond = std::move(answer)](const server::ResponsePtr& verdict) {
            if (verdict->has_failure() || !answer_members_query(*request, respond))
                respond(verdict);
        };
        request = std::move(check);
    }
    const std::uint64_t asked = ask(std::move(request), std::move(answer), io::Wake::later);
    responder.on_abandoned([this, asked] { abandon(asked); });
}

void ServerHost::message(std::uint64_t from_raft_id, const std::string& address,
                         std::string bytes) {
    if (!running_) return;
    // No event may have told of its connection yet, and there is something to answer.
    if (!destination(from_raft_id)) said(from_raft_id, address, 0);
    auto message = server::decode_peer_message(bytes);
    if (!message) {
        log(LogLevel::warn, "server.raft",
            "a peer's message was dropped: " + message.error().message);
        return;
    }
    if (const auto* const asked = std::get_if<server::PlanRequest>(&*message))
        meter_.plan_requested(asked->worker, asked->evaluation);
    if (std::holds_alternative<server::PlanResponse>(*message)) meter_.plan_arrived(io::now());
    // A full queue drops the message: the protocol expects loss.
    // The last part of a snapshot makes a long step, which the transport's thread cannot spare.
    const bool part = std::holds_alternative<server::SnapshotPart>(*message);
    (void)engine_->offer(
        server::PeerMessageReceived{raft::RaftId{from_raft_id}, std::move(*message)}, bytes.size(),
        part ? io::Wake::now : io::Wake::later);
}

void ServerHost::drained() {
    if (running_) engine_->step_or_wake();
}

// ---- effects

void ServerHost::perform(server::Server& engine, std::vector<server::Effect>& effects) {
    meter_.stepped(engine);
    const auto leader = engine.raft().leader();
    const bool had_none = leader_.exchange(leader ? leader->value() : 0) == 0;
    if (had_none && leader) learn([](membership::AddressBook&, Instant) {});
    for (auto& effect : effects) carry_out(effect);
    note_membership(engine);
}

void ServerHost::note_membership(const server::Server& engine) {
    const auto is_member = membership::is_member(engine.raft().conf().contains(engine.raft().id()),
                                                 engine.wants_to_return());
    if (!is_member || is_member == member_) return;
    const std::lock_guard lock{mutex_};
    member_ = is_member;
    if (on_membership_) on_membership_(*is_member);
}

void ServerHost::on_membership(std::function<void(bool)> callback) {
    const std::lock_guard lock{mutex_};
    on_membership_ = std::move(callback);
    if (member_ && on_membership_) on_membership_(*member_);
}

void ServerHost::carry_out(server::Effect& effect) {
    std::visit(Match{[&](server::WriteLog& one) { write_log(one.write); },
                     [&](server::CompactLog& one) { compact(one.through); },
                     [&](server::SendMessage& one) { send(one); },
                     [&](server::Respond& one) { respond(one.ticket, one.response); },
                     [&](server::AnswerQuery& one) { answer(std::move(one)); },
                     [&](server::ComputePlan& one) { compute(std::move(one)); },
                     [&](server::SaveSnapshot& one) { save_snapshot(std::move(one)); },
                     [&](server::UpdatePeers& one) { update_peers(one); },
                     [&](server::Report& one) { log(level_of(one.severity), "server", one.text); },
                     [&](server::Halt& one) { halted(one.reason); }},
               effect);
}

// The engine answers nobody any more: those who wait are told so, instead of finding out when the
// agent has ended.
void ServerHost::halted(const std::string& reason) {
    log(LogLevel::error, "server", "stopped for good: " + reason);
    running_ = false;
    leader_ = 0;
    const auto response = schema::failed_response(
        {Errc::unknown_outcome,
         "this server had to stop before it knew the outcome of the request; ask another one"});
    std::map<std::uint64_t, RequestHandle> asked;
    {
        const std::lock_guard lock{mutex_};
        asked.swap(asked_);
    }
    for (auto& [ticket, waiting] : asked) waiting.on_response(response);
    on_halt_(reason);
}

void ServerHost::write_log(const raft::WriteLog& write) {
    const raft::WriteId id = write.write;
    if (write.snapshot) {
        const auto& meta = write.snapshot->meta;
        const auto saved =
            snapshots_.save(meta.index.value(), meta.term.value(),
                            write.snapshot->data ? *write.snapshot->data : std::string{});
        if (!saved) {
            engine_->deliver(server::WriteFailed{id, saved.error().message});
            return;
        }
    }
    const auto timed = meter_.appended(write, io::now());
    const auto submitted =
        store_->submit(storage::encode(write), io::Durability::synced,
                       [this, id, timed, last = storage::last_of(write)](Result<void> done) {
                           if (!done) {
                               engine_->deliver(server::WriteFailed{id, done.error().message});
                               return;
                           }
                           if (last) meter_.written(timed, io::now());
                           note_durable(last);
                           engine_->deliver(server::WriteCompleted{id}, 0, io::Wake::later);
                           engine_->step_or_wake();
                       });
    if (!submitted) engine_->deliver(server::WriteFailed{id, submitted.error().message});
}

// Before anybody is told: what was acknowledged is then never taken for a torn end of the log.
void ServerHost::note_durable(const std::optional<raft::EntryId>& last) {
    if (!last) return;
    const auto noted = mark_.write(storage::encode_mark(*last));
    if (noted || std::exchange(mark_complained_, true)) return;
    log(LogLevel::warn, "server.raft",
        noted.error().message + "; the log is not harmed, but a loss of its last entries " +
            "would not be noticed");
}

void ServerHost::compact(raft::Index through) {
    // Lost in a crash, it is asked for again after the next snapshot.
    const auto submitted =
        store_->submit(storage::encode_compaction(through), io::Durability::relaxed,
                       [this, began = io::now()](Result<void> done) {
                           if (done) meter_.compactions.add_since(began, io::now());
                       });
    if (!submitted)
        log(LogLevel::warn, "server.raft",
            "the log was not compacted: " + submitted.error().message);
}

void ServerHost::compute(server::ComputePlan effect) {
    // An operator may have raised their number since the start.
    while (schedulers_.size() <= effect.worker)
        schedulers_.push_back(std::make_unique<SchedulingWorker>());
    SchedulingWorker& worker = *schedulers_[effect.worker];
    worker.thread.deliver([this, &planner = worker.planner, effect = std::move(effect)] {
        const Instant began = io::now();
        meter_.began_plan(effect.worker, effect.evaluation, began);
        const auto cancelled = [&] {
            if (!running_ || !effect.asker) return !running_;
            const std::lock_guard lock{mutex_};
            return !asked_.contains(effect.asker->value());
        };
        // The evaluation of a `job plan` is not stored, so no restart would plan it again.
        const std::string& evaluation = effect.evaluation->id();
        if (!effect.asker) plan_markers_.begin(effect.worker, evaluation);
        auto output = planner.compute(effect, cancelled);
        const bool finished = running_;
        if (!effect.asker) plan_markers_.end(effect.worker, evaluation, finished);
        meter_.ended_plan(effect.worker, effect.evaluation->type(), began);
        // A plan that the shutdown has cancelled must not fail its evaluation.
        if (finished) engine_->deliver(server::PlanComputed{effect.work, std::move(output)});
    });
}

void ServerHost::save_snapshot(server::SaveSnapshot effect) {
    snapshotting_.deliver([this, effect = std::move(effect)] {
        const Instant began = io::now();
        auto bytes = std::make_shared<const std::string>(server::snapshot_file(effect));
        Result<void> done = snapshots_.room_for(bytes->size());
        if (done) {
            const auto saved =
                snapshots_.save(effect.meta.index.value(), effect.meta.term.value(), *bytes);
            if (!saved) done = tl::unexpected{saved.error()};
        }
        if (done) {
            meter_.saved_snapshot(began, io::now());
            engine_->deliver(server::SnapshotSaved{effect.work, std::move(bytes)});
        } else {
            engine_->deliver(
                server::SnapshotFailed{effect.work, done.error().message, std::move(bytes)});
        }
    });
}

}  // namespace drover::agent
