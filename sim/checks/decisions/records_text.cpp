#include "sim/checks/decisions/records_text.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include "sim/model/jobs/failures.hpp"

namespace drover::sim {

std::string records_text(const model::Fleet& fleet, const model::JobRecords& records) {
    model::Instances all = records.instances;
    all.insert(all.end(), records.surges.begin(), records.surges.end());
    constexpr std::size_t listed_max = 10;
    std::ostringstream text;
    if (records.job)
        text << "\n    version " << records.job->version() << " at index "
             << records.job->job_modify_index() << ", count "
             << records.job->task_groups(0).count();
    if (records.deployment) {
        text << ", deployment " << records.deployment->status();
        for (const auto& group : records.deployment->task_groups())
            text << "; " << group.group() << " " << group.healthy_allocs() << " of "
                 << group.desired_total()
                 << (model::awaits_promotion(group) ? ", not promoted" : "");
    }
    for (const auto& one : records.waiting)
        text << "\n    " << one->status() << " evaluation: " << one->triggered_by();
    for (std::size_t i = all.size() - std::min(listed_max, all.size()); i < all.size(); ++i) {
        const model::Instance& one = all[i];
        const model::Host* const host = fleet.host_of(one);
        text << "\n    " << one.text() << " ("
             << (host != nullptr ? host->node->status() : "purged") << "): v" << one->job_version()
             << ", " << one->client_status() << ", " << one->desired_status() << ", index "
             << one->create_index() << ".." << one->modify_index();
        for (const auto& [holds, word] : {std::pair{one.is_canary(), "canary"},
                                          {one.is_surge(), "surge"},
                                          {records.is_deployed(one), "deployed"},
                                          {one.is_healthy(), "healthy"},
                                          {one.must_migrate(), "migrates"},
                                          {model::away_since(one).has_value(), "away"},
                                          {!one->next_allocation().empty(), "replaced"}}) {
            if (holds) text << ", " << word;
        }
    }
    return text.str();
}

}  // namespace drover::sim
