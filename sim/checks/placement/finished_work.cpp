#include "sim/checks/placement/finished_work.hpp"

#include <utility>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "sim/model/jobs/updates.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// A revert brings an earlier revision back, and that asks for its work again.
bool is_unchanged_since(const state::StateView& view, const schema::Job& job,
                        std::string_view group, std::uint64_t version) {
    std::uint64_t same = 0;
    for (const auto& one : view.job_versions(state::key_of(job))) {
        if (one->version() >= version && one->version() <= job.version() &&
            model::find_group(*one, group) != nullptr && model::has_same_tasks(*one, job, group))
            ++same;
    }
    return version + same == job.version() + 1;
}

}  // namespace

void FinishedWorkChecker::check(World& world, const state::StateView& view,
                                const std::vector<Uuid>& changed) {
    // The servers may place work again whose result a restored snapshot lacks.
    const std::uint64_t restored = view.table_index(state::Table::restoration_pieces);
    if (std::exchange(restore_index_, restored) != restored) done_.clear();
    for (const Uuid& id : changed) {
        const auto row = view.allocation(id);
        if (!row || row->job->type() != "batch") continue;
        const Work work{row->job->id(), row->job->create_index(), revision_of(*row->job),
                        std::string{row->body.name()}};
        world.judge("finished-work");
        const auto done = done_.find(work);
        if (done != done_.end() && row->body.create_index() > done->second.index &&
            is_unchanged_since(view, *row->job, row->body.task_group(), done->second.version)) {
            world.fail("finished-work", "allocation " + id.text() + " was placed as \"" +
                                            std::string{row->body.name()} + "\" after index " +
                                            std::to_string(done->second.index) +
                                            ", at which that work was done");
        }
        // An allocation that the servers stopped may have been interrupted before its work was
        // done.
        const bool by_itself = !row->server_terminal();
        if (by_itself && row->client_status == state::ClientStatus::complete) {
            done_.try_emplace(work, Completion{view.applied_index(), row->job->version()});
        }
    }
}

}  // namespace drover::sim
