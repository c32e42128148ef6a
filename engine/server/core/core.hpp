// The inside of a server. Internal to engine/server; server.hpp is what others see.
//
// One step: the inputs are told to consensus and to the requests that wait for them, the leader's
// work is done, consensus is drained once (so there is at most one WriteLog), what was committed is
// applied, and whoever waited for it is answered. What that leads to is left for the next step,
// which next_deadline() then asks for at once. Where nothing is left, steps of nothing but
// heartbeats end early (resting.cpp).
//
// Core routes the inputs, applies entries, and sets the order in which its parts act. A part owns
// its state and never calls Core: it gets the StepContext and the other parts that it needs as
// arguments.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/server/core/access.hpp"
#include "engine/server/core/leadership.hpp"
#include "engine/server/core/open_requests.hpp"
#include "engine/server/core/planning.hpp"
#include "engine/server/core/read_path.hpp"
#include "engine/server/core/write_path.hpp"
#include "engine/server/members/group_answers.hpp"
#include "engine/server/server.hpp"
#include "engine/server/snapshots/snapshot_intake.hpp"
#include "engine/server/snapshots/snapshots.hpp"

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
    [[nodiscard]] bool wants_to_return() const { return members_.wants_to_return(group()); }
    [[nodiscard]] bool halted() const { return halted_; }
    // Null unless it leads.
    [[nodiscard]] const control::Leader* leader_work() const {
        return leadership_ ? &leadership_->leader() : nullptr;
    }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    Core(Config config, raft::Raft raft, AppliedState state, Instant now, Prng prng);

    [[nodiscard]] Group group() const { return members_.group(raft_, view()); }
    [[nodiscard]] control::Leader* acting_leader() {
        return leadership_ ? &leadership_->leader() : nullptr;
    }

    // core.cpp
    void on(StepContext& step, const PeerMessageReceived& input);
    void on(StepContext& step, const WriteFailed& input);
    void on(StepContext& step, const PlanComputed& input);
    void on(StepContext& step, const SelfChanged& input);
    void on(StepContext& step, raft::RaftId from, const NoMember& notice);
    void hear(StepContext& step, raft::RaftId from, const raft::Message& message);
    void follow_role(StepContext& step);
    void drop_leaders_work();
    void drain(StepContext& step);
    void halt(StepContext& step, std::string reason);

    // dispatch.cpp
    void accept(StepContext& step, Origin origin, RequestPtr request);
    void route(StepContext& step, RequestKey key);
    void retry_held(StepContext& step);
    void expire(StepContext& step, RequestKey key);
    void finish_reads(StepContext& step);
    void finish_read(StepContext& step, RequestKey key);

    // gauges.cpp
    void answer_gauges(StepContext& step, RequestKey key);

    // applying.cpp
    void apply_committed(StepContext& step, const std::vector<raft::Entry>& entries);
    [[nodiscard]] bool is_watched() const;
    void apply_one(StepContext& step, const raft::Entry& entry);
    void apply_command(StepContext& step, const raft::Entry& entry);
    void apply_conf_change(StepContext& step, const raft::Entry& entry);
    void restored(StepContext& step, const std::vector<state::SnapshotSection>& unknown);
    void install(StepContext& step, const raft::Snapshot& snapshot);
    void servers_changed(StepContext& step);

    // resting.cpp
    [[nodiscard]] std::optional<Instant> next_chore() const;
    [[nodiscard]] bool may_rest() const;
    void end_step();
    [[nodiscard]] bool goes_on_resting(const Step& step, std::span<const Input> inputs) const;

    Config config_;
    raft::Raft raft_;
    AppliedState state_;
    Prng prng_;  // seeds each leadership; requests_ and reads_ draw from it at the start
    Prng id_prng_;
    std::uint64_t last_work_ = 0;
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

    GroupMembership members_;
    AccessControl access_;
    OpenRequests requests_;
    ReadPath reads_;  // it copies prng_ after requests_ has drawn, so no number is used twice
    ProposalTracker proposals_;
    Planning planning_;
    std::optional<Leadership> leadership_;
    Snapshots snapshots_;
    SnapshotIntake intake_;
};

}  // namespace drover::server
