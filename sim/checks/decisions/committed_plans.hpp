// Compares what the leader commits of a plan with what the scheduler has computed. The leader may
// leave out what no longer fits, but not so that the rest breaks a promise.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engine/schema/entry.pb.h"

namespace drover::sim {

struct Commit;

class CommittedPlans {
public:
    // `plan` is null if the sampler has left it out.
    void computed(const std::string& evaluation, std::uint64_t view_index,
                  const schema::Plan* plan);
    void check(const Commit& commit);
    // A plan of the evaluation has been computed, and has not completed it.
    [[nodiscard]] bool has_plan(const std::string& evaluation) const {
        return by_evaluation_.contains(evaluation);
    }

private:
    struct Computed {
        std::uint64_t view_index{};
        std::shared_ptr<const schema::Plan> plan;
    };

    // An evaluation is planned again after a rejection, perhaps before its first entry commits.
    std::map<std::string, std::vector<Computed>> by_evaluation_;
};

}  // namespace drover::sim
