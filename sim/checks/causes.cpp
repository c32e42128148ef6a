#include "sim/checks/causes.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/evaluation.pb.h"
#include "engine/views/diagnosis.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using schema::Cause;

constexpr Duration cause_check_interval = std::chrono::seconds{2};
// Large clusters are checked less often, so that the check stays a small part of the run.
constexpr Duration cause_delay_per_allocation = std::chrono::milliseconds{5};

class ExpectedCauses {
public:
    ExpectedCauses(const state::StateView& view, const state::JobPtr& job)
        : view_{view},
          job_{*job},
          causes_{views::diagnose(view, job, views::Amounts::free).causes.sorted(SIZE_MAX)} {}

    // Returns what lacks a cause, or which cause is wrong.
    [[nodiscard]] std::string violation() const {
        std::int64_t desired = 0, live = 0, steady = 0;
        for (const auto& group : job_.task_groups()) desired += group.count();
        for (const auto& row : view_.allocations_of(state::key_of(job_))) {
            if (row->terminal() || group_named(job_, row->body.task_group()) == nullptr) continue;
            if (!is_explained(*row))
                return "has no cause for allocation " + std::string{row->body.name()} +
                       ", which is " + std::string{row->body.client_status()};
            ++live;
            if (is_steady(*row)) ++steady;
        }
        const auto deployment = view_.latest_deployment(state::key_of(job_));
        const bool deploys =
            deployment && deployment->job_create_index() == job_.create_index() &&
            deployment->job_version() == job_.version() &&
            (deployment->status() == "running" || deployment->status() == "paused" ||
             deployment->status() == "pending" || deployment->status() == "blocked");
        if (deploys && !has({Cause::DEPLOYMENT, Cause::PROMOTION}))
            return "has no cause for its unfinished deployment";
        if (std::ranges::count(causes_, "", &Cause::text) != 0) return "has a cause without a text";
        const bool is_service = job_.type() == "service";
        for (const auto& one : view_.waiting_evaluations_of(state::key_of(job_))) {
            const bool is_explained =
                one->status() == "blocked"
                    ? !is_service || live >= desired || has({Cause::NOT_PLACED})
                    : one->wait_until() != 0 || has({Cause::SCHEDULER});
            if (!is_explained) return "has no cause for its " + one->status() + " evaluation";
        }
        if (is_service && live < desired && causes_.empty())
            return "has no cause for its missing allocations";
        const bool is_complete =
            is_service && job_.task_groups_size() == 1 && steady == live && live == desired;
        return is_complete && has({Cause::TASK_FAILED, Cause::TASK_BLOCKED, Cause::MISSING})
                   ? "runs completely, but has the cause: " + causes_.front().text()
                   : "";
    }

private:
    [[nodiscard]] bool has(std::initializer_list<Cause::Kind> kinds) const {
        return std::ranges::find_first_of(causes_, kinds, {}, &Cause::kind) != causes_.end();
    }

    [[nodiscard]] bool is_explained(const state::AllocationRow& row) const {
        if (row.body.job_restart() != 0 && !has({Cause::RESTART})) return false;
        if (row.client_status == state::ClientStatus::unknown) return has({Cause::NODE_DOWN});
        return row.client_status == state::ClientStatus::running ||
               has({Cause::STARTING, Cause::TASK_FAILED, Cause::TASK_BLOCKED, Cause::RESTART});
    }

    [[nodiscard]] bool is_steady(const state::AllocationRow& row) const {
        return row.client_status == state::ClientStatus::running &&
               row.job->version() == job_.version() && !row.body.task_states_contain("pending");
    }

    const state::StateView& view_;
    const schema::Job& job_;
    std::vector<Cause> causes_;
};

}  // namespace

void CauseChecker::check(World& world) {
    const ServerProcess* const server = world.now() < next_check_ ? nullptr : world.most_advanced();
    if (server == nullptr) return;
    const state::StateView& view = server->view();
    if (std::exchange(checked_index_, view.applied_index()) == view.applied_index()) return;
    next_check_ = world.now() + cause_check_interval +
                  cause_delay_per_allocation * std::ssize(view.tables().of<state::Allocations>());
    for (const state::JobPtr& job : view.jobs()) {
        if (job->stop() || views::is_parent(*job)) continue;
        world.judge("cause");
        if (const std::string violation = ExpectedCauses{view, job}.violation(); !violation.empty())
            return world.fail("cause", "job " + job->id() + " " + violation);
    }
}

}  // namespace drover::sim
