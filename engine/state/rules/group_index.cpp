// Keeps the index of a job's groups in the control block of its pointer. See group_index.hpp.
#include "engine/state/rules/group_index.hpp"

#include <memory>
#include <utility>
#include <vector>

#include "engine/schema/job.pb.h"
#include "engine/state/rules/catalog.hpp"

namespace drover::state {
namespace {

constexpr int unindexed_groups_max = 16;

// This is the deleter of an indexed pointer, so std::get_deleter finds it. The rows of the state
// stay plain JobPtrs that way, and the index lives exactly as long as its job.
struct GroupIndex {
    JobPtr job;
    std::vector<const schema::TaskGroup*> by_name;

    void operator()(const schema::Job*) { job.reset(); }
};

std::string_view name_of_group(const schema::TaskGroup* group) { return group->name(); }

}  // namespace

JobPtr with_group_index(JobPtr job) {
    if (job->task_groups_size() <= unindexed_groups_max) return job;
    const schema::Job* const plain = job.get();
    GroupIndex index{std::move(job), {}};
    for (const schema::TaskGroup& group : plain->task_groups()) index.by_name.push_back(&group);
    std::ranges::stable_sort(index.by_name, {}, name_of_group);
    return JobPtr{plain, std::move(index)};
}

const schema::TaskGroup* indexed_group(const JobPtr& job, std::string_view name) {
    if (job == nullptr) return nullptr;
    const bool is_small = job->task_groups_size() <= unindexed_groups_max;
    const GroupIndex* const index = is_small ? nullptr : std::get_deleter<GroupIndex>(job);
    if (index == nullptr) return group_named(*job, name);
    const auto found = std::ranges::lower_bound(index->by_name, name, {}, name_of_group);
    return found != index->by_name.end() && (*found)->name() == name ? *found : nullptr;
}

}  // namespace drover::state
