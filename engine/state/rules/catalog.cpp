#include "engine/state/rules/catalog.hpp"

#include <algorithm>

#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/state/features.hpp"

namespace drover::state {

// 0xff works as an upper bound, because names and IDs are UTF-8 and never contain that byte.
TableOf<Services>::Range instances_of(const Tables& tables, const JobKey& service) {
    return tables.of<Services>().between({service, ""}, {service, "\xff"});
}

ServicesByAllocation::Range instances_of(const Tables& tables, const Uuid& allocation) {
    return tables.derived.services_by_allocation.between({allocation, {}},
                                                         {allocation, {{"\xff", ""}, ""}});
}

std::uint64_t catalog_epoch(const Tables& tables, const schema::Node& node) {
    if (tables.feature_level < catalog_level) return 0;
    return std::max(node.modify_index(),
                    tables.last_index[static_cast<std::size_t>(Table::settings)]);
}

const schema::TaskGroup* group_named(const schema::Job& job, std::string_view name) {
    const auto found = std::ranges::find(job.task_groups(), name, &schema::TaskGroup::name);
    return found == job.task_groups().end() ? nullptr : &*found;
}

}  // namespace drover::state
