#include "engine/jobspec/multiregion.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/quoted.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/pairs.hpp"

namespace drover::jobspec {
namespace {

using MetaMap = std::map<std::string, std::string>;

MetaMap meta_map_of(const google::protobuf::RepeatedPtrField<schema::StringPair>& pairs) {
    MetaMap meta;
    for (const schema::StringPair& pair : pairs) meta[pair.key()] = pair.value();
    return meta;
}

void replace_meta(schema::Job& job, const MetaMap& meta) {
    job.clear_meta();
    schema::add_pairs(*job.mutable_meta(), meta);
}

std::int32_t count_in(const schema::MultiregionRegion& region) {
    return region.has_count() ? region.count() : 1;
}

}  // namespace

bool is_multiregion(const schema::Job& job) {
    return !job.multiregion().regions().empty() && job.parent_id().empty();
}

const schema::MultiregionRegion* find_region(const schema::Job& job, const std::string& name) {
    const auto& regions = job.multiregion().regions();
    const auto found = std::ranges::find(regions, name, &schema::MultiregionRegion::name);
    return found == regions.end() ? nullptr : &*found;
}

Result<void> check_multiregion(const schema::Job& job) {
    const auto invalid = [](const std::string& why) {
        return fail(Errc::invalid_argument, "multiregion: " + why);
    };
    const schema::Multiregion& block = job.multiregion();
    if (block.regions().empty() || block.regions_size() > job_regions_max) {
        return invalid("it has " + std::to_string(block.regions_size()) +
                       " region blocks; write 1 to " + std::to_string(job_regions_max));
    }
    if (const std::int32_t parallel = block.strategy().max_parallel(); parallel < 0)
        return invalid("max_parallel is " + std::to_string(parallel) + "; write 0 or more");
    const std::string& on_failure = block.strategy().on_failure();
    if (!on_failure.empty() && on_failure != "fail_all" && on_failure != "fail_local") {
        return invalid("on_failure is " + drover::quoted(on_failure) +
                       "; write fail_all or fail_local, or leave it out");
    }
    std::set<std::string_view> names;
    for (const schema::MultiregionRegion& region : block.regions()) {
        const std::string title = "region " + drover::quoted(region.name());
        if (region.name().empty()) return invalid("a region block has no name; give it one");
        if (!names.insert(region.name()).second)
            return invalid(title + " is listed twice; remove one of its blocks");
        if (region.count() < 0) {
            return invalid(title + " has the count " + std::to_string(region.count()) +
                           "; write 0 or more");
        }
    }
    return {};
}

schema::Job job_for_region(schema::Job job, const schema::MultiregionRegion& region) {
    schema::MultiregionRollout& rollout = *job.mutable_multiregion()->mutable_rollout();
    rollout.Clear();
    *rollout.mutable_replaced()->mutable_datacenters() = job.datacenters();
    rollout.mutable_replaced()->set_node_pool(job.node_pool());
    job.set_region(region.name());
    if (!region.datacenters().empty()) *job.mutable_datacenters() = region.datacenters();
    if (!region.node_pool().empty()) job.set_node_pool(region.node_pool());
    MetaMap meta = meta_map_of(region.meta());
    for (const schema::StringPair& pair : job.meta()) {
        if (!meta.emplace(pair.key(), pair.value()).second)
            *rollout.mutable_replaced()->add_meta() = pair;
    }
    replace_meta(job, meta);
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        if (!group.has_count() || group.count() != 0) continue;
        group.set_count(count_in(region));
        rollout.add_counted_groups(group.name());
    }
    return job;
}

schema::Job job_for_all_regions(schema::Job copy, const schema::Job& stored) {
    const schema::MultiregionRegion* const region = find_region(stored, stored.region());
    if (region == nullptr || !stored.multiregion().has_rollout()) return copy;
    const schema::MultiregionRollout& rollout = stored.multiregion().rollout();
    if (std::ranges::equal(copy.datacenters(), region->datacenters()))
        *copy.mutable_datacenters() = rollout.replaced().datacenters();
    if (copy.node_pool() == region->node_pool()) {
        copy.set_node_pool(rollout.replaced().node_pool());
        if (copy.node_pool().empty()) copy.clear_node_pool();
    }
    MetaMap meta = meta_map_of(copy.meta());
    for (const schema::StringPair& pair : region->meta()) {
        const auto found = meta.find(pair.key());
        if (found != meta.end() && found->second == pair.value()) meta.erase(found);
    }
    meta.merge(meta_map_of(rollout.replaced().meta()));
    replace_meta(copy, meta);
    const std::set<std::string_view> counted{rollout.counted_groups().begin(),
                                             rollout.counted_groups().end()};
    std::map<std::string_view, std::int32_t> counts;
    for (const schema::TaskGroup& group : stored.task_groups())
        counts[group.name()] = group.count();
    for (schema::TaskGroup& group : *copy.mutable_task_groups()) {
        if (counted.contains(group.name()) && group.count() == counts[group.name()])
            group.set_count(0);
    }
    return copy;
}

std::vector<std::string> multiregion_warnings(const schema::Job& job) {
    if (!job.has_multiregion()) return {};
    if (auto valid = check_multiregion(job); !valid) return {valid.error().message};
    std::vector<std::string> warnings;
    const schema::Multiregion& block = job.multiregion();
    const auto deploys = [](const auto& group) { return group.update().max_parallel() > 0; };
    if ((block.strategy().max_parallel() > 0 || !block.strategy().on_failure().empty()) &&
        (type_of(job) != schema::JobType::service ||
         std::ranges::none_of(job.task_groups(), deploys))) {
        warnings.emplace_back(
            "multiregion: strategy has no effect, because only the deployments of services wait "
            "for other regions");
    }
    if (block.rollout().counted_groups().empty() &&
        std::ranges::count(job.task_groups(), 0, &schema::TaskGroup::count) == 0 &&
        std::ranges::count(block.regions(), 1, count_in) != block.regions_size()) {
        warnings.emplace_back(
            "multiregion: a region's count has no effect; set count = 0 in the groups that are to "
            "use it");
    }
    return warnings;
}

}  // namespace drover::jobspec
