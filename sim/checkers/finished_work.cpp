#include "sim/checkers/finished_work.hpp"

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "sim/cluster/job_revision.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {

void FinishedWorkChecker::check(World& world, const state::StateView& view,
                                const std::vector<Uuid>& changed) {
    for (const Uuid& id : changed) {
        const auto row = view.allocation(id);
        if (!row || row->job->type() != "batch") continue;
        const Work work{row->job->id(), row->job->create_index(), revision_of(*row->job),
                        std::string{row->body.name()}};
        const auto done = done_.find(work);
        if (done != done_.end() && row->body.create_index() > done->second) {
            world.fail("finished-work", "allocation " + id.text() + " was placed as \"" +
                                            std::string{row->body.name()} + "\" after index " +
                                            std::to_string(done->second) +
                                            ", at which that work was done");
        }
        // An allocation that the servers stopped may have been interrupted before its work was
        // done.
        const bool by_itself = !row->server_terminal();
        if (by_itself && row->client_status == state::ClientStatus::complete) {
            done_.try_emplace(work, view.applied_index());
        }
    }
}

}  // namespace drover::sim
