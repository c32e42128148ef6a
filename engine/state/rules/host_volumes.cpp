#include "engine/state/rules/host_volumes.hpp"

#include <algorithm>
#include <charconv>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/node_attributes.hpp"

namespace drover::state {

VolumesByNode::Range volumes_on(const Tables& tables, const Uuid& node) {
    return owned(tables.derived.volumes_by_node, node);
}

VolumesByName::Range volumes_named(const Tables& tables, const JobKey& name) {
    return owned(tables.derived.volumes_by_name, name);
}

ClaimsByJob::Range claims_of(const Tables& tables, const JobKey& job) {
    return tables.derived.claims_by_job.between({job, "", ""}, {job, "\xff", ""});
}

VolumeClaims::Pointer find_claim(const Tables& tables, const JobKey& job,
                                 std::string_view allocation, std::string_view volume) {
    const auto* const found =
        tables.derived.claims_by_job.find({job, std::string{allocation}, std::string{volume}});
    return found != nullptr ? *found : nullptr;
}

std::vector<AllocationPtr> users_of(const StateView& view, const schema::HostVolume& volume) {
    std::vector<AllocationPtr> users = view.allocations_on(to_uuid(volume.node_id()));
    std::erase_if(users, [&](const AllocationPtr& row) {
        return row->terminal() ||
               std::ranges::count(row->body.allocated_resources().shared().volumes(), volume.id(),
                                  &schema::VolumeBinding::volume_id) == 0;
    });
    return users;
}

std::string lack_of_room(const Tables& tables, const schema::Node& node,
                         const schema::HostVolume& volume) {
    const Uuid id = to_uuid(node.id());
    bool is_taken =
        std::ranges::count(node.host_volumes(), volume.name(), &schema::HostVolumeInfo::name) != 0;
    const auto namesakes = owned(tables.derived.volume_names, std::pair{id, volume.name()});
    for (auto other = namesakes.begin(); other != namesakes.end(); ++other)
        is_taken = is_taken || other.key().id != to_uuid(volume.id());
    VolumeTotals others = volume_totals(tables, id);
    if (const auto* const stored = tables.derived.volumes_by_node.find({id, to_uuid(volume.id())}))
        count_volume(others, **stored, -1);
    if (is_taken) return "a volume of that name exists";
    if (std::cmp_greater_equal(others.live, volumes_per_node_max))
        return "the limit of " + std::to_string(volumes_per_node_max) + " volumes is reached";
    if (!schema::is_built_in(volume) || schema::reserved_bytes(volume) == 0) return {};
    const std::string_view text = schema::attribute_of(node, schema::volume_space_attribute);
    std::int64_t space = 0;
    std::from_chars(text.data(), text.data() + text.size(), space);
    const bool fits = others.bytes + schema::reserved_bytes(volume) <= space;
    return fits ? "" : "the volumes directory has too little capacity left";
}

tl::unexpected<Error> no_such_volume() { return fail(Errc::not_found, "volume not found"); }

}  // namespace drover::state
