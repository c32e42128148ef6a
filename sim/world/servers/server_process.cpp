#include "sim/world/servers/server_process.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/match.hpp"
#include "engine/membership/admission.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/server/raft_version.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/server/wire.hpp"
#include "engine/state/features.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view version_path = "server/raft/version";
// How long a scheduler run and a snapshot take at the host.
constexpr Duration snapshot_time = std::chrono::milliseconds{20};
constexpr Duration supervisor_delay = std::chrono::seconds{5};  // before it restarts a server

std::uint64_t message_fingerprint(const server::PeerMessage& message) {
    const auto mixed = [](std::uint64_t kind, std::uint64_t number) {
        return (kind << 56) ^ number;
    };
    return std::visit(
        Match{[&](const raft::Message& one) { return mixed(one.body.index(), one.term.value()); },
              [&](const server::ForwardedRequest& one) { return mixed(100, one.ticket.value()); },
              [&](const server::ForwardedResponse& one) { return mixed(101, one.ticket.value()); },
              [&](const server::SnapshotPart& one) { return mixed(102, one.offset); },
              [&](const server::SnapshotReceived& one) { return mixed(103, one.bytes); },
              [&](const server::NoMember& one) { return mixed(104, one.index.value()); },
              [&](const server::PlanRequest& one) { return mixed(105, one.work); },
              [&](const server::PlanResponse& one) { return mixed(106, one.work); }},
        message);
}

}  // namespace

ServerProcess::ServerProcess(std::uint32_t number, server::ServerInfoPtr self,
                             std::vector<server::ServerInfoPtr> all, const Prng& root)
    : number_{number},
      self_{std::move(self)},
      all_{std::move(all)},
      prng_{root.stream("server", number)},
      raft_protocol_{self_->raft_protocol()},
      level_{state::newest_level_of(*self_)},
      book_{self_},
      keys_{number} {}

server::Config ServerProcess::configuration(const World& world) const {
    const Scenario& scenario = world.scenario;
    const Knobs knobs = world.part<Perturbations>().knobs(scenario.cluster.knobs);
    server::Config config;
    config.self = std::make_shared<const schema::ServerInfo>(info());
    config.bootstrap = first_voters_;
    config.supported_level = level_;
    config.acl.enabled = checks_access(world);
    if (const auto& imported = scenario.cluster.state; imported && imported->configure_server)
        imported->configure_server(config);
    if (knobs.tick) config.raft.tick = *knobs.tick;
    if (knobs.election_ticks) config.raft.election_ticks = *knobs.election_ticks;
    if (knobs.heartbeat_ttl) {
        config.control.heartbeat_ttl_min = *knobs.heartbeat_ttl;
        config.control.heartbeat_grace = *knobs.heartbeat_ttl;
        config.control.heartbeat_failover_ttl = *knobs.heartbeat_ttl * 3;
    }
    if (knobs.snapshot_entries) config.snapshot_threshold_entries = *knobs.snapshot_entries;
    if (knobs.snapshot_bytes) config.snapshot_threshold_bytes = *knobs.snapshot_bytes;
    if (knobs.snapshot_part_bytes) {
        config.snapshot_transfer.part_bytes = *knobs.snapshot_part_bytes;
        config.snapshot_transfer.window_bytes = *knobs.snapshot_part_bytes * 8;
    }
    if (knobs.trailing_entries) config.snapshot_trailing_entries = *knobs.trailing_entries;
    if (knobs.max_message_bytes) config.raft.max_message_bytes = *knobs.max_message_bytes;
    if (knobs.max_inflight_messages) {
        config.raft.max_inflight_messages = *knobs.max_inflight_messages;
    }
    if (knobs.plain_elections.value_or(false)) {
        config.raft.pre_vote = config.raft.check_quorum = false;
    }
    // Each is set differently: what they keep must follow from the log alone.
    config.tracked_job_versions = 5 + number_;
    config.raft.coalesce = !knobs.eager_appends.value_or(false);
    config.raft.apply_before_durable = knobs.early_apply.value_or(false);
    if (knobs.nodes_per_lane) config.control.nodes_per_lane = *knobs.nodes_per_lane;
    if (knobs.request_timeout) config.request_timeout = *knobs.request_timeout;
    config.raft.sabotage.commit_old_term = scenario.sabotage.commit_old_term;
    config.raft.sabotage.acknowledge_early = scenario.sabotage.acknowledge_early;
    return config;
}

bool ServerProcess::checks_access(const World& world) const {
    const bool knows_it = release_.empty() || level_ >= state::access_level;
    return knows_it && acl_.value_or(world.scenario.cluster.knobs.acl.value_or(false));
}

schema::ServerInfo ServerProcess::info() const {
    schema::ServerInfo info = *self_;
    info.set_raft_protocol(raft_protocol_);
    if (!release_.empty()) info.set_release(release_);
    return info;
}

bool ServerProcess::knows_it_is_removed() const {
    if (!runs()) return false;
    const ReleasedServer* const other = engine_->released();
    return (other != nullptr ? other->raft() : engine_->today()->raft_state()).role() == "removed";
}

bool ServerProcess::version_allows(World& world) {
    const server::VersionFile file =
        version_file_ ? server::VersionFile{server::VersionFileRead{*version_file_}}
                      : server::VersionFile{server::VersionFileMissing{}};
    const auto decision = server::decide_raft_version(file, raft_protocol_, version_path);
    if (std::holds_alternative<server::RefuseVersion>(decision)) {
        world.marks.add("server.refused.downgrade");
        world.trace.event(world.now(), "server.refused", number_ + 1, raft_protocol_);
        return false;
    }
    const auto& start = std::get<server::StartWithVersion>(decision);
    for (const auto& line : start.lines) {
        if (line.severity == server::Severity::warning) world.marks.add("server.version.warned");
    }
    version_file_ = start.content;
    return true;
}

std::optional<ServerProcess::Engine> ServerProcess::todays_engine(World& world) {
    if (!version_allows(world)) return std::nullopt;
    std::size_t set_aside = 0;
    auto durable = disk_.recover(set_aside);
    if (!durable && disk_.repair_snapshots()) {
        world.marks.add("server.refused.snapshot");
        durable = disk_.recover(set_aside);
    }
    if (set_aside > 0) world.marks.add("server.snapshot.fell_back");
    if (!durable) {
        refuse_start(world, durable.error());
        return std::nullopt;
    }
    auto engine = server::Server::recover(configuration(world), std::move(*durable),
                                          world.now(number_), prng_.next());
    if (engine) return Engine{std::move(*engine)};
    refuse_start(world, engine.error());
    return std::nullopt;
}

void ServerProcess::refuse_start(World& world, const Error& error) {
    if (disk_health_ != DiskHealth::good) return refuse_disk(world, error.message);
    if (error.code != Errc::unsupported || !left_behind(world)) {
        return world.fail("recovery",
                          "server " + std::to_string(number_ + 1) + ": " + error.message);
    }
    world.marks.add("server.refused.level");
    world.trace.event(world.now(), "server.refused", number_ + 1, level_);
}

void ServerProcess::start(World& world) {
    if (runs() || is_forming_ || disk_health_ == DiskHealth::refused) return;
    ++process_;
    const Cluster& cluster = world.scenario.cluster;
    const std::uint32_t expect = is_newcomer_ ? cluster.servers : cluster.bootstrap_expect;
    if (expect == 0) return begin_with(world, all_);
    world.connections.begin(world);
    switch (membership::first_step(!disk_.is_empty(), expect, all_.size() > 1)) {
        case membership::FirstStep::resume:
            return begin_with(world, {});
        case membership::FirstStep::bootstrap:
            return begin_with(world, {self_});
        case membership::FirstStep::handshake:
            is_forming_ = true;
    }
}

void ServerProcess::begin_with(World& world, std::vector<server::ServerInfoPtr> voters) {
    if (runs()) return;
    is_forming_ = false;
    first_voters_ = std::move(voters);
    start_engine(world);
}

void ServerProcess::start_engine(World& world) {
    world.judge("recovery");
    auto engine = release_.empty() ? todays_engine(world) : released_engine(world);
    if (!engine) return;
    engine_.emplace(std::move(*engine));
    ++incarnation_;
    ++world.census.server_starts;
    ++world.census.server_changes;
    book_ = membership::AddressBook{self_};
    for (const auto& one : all_) book_.configured(world.now(number_), one);
    paused_until_ = world.now();
    disk_free_at_ = world.now() + world.scenario.world.disk.read.draw(prng_);
    sync_begins_at_ = world.now();
    wake_at_.reset();
    if (incarnation_ > 1) world.marks.add("server.restarted");
    world.trace.event(world.now(), "server.started", number_ + 1, incarnation_, raft_protocol_);
    keys_.start(world);
    world.notify(&Observer::server_started, *this);
    step(world, {});
}

void ServerProcess::crash(World& world, Persist persist) {
    ++process_;
    is_forming_ = false;
    world.hardware[number_].clock.wake(world.now());
    if (!runs()) return;
    keys_.stop();
    failed_write_.reset();
    if (disk_.write_in_flight()) world.marks.add("server.crashed.writing");
    disk_.crash(persist, prng_);
    engine_.reset();
    planner_ = CopyablePlanner{};
    waiting_.clear();
    ++incarnation_;
    ++world.census.server_changes;
    world.notify(&Observer::machine_changed, number_);
    world.marks.add("server.crashed");
    world.trace.event(world.now(), "server.crashed", number_ + 1, incarnation_);
    world.requests.server_crashed(world, number_);
}

void ServerProcess::close_connections(World& world) const {
    if (!runs() || world.frozen(number_)) return;
    for (const ServerProcess& other : world.servers) {
        if (other.number_ == number_ || !other.runs()) continue;
        const Arrivals delays = world.network.send(number_, other.number_);
        if (delays.empty()) continue;
        // The close, the dial and its refusal each cross the link. Later dials are refused too.
        for (const int pause_ms : {0, 100, 300}) {
            world.after(3 * delays.front() + std::chrono::milliseconds{pause_ms},
                        [from = number_, to = other.number_](World& later) {
                            if (later.servers[from].runs() || later.network.cut(from, to)) return;
                            later.servers[to].tell(later,
                                                   server::PeerLost{later.servers[from].raft_id()});
                        });
        }
    }
}

void ServerProcess::replace(World& world, std::vector<server::ServerInfoPtr> all) {
    crash(world, Persist::none);
    self_ = all[number_];
    all_ = std::move(all);
    disk_ = Disk{};
    version_file_.reset();
    ++moves_;  // messages to the former server are lost
}

void ServerProcess::pause(World& world, Duration time) {
    if (!runs()) return;
    paused_until_ = std::max(paused_until_, world.now() + time);
    world.notify(&Observer::machine_changed, number_);
    world.marks.add("server.paused");
    world.trace.event(world.now(), "server.paused", number_ + 1,
                      static_cast<std::uint64_t>(time.count()));
    world.at(paused_until_, [number = number_, process = incarnation_](World& later) {
        ServerProcess& server = later.servers[number];
        if (server.incarnation_ == process) server.resume(later);
    });
}

void ServerProcess::move(World& world) {
    auto self = std::make_shared<schema::ServerInfo>(*self_);
    self->set_address("10.0." + std::to_string(++moves_) + "." + std::to_string(number_ + 1) +
                      ":4647");
    self_ = std::move(self);
    book_.moved(self_);
    world.marks.add("server.moved");
    world.trace.event(world.now(), "server.moved", number_ + 1, moves_);
    if (!runs()) return;
    world.requests.server_moved(world, number_);
    tell(world, server::SelfChanged{std::make_shared<const schema::ServerInfo>(info())});
}

void ServerProcess::resume(World& world) {
    if (paused(world.now())) return;  // it was extended
    if (engine_.in_step()) {
        if (world.now() >= step_ends_at_) finish_step(world, engine_.end_step());
    } else if (!waiting_.empty()) {
        step(world, std::exchange(waiting_, {}));
    }
}

void ServerProcess::tell_later(World& world, Duration delay, server::Input input) {
    world.after(delay,
                [number = number_, process = incarnation_, input = std::move(input)](World& later) {
                    ServerProcess& server = later.servers[number];
                    if (server.incarnation_ == process) server.tell(later, server::Input{input});
                });
}

void ServerProcess::tell(World& world, server::Input&& input) {
    if (!runs()) return;
    world.coverage.server_inputs.set(input.index());
    if (engine_.in_step() || paused(world.now())) return waiting_.push_back(std::move(input));
    world.notify(&Observer::step_begins, *this, std::span{&input, 1});
    if (step_takes_time(world)) {
        std::vector<server::Input> inputs;
        inputs.push_back(std::move(input));
        return begin_slow_step(world, std::move(inputs));
    }
    std::vector<server::Effect> effects = std::move(spare_effects_);
    engine_.step_one(world.now(number_), world.wall(number_), input, effects);
    finish_step(world, std::move(effects));
}

void ServerProcess::step(World& world, std::vector<server::Input> inputs) {
    world.notify(&Observer::step_begins, *this, inputs);
    if (step_takes_time(world)) return begin_slow_step(world, std::move(inputs));
    finish_step(world, engine_.step(world.now(number_), world.wall(number_), std::move(inputs)));
}

bool ServerProcess::step_takes_time(World& world) {
    step_ends_at_ =
        world.now() + world.scenario.world.step + world.part<Perturbations>().step_delay(prng_);
    step_ends_at_ += world.hardware[number_].cpu.draw(world.now(), prng_);
    return step_ends_at_ != world.now();
}

void ServerProcess::begin_slow_step(World& world, std::vector<server::Input> inputs) {
    engine_.begin_step(world.background, world.now(number_), world.wall(number_),
                       std::move(inputs));
    world.at(step_ends_at_, [number = number_, process = incarnation_](World& later) {
        ServerProcess& server = later.servers[number];
        if (server.incarnation_ == process) server.resume(later);
    });
}

void ServerProcess::finish_step(World& world, std::vector<server::Effect> effects) {
    ++world.census.server_changes;
    if (const auto* const other = engine_->released()) follow_released(world, *other);
    world.notify(&Observer::server_stepped, *this, effects);
    const std::uint64_t process = incarnation_;
    for (auto& effect : effects) {
        world.coverage.server_effects.set(effect.index());
        carry_out(world, effect);
        if (std::holds_alternative<server::WriteLog>(effect) ||
            std::holds_alternative<server::SendMessage>(effect) ||
            std::holds_alternative<server::Respond>(effect))
            pass_crash_point(world);
        if (incarnation_ != process) return;  // it crashed in the middle of its effects
    }
    effects.clear();
    spare_effects_.swap(effects);
    keys_.step(world);
    if (waiting_.empty()) return wake_later(world);
    resume(world);
}

void ServerProcess::wake_later(World& world) {
    const auto deadline = world.true_time(number_, engine_->next_deadline());
    if (!deadline || (wake_at_ && *wake_at_ <= *deadline && *wake_at_ > world.now())) return;
    const Instant when = std::max(*deadline, world.now());
    wake_at_ = when;
    world.at(when, [number = number_, process = incarnation_](World& later) {
        ServerProcess& server = later.servers[number];
        if (server.incarnation_ != process || server.wake_at_ != later.now()) return;
        server.wake_at_.reset();
        server.tell(later, server::TimePassed{});
    });
}

void ServerProcess::carry_out(World& world, server::Effect& effect) {
    std::visit(
        Match{[&](server::WriteLog& one) { write_log(world, one.write); },
              [&](server::CompactLog& one) {
                  const ReleasedServer* const other = engine_->released();
                  other != nullptr ? disk_.change(other->compaction()) : disk_.compact(one.through);
              },
              [&](server::SendMessage& one) { send(world, one); },
              [&](server::Respond& one) {
                  world.requests.respond(world, number_, one.ticket,
                                         [response = one.response] { return response; });
              },
              [&](server::AnswerQuery& one) {
                  world.requests.respond(world, number_, one.ticket, world.background.ahead([one] {
                      return server::answer(one);
                  }));
              },
              [&](server::ComputePlan& one) {
                  const ReleasedServer* const other = engine_->released();
                  const Duration needed = world.scenario.world.plan.draw(prng_);
                  tell_later(
                      world, needed + world.part<Perturbations>().plan_delay(prng_),
                      server::PlanComputed{one.work, other != nullptr ? other->plan(one.work)
                                                                      : planner_.compute(one)});
              },
              [&](server::SaveSnapshot& one) { save_snapshot(world, one); },
              [&](server::UpdatePeers& one) {
                  book_.registered(world.now(number_), std::move(one.servers));
              },
              [&](server::Report& one) {
                  world.trace.remark(world.now(), "server.report", number_ + 1, one.text);
              },
              [&](server::Halt& one) { halt(world, one.reason); }},
        effect);
}

// It runs a release that the cluster's level has passed by: then it may not take part, and must.
bool ServerProcess::left_behind(const World& world) const {
    const ServerProcess* const ahead = world.most_advanced();
    return ahead != nullptr && level_ < ahead->view().feature_level();
}

void ServerProcess::halt(World& world, const std::string& reason) {
    world.judge("halt");
    if (failed_write_) {
        world.marks.add("server.halted");
        return world.part<FaultInjector>().crash(world, number_, Persist::any, failed_write_);
    }
    if (disk_health_ != DiskHealth::good) return refuse_disk(world, reason);
    if (!left_behind(world)) {
        return world.fail("halt", "server " + std::to_string(number_ + 1) + " halted: " + reason);
    }
    world.marks.add("server.refused.level");
    crash(world, Persist::all);
}

void ServerProcess::write_log(World& world, const raft::WriteLog& write) {
    world.notify(&Observer::log_written, *this, write);
    begin_on_disk(write);
    // What comes while the disk is busy is written together once it is free, as the agent does it.
    const bool joins = sync_begins_at_ > world.now();
    if (!joins) begin_sync_when_free(world);
    world.at(disk_free_at_, [number = number_, process = incarnation_](World& later) {
        ServerProcess& server = later.servers[number];
        if (server.incarnation_ == process) server.finish_write(later);
    });
    const auto by_step = write.entries.empty()
                             ? std::nullopt
                             : world.part<FaultInjector>().take_append_crash(number_);
    const bool by_swarm =
        crash_in_write_ && !(crash_in_write_->of_entries && write.entries.empty());
    if (!by_step && !by_swarm) return;
    Duration restart_after = by_step.value_or(Duration{});
    if (by_swarm) {
        restart_after = std::max(restart_after, crash_in_write_->restart_after);
        crash_in_write_.reset();
    }
    if (!write.entries.empty()) world.marks.add("server.crashed.after_append");
    // Between this write and its completion, and after the messages that leave with this step.
    const auto until_done = static_cast<std::uint64_t>((disk_free_at_ - world.now()).count());
    const Duration when{static_cast<std::int64_t>(until_done == 0 ? 0 : prng_.below(until_done))};
    world.after(when, [number = number_, process = incarnation_, restart_after,
                       is_step = by_step.has_value()](World& later) {
        if (later.servers[number].incarnation_ != process) return;
        if (is_step)
            return later.part<FaultInjector>().crash_for(later, number, Persist::any,
                                                         restart_after);
        later.part<FaultInjector>().crash(later, number, Persist::any, restart_after);
    });
}

void ServerProcess::begin_sync_when_free(World& world) {
    const DiskOptions& options = world.scenario.world.disk;
    sync_begins_at_ = std::max(disk_free_at_, world.now());
    // Drawn one after the other: compilers evaluate the terms of a sum in any order.
    disk_free_at_ = sync_begins_at_;
    disk_free_at_ += options.write.draw(prng_);
    disk_free_at_ += options.fsync.draw(prng_);
    disk_free_at_ += world.part<Perturbations>().disk_delay(prng_);
    disk_free_at_ += world.hardware[number_].disk.draw(sync_begins_at_, prng_);
}

void ServerProcess::finish_write(World& world) {
    if (failed_write_) return;
    failed_write_ = std::exchange(failing_write_, std::nullopt);
    if (world.now() < disk_full_until_) failed_write_ = supervisor_delay;
    if (failed_write_) return tell(world, server::WriteFailed{disk_.oldest_write(), "I/O error"});
    const raft::WriteId write = disk_.finish();
    world.trace.event(world.now(), "disk.synced", number_ + 1, write.value());
    pass_crash_point(world);
    tell(world, server::WriteCompleted{write});
}

void ServerProcess::save_snapshot(World& world, const server::SaveSnapshot& effect) {
    const ReleasedServer* const other = engine_->released();
    auto bytes = std::make_shared<const std::string>(
        other != nullptr ? other->snapshot_file(effect.work) : server::snapshot_file(effect));
    if (world.now() < snapshots_fail_until_) {
        world.marks.add("server.snapshot.failed");
        return tell_later(world, snapshot_time,
                          server::SnapshotFailed{effect.work, "disk full", bytes});
    }
    world.marks.add("server.snapshot.saved");
    world.after(snapshot_time, [number = number_, process = incarnation_, meta = effect.meta, bytes,
                                work = effect.work](World& later) {
        ServerProcess& server = later.servers[number];
        if (server.incarnation_ != process) return;
        server.disk_.save_snapshot(raft::Snapshot{meta, bytes});
        server.pass_crash_point(later);
        server.tell(later, server::SnapshotSaved{work, bytes});
    });
}

void ServerProcess::send(World& world, server::SendMessage& effect) {
    const std::uint32_t to = server_number(effect.to);
    ENSURE(to < world.servers.size());
    world.notify(&Observer::message_sent, *this, effect.message);
    const membership::PeerEndpoint* const place = book_.place(effect.to.value());
    if (place == nullptr || place->address != world.servers[to].address() ||
        effect.to != world.servers[to].raft_id()) {
        return world.marks.add("network.sent_to_an_old_address");
    }
    const Route route{number_, to, message_kind(effect.message)};
    auto delays = world.filters.send(
        world, route, [&] { return server::encode_peer_message(effect.message).size(); });
    if (delays.empty()) return;
    world.filters.pass_wire(world, effect.message);
    if (!may_repeat(route.kind)) delays.drop_repetition();
    ServerProcess& receiver = world.servers[to];
    if (delays.size() > 1)
        receiver.receive_later(world, delays.front(), raft_id(),
                               server::PeerMessage{effect.message});
    receiver.receive_later(world, delays.back(), raft_id(), std::move(effect.message));
}

void ServerProcess::receive_later(World& world, Duration delay, raft::RaftId from,
                                  server::PeerMessage&& message) {
    const Route route{server_number(from), number_, message_kind(message)};
    const std::uint32_t place =
        arriving_.put(std::in_place_type<server::PeerMessageReceived>, from, std::move(message));
    world.filters.deliver(world, route, delay,
                          [number = number_, place, moves = moves_](World& later) {
                              later.servers[number].receive(later, place, moves);
                          });
}

// A message is lost if the server has moved since it was sent.
void ServerProcess::receive(World& world, std::uint32_t place, std::uint32_t moves) {
    if (moves == moves_) {
        const auto& arrived = std::get<server::PeerMessageReceived>(arriving_[place]);
        world.trace.event(world.now(), "message", number_ + 1, arrived.from.value(),
                          message_fingerprint(arrived.message));
        tell(world, std::move(arriving_[place]));
    }
    arriving_.release(place);
}

}  // namespace drover::sim
