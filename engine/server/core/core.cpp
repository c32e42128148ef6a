// One step of a server: what comes in, and the one drain of consensus. See core.hpp.
#include "engine/server/core/core.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/match.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/server/members/feature_level.hpp"
#include "engine/server/own_region.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/server/writes/long_job_ids.hpp"
#include "engine/storage/recovery.hpp"

namespace drover::server {
namespace {

// Where a life of a server begins to count what it asks of others. What they answer to an earlier
// life may still be on its way, and must not look like an answer to this one.
std::uint64_t first_number(Prng& prng) { return prng.next() >> 1; }

bool asks(const raft::Message& message) {
    return std::holds_alternative<raft::MsgPreVote>(message.body) ||
           std::holds_alternative<raft::MsgVote>(message.body) ||
           std::holds_alternative<raft::MsgReadIndex>(message.body);
}

// Snapshots travel in parts, at a pace of their own.
void speak(Step& step, raft::Message&& message, Snapshots& snapshots) {
    if (std::holds_alternative<raft::MsgSnap>(message.body))
        return snapshots.begin_to_send(step.now, std::move(message));
    if (std::holds_alternative<raft::MsgHeartbeat>(message.body) ||
        std::holds_alternative<raft::MsgHeartbeatResp>(message.body))
        message.sent_at_ns = step.wall.value();
    const raft::RaftId to = message.to;
    step.effects.emplace_back(std::in_place_type<SendMessage>, to, std::move(message));
}

}  // namespace

Server::Core::Core(Config config, raft::Raft raft, AppliedState state, Instant now, Prng prng)
    : config_{std::move(config)},
      raft_{std::move(raft)},
      state_{std::move(state)},
      prng_{prng.stream("server")},
      id_prng_{prng.stream("ids")},
      node_order_{prng.stream("nodes").next()},
      last_now_{now},
      next_chore_{now},
      registration_{now},
      news_{now, config_.raft.election_timeout()},
      requests_{first_number(prng_)},
      read_indexes_{first_number(prng_)},
      snapshots_{config_.snapshot_transfer} {
    events_.begin_at(view());
}

Result<std::unique_ptr<Server::Core>> Server::Core::recover(Config config, DurableState durable,
                                                            Instant now, std::uint64_t seed) {
    const Prng prng{seed};
    config.raft.id = raft::RaftId{config.self->raft_id()};
    if (auto valid = raft::validate(config.raft); !valid) return tl::unexpected{valid.error()};
    if (auto valid = raft::validate(durable.raft); !valid) return tl::unexpected{valid.error()};
    if (auto fits = prepare_level(config); !fits) return tl::unexpected{fits.error()};
    const state::StateConfig state_config{config.supported_level};
    state::State state{state_config};
    std::shared_ptr<const KeptSections> kept;
    if (durable.raft.snapshot) {
        SOMETIMES("server.starts_from_snapshot");
        if (!durable.snapshot_bytes) {
            return fail(Errc::corrupt, "the snapshot at index " +
                                           std::to_string(durable.raft.snapshot->index.value()) +
                                           " has no file; restore it from a backup");
        }
        auto loaded = load_snapshot({*durable.raft.snapshot, durable.snapshot_bytes}, state_config);
        if (!loaded) return tl::unexpected{loaded.error()};
        state = std::move(loaded->state);
        kept = std::move(loaded->kept);
    }
    if (auto same = check_own_region(*config.self, state.view(), durable.raft); !same)
        return tl::unexpected{same.error()};
    raft::Raft raft{config.raft, durable.raft, now, prng.stream("raft")};
    if (durable.raft.snapshot) {
        raft.snapshot_saved({*durable.raft.snapshot, durable.snapshot_bytes});
    }
    if (durable.raft.empty() && !config.bootstrap.empty()) {
        std::set<raft::RaftId> voters;
        for (const auto& server : config.bootstrap) voters.insert(raft::RaftId{server->raft_id()});
        if (auto begun = raft.bootstrap(now, voters); !begun) return tl::unexpected{begun.error()};
    }
    // Core's constructor is private: make_unique cannot reach it.
    std::unique_ptr<Core> core{new Core{std::move(config),
                                        std::move(raft),
                                        {std::move(state), state_config, std::move(kept)},
                                        now,
                                        prng}};
    core->snapshots_.installed(raft::Index{core->view().applied_index()}, durable.snapshot_bytes);
    return core;
}

void Server::Core::step(Instant now, WallTime wall, std::span<const Input> inputs,
                        std::vector<Effect>& effects) {
    if (halted_) return;
    Step step{now, wall, effects};
    last_now_ = now;
    again_ = rested_ = false;
    if (leadership_) leadership_->leader.forget_doings();
    if (!std::exchange(started_, true)) {
        servers_changed(step);
        const state::ServerPtr row = view().server(raft_.id().value());
        const bool marked = row && row->departure() != schema::STAYS;
        if (marked && !group().is_member(raft_.id())) belonging_.start_outside();
    }
    raft_.time_passed(now);
    for (const Input& input : inputs) {
        follow_role(step);  // what came before may have ended it
        std::visit(
            Match{[&](const TimePassed&) {}, [&](const PeerMessageReceived& one) { on(step, one); },
                  [&](const RequestReceived& one) { on(step, one); },
                  [&](const RequestAbandoned& one) {
                      if (const auto key = requests_.of(one.ticket)) forget(*key);
                  },
                  [&](const WriteCompleted& one) { raft_.write_completed(now, one.write); },
                  [&](const WriteFailed& one) { on(step, one); },
                  [&](const PlanComputed& one) { on(step, one); },
                  [&](const SnapshotSaved& one) { snapshots_.on(step, one, raft_, config_); },
                  [&](const SnapshotFailed& one) {
                      snapshots_.on(step, one, raft_, view().applied_index(), config_);
                  },
                  [&](const SelfChanged& one) { on(step, one); },
                  [&](const PeerReconnected& one) { hurry_forwarded(step, one.peer); },
                  [&](const PeerLost& one) { raft_.peer_lost(now, one.peer); }},
            input);
        if (halted_) return;
    }
    if (goes_on_resting(step, inputs)) {
        raft_.take_messages([&](raft::Message&& one) { speak(step, std::move(one), snapshots_); });
        rested_ = !snapshots_.any_under_way();
        if (rested_) return;
    }
    follow_role(step);
    pass_time(step);
    work_as_leader(step);
    // All reads of one step share one question. Where it cannot even be asked, their timers ask
    // again.
    if (const auto question = read_indexes_.take_request()) {
        (void)raft_.read_index(step.now, *question);
    }
    drain(step);
    end_step();
}

void Server::Core::on(Step& step, const PeerMessageReceived& input) {
    known_.hear(input.from, step.now);
    std::visit(Match{[&](const raft::Message& message) { hear(step, input.from, message); },
                     [&](const ForwardedRequest& forwarded) {
                         tell_if_no_member(step, input.from);
                         accept(step, PeerTicket{input.from, forwarded.ticket, forwarded.term},
                                forwarded.request);
                     },
                     [&](const ForwardedResponse& response) {
                         on_forwarded_response(step, input.from, response);
                     },
                     [&](const SnapshotPart& part) { on(step, input.from, part); },
                     [&](const SnapshotReceived& answer) {
                         snapshots_.heard(step.now, input.from, answer);
                     },
                     [&](const NoMember& told) { on(step, input.from, told); },
                     [&](const PlanRequest& request) { on(step, input.from, request); },
                     [&](const PlanResponse& response) { on(step, response); }},
               input.message);
}

// What no correct peer sends is dropped here, before consensus rests anything on it.
void Server::Core::hear(Step& step, raft::RaftId from, const raft::Message& message) {
    const auto drop = [&](const std::string& why) {
        step.report(Severity::warning,
                    "a message of server " + std::to_string(from.value()) + " was dropped: " + why);
    };
    if (message.from != from) {
        return drop("it says that it comes from server " + std::to_string(message.from.value()));
    }
    clock_skew_.observe(step, known_, from, message.sent_at_ns);
    if (asks(message)) tell_if_no_member(step, from);
    // A heartbeat commits only what its receiver has acknowledged. The leader would never send
    // those entries again, and this server's vote could undo their commit.
    const auto* beat = std::get_if<raft::MsgHeartbeat>(&message.body);
    if (beat != nullptr && message.to == raft_.id() && message.term >= raft_.term() &&
        beat->commit > raft_.last_index()) {
        SOMETIMES("server.acknowledged_entries_lost");
        return halt(step, "this server has acknowledged entry " +
                              std::to_string(beat->commit.value()) + ", but its log ends at " +
                              std::to_string(raft_.last_index().value()) +
                              ": its disk has lost writes, or was restored from a copy; " +
                              storage::start_afresh);
    }
    const auto* snap = std::get_if<raft::MsgSnap>(&message.body);
    if (snap != nullptr && message.term >= raft_.term() &&
        snap->snapshot.meta.index > raft_.commit_index()) {
        auto loaded = load_snapshot(snap->snapshot, state_.config());
        // What a release beyond ours wrote is no damage: we would wait for a better one for ever.
        if (!loaded && loaded.error().code == Errc::unsupported) {
            return halt(step, loaded.error().message);
        }
        if (!loaded) return drop(loaded.error().message);
        incoming_ = Incoming{snap->snapshot.data, std::move(*loaded)};
    }
    raft_.receive(step.now, message);
}

void Server::Core::on(Step& step, const RequestReceived& input) {
    if (is_own_departure(*config_.self, *input.request)) belonging_.want_to_leave(input.ticket);
    accept(step, input.ticket, with_whole_job_id(view(), input.request));
}

void Server::Core::on(Step& step, const WriteFailed& input) {
    halt(step, "writing the log failed: " + input.reason +
                   "; nothing that was acknowledged is lost: when the disk is well, start again");
}

void Server::Core::on(Step& step, const PlanComputed& input) {
    // A blocked evaluation is planned many times, and this plan shows that it crashes no server.
    std::erase(config_.interrupted_evaluations, input.output->evaluation().id());
    const auto purpose = plans_.take(input.work);
    if (!purpose) return;
    std::visit(
        Match{[&](const PlanForLane& lane) {
                  if (leadership_) leadership_->leader.plan_computed(lane.work, input.output);
              },
              [&](const PlanForRequest& one) { job_planned(step, one, *input.output); },
              [&](const PlanForLeader& asked) {
                  if (raft_.term() != asked.term) return;
                  step.emit(SendMessage{asked.leader,
                                        PlanResponse{asked.term, asked.work, input.output}});
              }},
        *purpose);
}

// The others learn it from the log: its row is no longer true.
void Server::Core::on(Step& step, const SelfChanged& input) {
    auto self = std::make_shared<schema::ServerInfo>(*input.self);
    self->set_raft_id(config_.self->raft_id());
    self->set_id(config_.self->id());
    self->set_level_min(config_.self->level_min());
    self->set_level_max(config_.self->level_max());
    config_.self = std::move(self);
    registration_.metadata_changed(step.now);
}

void Server::Core::pass_time(Step& step) {
    for (const RequestKey key : requests_.due(step.now)) expire(step, key);
    make_self_known(step);
    steer_members(step);
    raise_level(step);
}

void Server::Core::drain(Step& step) {
    raft::Ready ready = raft_.drain(step.now);
    if (raft_.violation()) return halt(step, *raft_.violation());
    if (ready.write) step.emit(WriteLog{std::move(*ready.write)});
    for (raft::Message& one : ready.messages) speak(step, std::move(one), snapshots_);
    snapshots_.send(step, raft_);
    // What arrived by the log before its snapshot was whole is held for nothing.
    const auto arriving = receiving_.receiving();
    if (arriving && arriving->index <= raft_.commit_index()) receiving_.forget();
    if (ready.install) install(step, *ready.install);
    if (halted_) return;
    apply_committed(step, ready.committed);
    if (halted_) return;
    on_read_states(step, ready.reads);
    follow_role(step);
    plan_for_leader(step);
    settle_hand_overs(step);
    finish_reads(step);
    tell_news(step);
    snapshots_.save_if_due(step, raft_, state_, config_, last_work_);
    again_ = again_ || raft_.has_ready() || read_indexes_.has_open_request();
}

void Server::Core::halt(Step& step, std::string reason) {
    halted_ = true;
    again_ = false;
    drop_leaders_work();
    step.report(Severity::error, reason);
    step.emit(Halt{std::move(reason)});
}

}  // namespace drover::server
