// Tracks the plans being computed on this server and who requested each: a lane of this leader, a
// `job plan` caller, or the leader that this server follows. Internal.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/server/boundary.hpp"
#include "engine/server/tracking/pending.hpp"
#include "engine/state/state.hpp"

namespace drover::server {

struct PlanForLane {
    std::uint64_t work{};  // this leader's ID for the work
};
struct PlanForRequest {
    RequestKey request{};
    state::JobPtr previous;
    std::string warnings;
    std::optional<WallTime> next_launch{};
    std::string node_pool{};
    state::NamespacePtr home{};  // null if the namespace is not stored
    state::JobPtr planned{};     // null unless the request asks for a diff
};
struct PlanForLeader {
    raft::RaftId leader;
    raft::Term term;
    std::uint64_t work{};  // the leader's ID for the work
};
using PlanPurpose = std::variant<PlanForLane, PlanForRequest, PlanForLeader>;

class PlanTracker {
public:
    struct Asked {
        raft::RaftId leader;
        PlanRequest request;
    };

    void begin(WorkId work, PlanPurpose purpose) { computing_.emplace(work, std::move(purpose)); }
    // Returns nullopt if the plan is no longer needed.
    std::optional<PlanPurpose> take(WorkId work);
    void forget_lanes();

    // Queues a plan request from the leader. The leader sends a worker a new request only after the
    // previous one was answered or abandoned, so an older request is late or a duplicate.
    void ask(raft::RaftId leader, const PlanRequest& request);
    // Returns the requests whose index has been applied. Requests from past terms are dropped.
    std::vector<Asked> take_due(raft::Term term, std::uint64_t applied);

private:
    using Age = std::pair<raft::Term, std::uint64_t>;
    static Age age_of(const PlanRequest& request) { return {request.term, request.work}; }

    std::map<WorkId, PlanPurpose> computing_;
    std::map<std::uint32_t, Asked> asked_;  // by worker
    std::map<std::uint32_t, Age> begun_;    // each worker's newest request that was due
};

}  // namespace drover::server
