#include "engine/scheduler/reconcile/replacement_versions.hpp"

#include "engine/base/sometimes.hpp"
#include "engine/scheduler/reconcile/changes.hpp"
#include "engine/schema/job.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/view.hpp"

namespace drover::scheduler {

ReplacementVersions::ReplacementVersions(const state::StateView& view, state::JobPtr job)
    : job_{std::move(job)} {
    for (const state::JobPtr& version : view.job_versions(state::key_of(*job_))) {
        if (version->stop()) {
            stopped_ = version->version();
        } else if (version->stable() && version->version() < job_->version()) {
            stable_ = version;
        }
    }
}

state::JobPtr ReplacementVersions::kept(const state::AllocationRow& previous,
                                        RolloutState rollout) {
    // The row keeps its version alive, even if the job's history has dropped it.
    state::JobPtr version = previous.job;
    if (!job_ || !version || version->create_index() != job_->create_index()) return nullptr;
    // An allocation may have ended so long ago that a whole rollout has succeeded since.
    if (stable_ && stable_->version() > version->version() && previous.terminal() &&
        previous.body.modify_index() < stable_->modify_index())
        version = stable_;
    const std::string group{previous.body.task_group()};
    if (version->version() >= job_->version() || state::indexed_group(version, group) == nullptr)
        return nullptr;
    if (rollout == RolloutState::busy) {
        // A stopped job starts anew, and max_parallel does not limit updates in place.
        if (version->version() < stopped_) return nullptr;
        const auto [differs, is_new] = has_other_tasks_.try_emplace({version->version(), group});
        if (is_new) differs->second = needs_replacement(version, job_, group);
        if (!differs->second) return nullptr;
    }
    SOMETIMES("scheduler.replacement_keeps_version");
    return version;
}

}  // namespace drover::scheduler
