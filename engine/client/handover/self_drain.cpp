#include "engine/client/handover/self_drain.hpp"

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/client/handover/data_handovers.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/pairs.hpp"
#include "engine/schema/request.pb.h"

namespace drover::client {
namespace {

constexpr Duration drain_poll_interval = std::chrono::seconds{1};
constexpr Duration drain_start_timeout = std::chrono::seconds{10};  // longer than an election
constexpr Duration drain_deadline_grace = std::chrono::seconds{5};

bool is_stopping(const schema::Allocation& allocation) {
    using enum schema::ClientStatus;
    return client_status_of(allocation).is_any_of(running, pending) &&
           (desired_status_of(allocation) != schema::DesiredStatus::run ||
            allocation.desired_transition().migrate());
}

std::vector<Uuid> replacements_with_data(const schema::AllocationList& list) {
    std::vector<Uuid> replacements;
    for (const schema::Allocation& allocation : list.allocations()) {
        const auto migrates = [&](const schema::Job& job) {
            return job.namespace_() == allocation.namespace_() && job.id() == allocation.job_id() &&
                   std::ranges::any_of(job.task_groups(), [&](const schema::TaskGroup& group) {
                       return group.name() == allocation.task_group() &&
                              group.ephemeral_disk().migrate();
                   });
        };
        const auto next = Uuid::from_raw(allocation.next_allocation());
        if (next && std::ranges::any_of(list.jobs(), migrates)) replacements.push_back(*next);
    }
    return replacements;
}

}  // namespace

schema::Request SelfDrain::request() const {
    schema::Request request;
    request.set_namespace_("*");
    if (phase_ == Phase::draining) request.mutable_query()->set_node(node_.raw());
    if (phase_ == Phase::stopping) request.mutable_query()->set_node_allocations(node_.raw());
    if (phase_ == Phase::migrating)
        request.mutable_query()->set_allocation(replacements_.back().raw());
    if (phase_ != Phase::starting) return request;
    auto& update = *request.mutable_update_node_drain();
    update.set_node_id(node_.raw());
    update.mutable_spec()->set_deadline(settings_.force ? -1 : settings_.deadline.count());
    update.mutable_spec()->set_ignore_system_jobs(settings_.ignore_system_jobs);
    schema::add_pair(*update.mutable_meta(), "message", "the agent is shutting down");
    return request;
}

// The allocations are checked too, because a drain that reaches its deadline completes before its
// tasks have stopped.
Duration SelfDrain::answered(Instant now, const schema::Response* response) {
    if (response == nullptr) return retry(now, {Errc::timed_out, "no server answers"});
    if (phase_ == Phase::migrating) {
        if (replacement_awaits_data(*response).value_or(true)) return retry(now, {});
        replacements_.pop_back();
    } else if (response->has_failure()) {
        return retry(now, error_in(*response));
    } else if (phase_ == Phase::starting) {
        phase_ = Phase::draining;
        since_ = now;
    } else if (phase_ == Phase::draining) {
        if (response->node().has_drain_strategy()) return retry(now, {});
        phase_ = Phase::stopping;
    } else {
        if (std::ranges::any_of(response->allocations().allocations(), is_stopping))
            return retry(now, {});
        replacements_ = replacements_with_data(response->allocations());
        phase_ = Phase::migrating;
    }
    if (phase_ == Phase::migrating && replacements_.empty()) outcome_.emplace();
    return {};
}

// A repeated request for the drain only moves its deadline, so an unknown outcome is safe to retry.
Duration SelfDrain::retry(Instant now, const Error& error) {
    const Duration deadline = settings_.deadline;
    if (!has_started() && now - since_ >= drain_start_timeout)
        outcome_.emplace(fail(error.code, "the drain did not start: " + error.message));
    if (has_started() && deadline > Duration{} && now - since_ - drain_deadline_grace > deadline) {
        outcome_.emplace(fail(Errc::timed_out, "the drain did not finish within its deadline of " +
                                                   duration_text(deadline)));
    }
    if (phase_ == Phase::stopping) phase_ = Phase::draining;
    return outcome_ ? Duration{} : drain_poll_interval;
}

}  // namespace drover::client
