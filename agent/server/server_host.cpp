#include "agent/server/server_host.hpp"

#include <filesystem>
#include <utility>

#include "agent/config/telemetry.hpp"
#include "agent/log/log.hpp"
#include "agent/offline/peers_recovery.hpp"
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
#include "engine/server/wire.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/id_file.hpp"
#include "io/runtime/clock.hpp"
#include "io/store/raft_version_file.hpp"
#include "io/time_zones/time_zones.hpp"

namespace drover::agent {
namespace {

constexpr Duration stuck_after = std::chrono::seconds{10};

std::string seconds_text(Duration time) {
    return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(time).count()) + " s";
}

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
    if (auto recovered = host->storage_.recover(raft_dir); !recovered)
        return tl::unexpected{recovered.error()};
    return host;
}

ServerHost::ServerHost(const Config& config, server::ServerInfoPtr self, OnHalt on_halt,
                       std::unique_ptr<io::RocksStore> store, io::SnapshotFiles snapshots)
    : config_{config},
      on_halt_{std::move(on_halt)},
      meter_{{telemetry_of(config).in_memory_collection_interval}},
      storage_{std::move(store), std::move(snapshots), engine_, meter_},
      peers_{std::move(self), engine_} {}

FrontEnd::Engine ServerHost::engine_for_front_end() {
    FrontEnd::Engine calls{std::bind_front(&ServerHost::ask_engine, this),
                           std::bind_front(&ServerHost::abandon_in_engine, this)};
    calls.ask_server = [this](std::uint64_t raft_id, server::RequestPtr request, OnResponse then) {
        if (raft_id != peers_.own_raft_id()) return peers_.ask(raft_id, request, std::move(then));
        front_end_.ask(std::move(request), std::move(then));
    };
    calls.ask_gateway = [this](server::RequestPtr request, OnResponse then) {
        regions().ask(std::move(request), regions::Origin::server, std::move(then));
    };
    return calls;
}

// The parts that wait for the engine's responses stop while it still runs. The workers stop after
// it, because its steps give them work.
void ServerHost::stop() {
    logins_.reset();
    side_engines_.backups().stop();
    front_end_.stop();
    engine_.stop();
    queries_.stop();
    planners_.stop();
    storage_.stop();
}

ServerHost::~ServerHost() {
    stop();
    storage_.close();  // tells its last completions; the engine no longer listens
}

namespace {

using schema::SchedulerConfiguration;

// Null where the configuration says nothing: then the usual holds until operators decide.
std::shared_ptr<const SchedulerConfiguration> first_configuration(const FirstScheduling& told) {
    if (!told.told) return nullptr;
    auto first = std::make_shared<SchedulerConfiguration>();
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

server::Config engine_config(const Config& config, server::ServerInfoPtr self,
                             std::vector<server::ServerInfoPtr> bootstrap) {
    server::Config engine;
    const ServerBlock& told = config.server;
    engine.self = std::move(self);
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
                         secrets::identity_defaults(config)};
    engine.has_event_stream = told.enable_event_broker;
    engine.event_buffer_size = told.event_buffer_size;
    engine.control.zones = io::time_zones();
    engine.snapshot_threshold_entries = told.raft_snapshot_threshold;
    engine.snapshot_trailing_entries = told.raft_trailing_logs;
    engine.supported_level = told.supported_feature_level;
    engine.job_max_count = told.job_max_count;
    engine.tracked_job_versions = told.job_tracked_versions;
    engine.finalize_upgrades = told.finalize_upgrades;
    engine.acl = config.security.acl;
    return engine;
}

}  // namespace

Result<void> ServerHost::start(std::vector<server::ServerInfoPtr> bootstrap,
                               io::Transport& transport) {
    peers_.start(transport, bootstrap);
    const auto seed = io::entropy_seed();
    if (!seed) return tl::unexpected{seed.error()};
    server::Config engine_told = engine_config(config_, peers_.self(), std::move(bootstrap));
    engine_told.interrupted_evaluations =
        planners_.open_markers(config_.server_dir() + "/planning");
    auto engine = start_recorded(
        config_, io::recording::ServerStart{engine_told, storage_.take_state(), io::now(), *seed});
    if (!engine) return tl::unexpected{engine.error()};
    storage_.set_aside_damaged_snapshots();
    engine_.start(
        ServerEngines{
            std::move(*engine), control::KeyRotator{secrets::key_rules_of(config_.security)},
            regions::Gateway{{config_.region, config_.server.authoritative_region,
                              config_.security.replication_token, config_.security.acl.enabled},
                             io::now(),
                             *seed},
            config_.snapshot_schedule.is_enabled()
                ? std::optional{control::SnapshotSchedule{backups().rules()}}
                : std::nullopt},
        [this](ServerEngines& engines, std::vector<server::Effect>& effects) {
            perform(engines, effects);
        });
    regions().deliver_members();
    // The addresses may have changed in the meantime.
    if (const auto now = peers_.self(); now != engine_told.self) peers_.moved(now);
    side_engines_.serve_snapshot_schedule(peers_);
    logins_ = Logins::start(front_end_, config_);
    return {};
}

// ---- requests

std::uint64_t ServerHost::ask(server::RequestPtr request, OnResponse on_response, io::Wake wake) {
    if (!regions::needs_gateway(*request, config_.region))
        return front_end_.ask(std::move(request), std::move(on_response), wake);
    if (engine_.running())
        return regions().ask(std::move(request), regions::Origin::user, std::move(on_response));
    on_response(failure(*request, Errc::no_leader, "No cluster leader"));
    return 0;
}

std::uint64_t ServerHost::ask_from_region(const std::string& bytes, OnResponse on_response) {
    auto request = std::make_shared<schema::Request>();
    if (!schema::parse_repairing(bytes, *request)) {
        on_response(failure({}, Errc::invalid_argument, "the request cannot be decoded"));
    } else if (!engine_.running()) {
        on_response(failure(*request, Errc::no_leader, "No cluster leader"));
    } else {
        return regions().ask(std::move(request), regions::Origin::region, std::move(on_response));
    }
    return 0;
}

void ServerHost::abandon(std::uint64_t asked) {
    if (!regions().abandon(asked)) front_end_.abandon(asked);
}

std::uint64_t ServerHost::ask_engine(server::RequestPtr request, OnResponse on_response,
                                     io::Wake wake) {
    if (answer_members_query(*request, on_response)) return 0;
    if (!engine_.running()) {
        on_response(failure(*request, Errc::no_leader, "No cluster leader"));
        return 0;
    }
    const Instant now = io::now();
    const server::Ticket ticket = requests_.add(
        {std::move(on_response), meter_.received(*request, now), now, !request->has_query()});
    const std::size_t bytes = request->ByteSizeLong();
    if (!engine_.thread().offer(server::RequestReceived{ticket, request}, bytes, wake)) {
        requests_.respond(ticket, failure(*request, Errc::overloaded,
                                          "the server's queue is full; try again later"));
    }
    return ticket.value();
}

void ServerHost::step_aside(Duration patience) {
    if (!engine_.running() || peers_.leader() != peers_.own_raft_id()) return;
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

void ServerHost::leave(Duration timeout) {
    if (!engine_.running()) return;
    auto request = std::make_shared<schema::Request>();
    auto& removal = *request->mutable_remove_peer();
    removal.set_id(Uuid::from_raw(peers_.self()->id())->text());
    removal.set_departure(schema::LEFT);
    request->set_timeout_ns(timeout.count());
    PendingResponse pending;
    front_end_.ask_as_server(std::move(*request), pending.callback());
    const server::ResponsePtr response = pending.wait(timeout);
    if (!response) {
        log(LogLevel::warn, "server.members",
            "stopping as a member: the cluster did not confirm in time that this server may leave");
    } else if (response->has_failure()) {
        log(LogLevel::warn, "server.members",
            "stopping as a member: " + response->failure().message());
    } else {
        log(LogLevel::info, "server.members", "this server has left its cluster");
    }
}

void ServerHost::abandon_in_engine(std::uint64_t asked) {
    if (asked == 0 || !engine_.running()) return;
    engine_.thread().deliver(server::RequestAbandoned{server::Ticket{asked}});
    // The engine forgets it and answers no more: what is kept for its answer goes as well.
    requests_.respond(
        server::Ticket{asked},
        schema::failed_response({Errc::unknown_outcome, "the client has disconnected"}));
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
        responder.respond(peers_.encode_for_caller(*response));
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
    if (!engine_.running()) return;
    // No event may have told of its connection yet, and there is something to answer.
    if (!peers_.destination(from_raft_id)) peers_.said(from_raft_id, address, 0);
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
    (void)engine_.thread().offer(
        server::PeerMessageReceived{raft::RaftId{from_raft_id}, std::move(*message)}, bytes.size(),
        part ? io::Wake::now : io::Wake::later);
}

void ServerHost::drained() {
    if (engine_.running()) engine_.thread().step_or_wake();
}

void ServerHost::peer_event(const io::PeerEvent& event) {
    const auto* const connected = std::get_if<io::PeerConnected>(&event);
    if (connected != nullptr && !connected->dialled) meter_.accepted_connections.add(io::now());
    peers_.peer_event(event);
}

// ---- what the host answers itself

schema::MemberList ServerHost::members() {
    schema::MemberList list = peers_.members();
    regions().complete(list);
    return list;
}

// The host answers member queries itself, because the engine does not know which connections are
// open.
bool ServerHost::answer_members_query(const schema::Request& request,
                                      const OnResponse& on_response) {
    if (!request.has_query() || !request.query().has_members()) return false;
    if (!request.region().empty() && request.region() != config_.region) return false;
    auto response = std::make_shared<schema::Response>();
    response->set_request_id(request.request_id());
    *response->mutable_members() = members();
    on_response(std::move(response));
    return true;
}

std::optional<std::string> ServerHost::health_problem() const {
    // A server that has not started yet is already reported as unhealthy for having no leader.
    if (!engine_.running()) {
        if (peers_.leader() == 0) return std::nullopt;
        return "the server has stopped; its log says why";
    }
    if (const Duration step = engine_.thread().stepping_for(); step > stuck_after)
        return "the server's engine has been in one step for " + seconds_text(step);
    if (const Duration wait = queries_.longest_wait(); wait > stuck_after)
        return "queries have waited " + seconds_text(wait) + " for a thread";
    return std::nullopt;
}

// ---- effects

void ServerHost::perform(ServerEngines& engines, std::vector<server::Effect>& effects) {
    const server::Server& engine = engines.server;
    meter_.stepped(engine);
    const auto leader = engine.raft().leader();
    peers_.set_leader(leader ? leader->value() : 0);
    for (auto& effect : effects) carry_out(effect);
    note_membership(engine);
    side_engines_.carry_out(engines);
}

void ServerHost::note_membership(const server::Server& engine) {
    const auto is_member = membership::is_member(engine.raft().conf().contains(engine.raft().id()),
                                                 engine.wants_to_return());
    if (!is_member || is_member == member_) return;
    const std::lock_guard lock{membership_mutex_};
    member_ = is_member;
    if (on_membership_) on_membership_(*is_member);
}

void ServerHost::on_membership(std::function<void(bool)> callback) {
    const std::lock_guard lock{membership_mutex_};
    on_membership_ = std::move(callback);
    if (member_ && on_membership_) on_membership_(*member_);
}

void ServerHost::carry_out(server::Effect& effect) {
    std::visit(Match{[&](server::WriteLog& one) { storage_.write_log(one.write); },
                     [&](server::CompactLog& one) { storage_.compact(one.through); },
                     [&](server::SendMessage& one) { peers_.send(one); },
                     [&](server::Respond& one) { requests_.respond(one.ticket, one.response); },
                     [&](server::AnswerQuery& one) { queries_.answer(std::move(one)); },
                     [&](server::ComputePlan& one) { planners_.compute(std::move(one)); },
                     [&](server::SaveSnapshot& one) { storage_.save_snapshot(std::move(one)); },
                     [&](server::UpdatePeers& one) { peers_.update(one); },
                     [&](server::Report& one) { log(level_of(one.severity), "server", one.text); },
                     [&](server::Halt& one) { halted(one.reason); }},
               effect);
}

// The engine answers nobody any more: those who wait are told so, instead of finding out when the
// agent has ended.
void ServerHost::halted(const std::string& reason) {
    log(LogLevel::error, "server", "stopped for good: " + reason);
    engine_.halted();
    peers_.set_leader(0);
    requests_.respond_to_all(schema::failed_response(
        {Errc::unknown_outcome,
         "this server had to stop before it knew the outcome of the request; ask another one"}));
    on_halt_(reason);
}

}  // namespace drover::agent
