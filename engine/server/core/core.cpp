// One step of a server: what comes in, and the one drain of consensus. See core.hpp.
#include "engine/server/core/core.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/match.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/server/core/forwarding.hpp"
#include "engine/server/core/hand_over.hpp"
#include "engine/server/members/feature_level.hpp"
#include "engine/server/own_region.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/server/writes/jobs/long_job_ids.hpp"
#include "engine/storage/recovery.hpp"

namespace drover::server {
namespace {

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
      last_now_{now},
      next_chore_{now},
      members_{now, config_.raft.election_timeout()},
      access_{config_.acl},
      requests_{prng_},
      reads_{config_, view(), prng_},
      planning_{prng.stream("nodes").next()},
      snapshots_{config_.snapshot_transfer} {}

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
    StepContext step{{now, wall, effects}, config_,  raft_,     state_, members_,
                     proposals_,           id_prng_, last_work_};
    last_now_ = now;
    again_ = rested_ = false;
    if (leadership_) leadership_->leader().forget_doings();
    if (!std::exchange(started_, true)) {
        servers_changed(step);
        members_.started(group());
    }
    raft_.time_passed(now);
    for (const Input& input : inputs) {
        follow_role(step);  // what came before may have ended it
        std::visit(
            Match{[&](const TimePassed&) {}, [&](const PeerMessageReceived& one) { on(step, one); },
                  [&](const RequestReceived& one) {
                      members_.requested(one, *config_.self);
                      accept(step, one.ticket, with_whole_job_id(view(), one.request));
                  },
                  [&](const RequestAbandoned& one) {
                      if (const auto key = requests_.table().of(one.ticket)) requests_.forget(*key);
                  },
                  [&](const WriteCompleted& one) { raft_.write_completed(now, one.write); },
                  [&](const WriteFailed& one) { on(step, one); },
                  [&](const PlanComputed& one) { on(step, one); },
                  [&](const SnapshotSaved& one) { snapshots_.on(step, one, raft_, config_); },
                  [&](const SnapshotFailed& one) {
                      snapshots_.on(step, one, raft_, view().applied_index(), config_);
                  },
                  [&](const SelfChanged& one) { on(step, one); },
                  [&](const PeerReconnected& one) {
                      hurry_after_reconnect(step, requests_.table(), one.peer);
                  },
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
    for (const RequestKey key : requests_.table().due(now)) expire(step, key);
    if (members_.poll_registration(step, group(), *config_.self))
        accept(step, OwnWork{}, members_.begin_registration(*config_.self));
    if (leadership_) leadership_->work(step, planning_);
    requests_.send_read_index_request(step);
    drain(step);
    end_step();
}

void Server::Core::on(StepContext& step, const PeerMessageReceived& input) {
    members_.heard_from(input.from, step.now);
    std::visit(
        Match{
            [&](const raft::Message& message) { hear(step, input.from, message); },
            [&](const ForwardedRequest& forwarded) {
                tell_if_no_member(step, group(), input.from);
                accept(step, PeerTicket{input.from, forwarded.ticket, forwarded.term},
                       forwarded.request);
            },
            [&](const ForwardedResponse& response) {
                on_forwarded_response(step, requests_, input.from, response);
            },
            [&](const SnapshotPart& part) {
                const auto progress = intake_.receive(step.now, input.from, part, raft_);
                if (!progress) return;
                if (progress->whole) hear(step, input.from, *progress->whole);
                step.emit(SendMessage{input.from, progress->answer});
            },
            [&](const SnapshotReceived& answer) { snapshots_.heard(step.now, input.from, answer); },
            [&](const NoMember& told) { on(step, input.from, told); },
            [&](const PlanRequest& request) { planning_.requested(step, input.from, request); },
            [&](const PlanResponse& response) {
                if (leadership_) leadership_->on(response);
            }},
        input.message);
}

// What no correct peer sends is dropped here, before consensus rests anything on it.
void Server::Core::hear(StepContext& step, raft::RaftId from, const raft::Message& message) {
    const auto drop = [&](const std::string& why) {
        step.report(Severity::warning,
                    "a message of server " + std::to_string(from.value()) + " was dropped: " + why);
    };
    if (message.from != from) {
        return drop("it says that it comes from server " + std::to_string(message.from.value()));
    }
    members_.observe_clock(step, message);
    if (asks(message)) tell_if_no_member(step, group(), from);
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
    if (auto loaded = intake_.preload(message, raft_, state_.config()); !loaded) {
        // What a release beyond ours wrote is no damage: we would wait for a better one for ever.
        if (loaded.error().code == Errc::unsupported) return halt(step, loaded.error().message);
        return drop(loaded.error().message);
    }
    raft_.receive(step.now, message);
}

// A removed server hears from no leader, so it registers through the member that told it.
void Server::Core::on(StepContext& step, raft::RaftId from, const NoMember& notice) {
    const auto result = members_.hear(step.now, from, notice, raft_, view());
    if (result == OwnMembership::NoticeResult::none) return;
    if (result == OwnMembership::NoticeResult::taken_out) requests_.refuse_waiting(step);
    if (members_.may_rejoin(step.now))
        accept(step, OwnWork{from}, members_.begin_registration(*config_.self));
}

void Server::Core::on(StepContext& step, const WriteFailed& input) {
    halt(step, "writing the log failed: " + input.reason +
                   "; nothing that was acknowledged is lost: when the disk is well, start again");
}

void Server::Core::on(StepContext& step, const PlanComputed& input) {
    // A blocked evaluation is planned many times, and this plan shows that it crashes no server.
    std::erase(config_.interrupted_evaluations, input.output->evaluation().id());
    planning_.computed(step, requests_, acting_leader(), input);
}

// The others learn it from the log: its row is no longer true.
void Server::Core::on(StepContext& step, const SelfChanged& input) {
    auto self = std::make_shared<schema::ServerInfo>(*input.self);
    self->set_raft_id(config_.self->raft_id());
    self->set_id(config_.self->id());
    self->set_level_min(config_.self->level_min());
    self->set_level_max(config_.self->level_max());
    config_.self = std::move(self);
    members_.self_changed(step.now);
}

void Server::Core::follow_role(StepContext& step) {
    if (leadership_ && (!raft_.leads() || raft_.term() != leadership_->term())) drop_leaders_work();
    // The leader predicts the state from its own proposals. Entries that were proposed behind a
    // restore are not among them, so they must be applied first.
    if (!leadership_ && raft_.leads() &&
        raft::Index{view().applied_index()} == raft_.last_index() &&
        raft_.term_at(raft::Index{view().applied_index()}) == raft_.term()) {
        leadership_.emplace(step, prng_);
        retry_held(step);
        again_ = true;
    }
    const auto leader = group().leader();
    if (!members_.note_leader(step.now, leader)) return;
    hurry_after_leader_change(step, requests_.table());
    if (!leader) return;
    // Reads that waited for the former leader are never answered.
    for (const RequestKey key : requests_.table().in_phase(Phase::reading))
        requests_.ask_read_index(step, key);
    retry_held(step);
}

void Server::Core::drop_leaders_work() {
    leadership_.reset();
    planning_.leadership_ended();
}

void Server::Core::drain(StepContext& step) {
    raft::Ready ready = raft_.drain(step.now);
    if (raft_.violation()) return halt(step, *raft_.violation());
    if (ready.write) step.emit(WriteLog{std::move(*ready.write)});
    for (raft::Message& one : ready.messages) speak(step, std::move(one), snapshots_);
    snapshots_.send(step, raft_);
    intake_.committed(raft_.commit_index());
    if (ready.install) install(step, *ready.install);
    if (halted_) return;
    apply_committed(step, ready.committed);
    if (halted_) return;
    requests_.on_read_states(ready.reads);
    follow_role(step);
    planning_.plan_for_leader(step);
    settle_hand_overs(step, requests_);
    finish_reads(step);
    members_.log_changes(step, group());
    snapshots_.save_if_due(step, raft_, state_, config_, last_work_);
    again_ = again_ || raft_.has_ready() || requests_.has_read_index_request();
}

void Server::Core::halt(StepContext& step, std::string reason) {
    halted_ = true;
    again_ = false;
    drop_leaders_work();
    step.report(Severity::error, reason);
    step.emit(Halt{std::move(reason)});
}

}  // namespace drover::server
