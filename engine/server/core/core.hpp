// The inside of a server. Internal to engine/server; server.hpp is what others see.
//
// One step: the inputs are told to consensus and to the requests that wait for them, the leader's
// work is done, consensus is drained once (so there is at most one WriteLog), what was committed is
// applied, and whoever waited for it is answered. What that leads to is left for the next step,
// which next_deadline() then asks for at once. Where nothing is left, steps of nothing but
// heartbeats end early (resting.cpp).
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "engine/acl/authorise.hpp"
#include "engine/base/invariant.hpp"
#include "engine/base/prng.hpp"
#include "engine/control/leader/leader.hpp"
#include "engine/raft/raft.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/server/members/clock_skew.hpp"
#include "engine/server/members/group.hpp"
#include "engine/server/members/group_answers.hpp"
#include "engine/server/members/known_servers.hpp"
#include "engine/server/members/member_reconciler.hpp"
#include "engine/server/members/own_membership.hpp"
#include "engine/server/members/registration.hpp"
#include "engine/server/members/removal.hpp"
#include "engine/server/server.hpp"
#include "engine/server/snapshots/applied_state.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/server/snapshots/snapshot_transfer.hpp"
#include "engine/server/snapshots/snapshots.hpp"
#include "engine/server/step.hpp"
#include "engine/server/tracking/expiries.hpp"
#include "engine/server/tracking/parked_reads.hpp"
#include "engine/server/tracking/pending.hpp"
#include "engine/server/tracking/plan_tracker.hpp"
#include "engine/server/tracking/proposal_tracker.hpp"
#include "engine/server/tracking/read_indexes.hpp"
#include "engine/state/query/events.hpp"
#include "engine/state/state.hpp"
#include "engine/state/watch.hpp"

namespace drover::server {

class Server::Core {
public:
    [[nodiscard]] static Result<std::unique_ptr<Core>> recover(Config config, DurableState durable,
                                                               Instant now, std::uint64_t seed);

    void step(Instant now, WallTime wall, std::span<const Input> inputs,
              std::vector<Effect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    [[nodiscard]] const raft::Raft& raft() const { return raft_; }
    [[nodiscard]] const state::StateView& view() const { return state_.view(); }
    [[nodiscard]] schema::RaftState raft_state() const {
        return server::raft_state(group(), *config_.self);
    }
    [[nodiscard]] bool wants_to_return() const;
    [[nodiscard]] bool halted() const { return halted_; }
    // Null unless it leads.
    [[nodiscard]] const control::Leader* leader_work() const {
        return leadership_ ? &leadership_->leader : nullptr;
    }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    // What it has once it leads and has applied an entry of its own term. All of it can be worked
    // out again from the state.
    struct Leadership {
        raft::Term term;
        control::Leader leader;
        MemberReconciler steering;
        std::optional<Instant> next_level_check;  // none: nothing changed that could raise it
        Expiries expiries;
        Instant first_level_deadline;  // until then, requests wait for a new cluster's level
        std::uint64_t restore_index{};  // of the latest restore that it has proposed
        [[nodiscard]] Instant next_deadline() const;
    };
    // A leader's snapshot is loaded when it is heard, so that one that cannot be is never accepted.
    struct Incoming {
        raft::SharedBytes data;
        LoadedSnapshot loaded;
    };

    Core(Config config, raft::Raft raft, AppliedState state, Instant now, Prng prng);

    // core.cpp
    void on(Step& step, const PeerMessageReceived& input);
    void on(Step& step, const RequestReceived& input);
    void on(Step& step, const WriteFailed& input);
    void on(Step& step, const PlanComputed& input);
    void on(Step& step, const SelfChanged& input);
    void hear(Step& step, raft::RaftId from, const raft::Message& message);
    void pass_time(Step& step);
    void drain(Step& step);
    void halt(Step& step, std::string reason);

    // applying.cpp
    void apply_committed(Step& step, const std::vector<raft::Entry>& entries);
    [[nodiscard]] bool is_watched() const;
    void apply_one(Step& step, const raft::Entry& entry);
    void apply_command(Step& step, const raft::Entry& entry);
    [[nodiscard]] std::optional<RequestKey> settle_slots(Step& step, const raft::Entry& entry);
    void learn_outcome(Step& step, const schema::Entry& command, const state::ApplyResult& result);

    // resting.cpp
    [[nodiscard]] std::optional<Instant> next_chore() const;
    [[nodiscard]] bool may_rest() const;
    void end_step();
    [[nodiscard]] bool goes_on_resting(const Step& step, std::span<const Input> inputs) const;

    // snapshotting.cpp
    void restored(Step& step, const std::vector<state::SnapshotSection>& unknown);
    void install(Step& step, const raft::Snapshot& snapshot);
    void on(Step& step, raft::RaftId from, const SnapshotPart& part);

    // leading.cpp
    void follow_role(Step& step);
    void take_up_leaders_work(Step& step);
    void drop_leaders_work();
    void work_as_leader(Step& step);
    [[nodiscard]] Result<raft::Receipt> propose(Step& step, const control::EntryPtr& drafted,
                                                std::optional<RequestKey> request);
    void raise_level(Step& step);

    // own_place.cpp
    [[nodiscard]] Group group() const { return {raft_, view(), known_, belonging_.outside()}; }
    void servers_changed(Step& step);
    void make_self_known(Step& step);
    void register_self(Step& step, std::optional<raft::RaftId> through);
    void tell_if_no_member(Step& step, raft::RaftId from);
    void on(Step& step, raft::RaftId from, const NoMember& told);
    void leave(Step& step, bool may_return, const std::string& how);
    void tell_news(Step& step);

    // planning.cpp
    void offer_workers();
    void order_plan(Step& step, const control::PlanWanted& wanted);
    void on(Step& step, const PlanResponse& response);
    void on(Step& step, raft::RaftId from, const PlanRequest& request);
    void plan_for_leader(Step& step);

    // requests.cpp
    void accept(Step& step, Origin origin, RequestPtr request);
    void route(Step& step, RequestKey key);
    [[nodiscard]] const char* reason_to_hold(Instant now, RequestKey key);
    [[nodiscard]] bool is_ahead_of_view(const schema::Request& request);
    void execute(Step& step, RequestKey key);
    void forward(Step& step, RequestKey key, raft::RaftId leader);
    void forward_from_outside(Step& step, RequestKey key, raft::RaftId member);
    void hold(Step& step, RequestKey key, std::optional<Error> why = std::nullopt);
    void resend(Step& step, RequestKey key);
    void retry_held(Step& step);
    void expire(Step& step, RequestKey key);
    void leader_changed(Step& step);
    void answer_written(Step& step, RequestKey key, const schema::Entry& entry,
                        const state::ApplyResult& result);
    void heard_of_node(Step& step, const schema::Request& request, schema::Response& response);
    void hurry_forwarded(Step& step, raft::RaftId peer);
    void on_forwarded_response(Step& step, raft::RaftId from, const ForwardedResponse& response);
    void respond(Step& step, RequestKey key, schema::Response response);
    void refuse(Step& step, RequestKey key, Error why);
    [[nodiscard]] schema::Response new_response(const schema::Request& request) const;
    void send_answer(Step& step, const Origin& origin, schema::Response response);

    // access.cpp; a request that is not admitted is answered, or waits to be judged again
    [[nodiscard]] Result<void> authorise(const Step& step, Pending& pending);
    [[nodiscard]] bool admit_write(Step& step, RequestKey key);
    [[nodiscard]] bool admit_read(Step& step, RequestKey key);
    void confirm_leadership(Step& step, RequestKey key);
    void renew_lock(Step& step, RequestKey key);
    void answer_check(Step& step, RequestKey key, const schema::Entry& drafted);

    // own_answers.cpp; what this server knows beside the state
    [[nodiscard]] control::AutopilotConfig autopilot_config() const;
    [[nodiscard]] bool answer_own(Step& step, RequestKey key);
    void tell_health(Step& step, RequestKey key);

    // hand_over.cpp
    void hand_over(Step& step, RequestKey key);
    void settle_hand_overs(Step& step);
    void tell_leader(Step& step, RequestKey key);

    // changing_members.cpp
    void remove_peer(Step& step, RequestKey key);
    [[nodiscard]] Result<raft::Receipt> take_out(Step& step, const Removal& removal,
                                                 std::optional<RequestKey> asked);
    void steer_members(Step& step);
    void apply_conf_change(Step& step, const raft::Entry& entry);
    void answer_done(Step& step, RequestKey key);

    // reading.cpp
    void ask_read_index(Step& step, RequestKey key);
    void on_read_states(Step& step, const std::vector<raft::ReadState>& states);
    void finish_reads(Step& step);
    void forget(RequestKey key);
    void finish_read(Step& step, RequestKey key);
    void answer_query(Step& step, RequestKey key);
    void park(Step& step, RequestKey key);
    void plan_job(Step& step, RequestKey key);
    void job_planned(Step& step, const PlanForRequest& planned_for,
                     const schema::SchedulerOutput& output);

    Config config_;
    raft::Raft raft_;
    AppliedState state_;
    Prng prng_;
    Prng id_prng_;
    std::uint64_t node_order_;  // of all plans made here
    bool halted_ = false;
    bool started_ = false;
    bool again_ = false;  // something is left to do at once
    Instant last_now_;
    std::optional<Instant> next_chore_;  // beside what consensus is waiting for
    struct Rest {
        Instant until;
        raft::Index commit;
    };
    std::optional<Rest> rest_;
    bool rested_ = false;  // the last step ended early, with nothing left to drain

    std::optional<Leadership> leadership_;
    std::optional<raft::RaftId> known_leader_;
    KnownServers known_;
    OwnMembership belonging_;
    Registration registration_;
    ClusterLogger news_;
    ClockSkew clock_skew_;

    acl::Authoriser authoriser_{config_.acl};
    ProposalTracker slots_;
    Requests requests_;
    ParkedReads parked_;
    ReadIndexes read_indexes_;
    state::EventLog events_{config_.event_buffer_size};
    Instant subscribed_until_{};  // when the last subscriber of events will have asked again

    std::uint64_t last_work_ = 0;
    PlanTracker plans_;
    Snapshots snapshots_;
    SnapshotReceiving receiving_;
    std::optional<Incoming> incoming_;
};

}  // namespace drover::server
