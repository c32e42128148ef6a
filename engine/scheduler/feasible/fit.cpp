#include "engine/base/sometimes.hpp"
#include "engine/scheduler/feasible/fit.hpp"

#include <algorithm>

#include "engine/scheduler/feasible/cores.hpp"
#include "engine/scheduler/feasible/devices.hpp"
#include "engine/scheduler/feasible/ports.hpp"
#include "engine/scheduler/feasible/volume_binding.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/objects/placement_batch.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/view.hpp"

namespace drover::scheduler {
namespace {

using Allocations = std::vector<const schema::Allocation*>;

// What a plan does to one node.
struct Part {
    std::set<Uuid> leaving;
    Allocations arriving;
    Batched batched;
};

bool has_ports(const schema::PlacementBatch& batch) {
    return !batch.resources().empty() || !batch.ports().empty();
}

void add_with_ports(std::map<Uuid, Part>& parts, const schema::PlacementBatch& batch) {
    const state::Usage each = state::usage_of(batch.common());
    schema::for_each_placement(batch, [&](const schema::BatchedPlacement& placement) {
        Batched& batched = parts[state::to_uuid(placement.node_id)].batched;
        batched.usage += each;
        if (placement.resources != nullptr)
            return batched.with_ports.push_back(placement.resources);
        const auto& fixed =
            batch.common().allocated_resources().shared().networks(0).reserved_ports();
        for (int i = 0; const std::int32_t port : placement.ports) {
            batched.ports.push_back(
                {placement.address, port, i < fixed.size() && fixed[i].ignore_collision()});
            ++i;
        }
    });
}

std::map<Uuid, Part> parts_of(const schema::Plan& plan) {
    std::map<Uuid, Part> parts;
    for (const auto* lists : {&plan.stops(), &plan.preemptions()}) {
        for (const auto& list : *lists) {
            Part& part = parts[state::to_uuid(list.node_id())];
            for (const auto& allocation : list.allocations()) {
                part.leaving.insert(state::to_uuid(allocation.id()));
            }
        }
    }
    for (const auto& list : plan.placements()) {
        Part& part = parts[state::to_uuid(list.node_id())];
        for (const auto& allocation : list.allocations()) part.arriving.push_back(&allocation);
    }
    for (const auto& batch : plan.placement_batches()) {
        if (has_ports(batch)) add_with_ports(parts, batch);
    }
    return parts;
}

// What arrives in batches and holds no ports, by node and in the order of nodes.
using Arriving = std::vector<std::pair<Uuid, state::Usage>>;

Arriving arriving_without_ports(const schema::Plan& plan) {
    Arriving batched;
    for (const auto& batch : plan.placement_batches()) {
        if (has_ports(batch)) continue;
        const state::Usage each = state::usage_of(batch.common());
        for (const auto& node : batch.nodes()) {
            state::Usage& sum =
                batched.emplace_back(state::to_uuid(node.id()), state::Usage{}).second;
            for (std::uint32_t i = 0; i < node.count(); ++i) sum += each;
        }
    }
    std::ranges::sort(batched, {}, [](const auto& one) { return one.first; });
    Arriving sums;
    for (const auto& [node, usage] : batched) {
        if (sums.empty() || sums.back().first != node) sums.emplace_back(node, state::Usage{});
        sums.back().second += usage;
    }
    return sums;
}

// All have their place on the node already: only what is known of them changes.
bool all_stored(const state::StateView& view, const Uuid& node_id, const Allocations& arriving) {
    return std::all_of(arriving.begin(), arriving.end(), [&](const schema::Allocation* allocation) {
        const auto stored = view.allocation(state::to_uuid(allocation->id()));
        return stored != nullptr && stored->node_id == node_id &&
               (!stored->terminal() || is_terminal(client_status_of(*allocation)));
    });
}

std::string refusal_of(const state::StateView& view, const Uuid& node_id, const Part& part) {
    if (part.batched.usage.allocations == 0 && all_stored(view, node_id, part.arriving)) return {};
    const state::NodeFacts* facts = view.node_facts().find(node_id);
    if (facts == nullptr) return "node does not exist";
    if (facts->node->status() != "ready") return "node is " + facts->node->status();
    if (!facts->ready) return "node is not eligible";
    return misfit(view, *facts->node, part.leaving, part.arriving, part.batched);
}

// The same where nothing else of the plan is about the node: most of a large plan, and numbers that
// the state keeps side by side are all that it takes.
std::string refusal_of(const state::StateView& view, const Uuid& node_id,
                       const state::Usage& batched) {
    const state::NodeFacts* facts = view.node_facts().find(node_id);
    if (facts == nullptr || !facts->ready)
        return refusal_of(view, node_id, Part{{}, {}, {batched, {}}});
    state::Usage used = view.usage(node_id);
    used += batched;
    const char* dimension = exceeded(facts->capacity, used);
    return dimension == nullptr ? std::string{} : dimension;
}

bool ports_fit(const state::StateView& view, const schema::Node& node, const std::set<Uuid>& gone,
               const Allocations& arriving, const Batched& batched) {
    NodePorts ports{node};
    bool fit = true;
    for (const auto& row : view.allocations_on(state::to_uuid(node.id()))) {
        if (row->terminal() || gone.contains(row->id)) continue;
        fit = ports.add(row->body) && fit;
    }
    for (const auto* allocation : arriving) {
        if (is_terminal(client_status_of(*allocation))) continue;
        fit = ports.add(allocation->allocated_resources()) && fit;
    }
    for (const auto* resources : batched.with_ports) fit = ports.add(*resources) && fit;
    for (const HeldPort& port : batched.ports) fit = ports.add(port) && fit;
    return fit;
}

struct Reasons {
    const char* not_given;
    const char* held_twice;
};

// Of devices or cores, none is held by two. What is new here gets such as the node gives; what has
// been here before keeps its own, whatever has become of them.
template <class Known>
const char* unit_misfit(const state::StateView& view, const schema::Node& node,
                        const std::set<Uuid>& gone, const Allocations& arriving,
                        const Reasons& reasons) {
    const Uuid node_id = state::to_uuid(node.id());
    Known units{node};
    bool free = true;
    for (const auto& row : view.allocations_on(node_id)) {
        if (row->terminal() || gone.contains(row->id)) continue;
        free = units.add(row->body.allocated_resources()) && free;
    }
    for (const auto* allocation : arriving) {
        if (is_terminal(client_status_of(*allocation))) continue;
        const auto& resources = allocation->allocated_resources();
        free = units.add(resources) && free;
        const auto stored = view.allocation(state::to_uuid(allocation->id()));
        const bool is_new = stored == nullptr || stored->node_id != node_id;
        if (is_new && !units.gives(resources)) return reasons.not_given;
    }
    if (!free) SOMETIMES("scheduler.device_or_core_taken_during_plan");
    return free ? nullptr : reasons.held_twice;
}

}  // namespace

const char* exceeded(const Capacity& capacity, const state::Usage& used) {
    if (capacity.allocations > 0 && used.allocations > capacity.allocations) {
        return "max allocation exceeded";
    }
    if (used.cpu_mhz > capacity.cpu_mhz) return "cpu";
    if (used.memory_mb > capacity.memory_mb) return "memory";
    if (used.disk_mb > capacity.disk_mb) return "disk";
    return nullptr;
}

std::string misfit(const state::StateView& view, const schema::Node& node,
                   const std::set<Uuid>& leaving, const Allocations& arriving,
                   const Batched& batched) {
    const Uuid node_id = state::to_uuid(node.id());
    std::set<Uuid> gone = leaving;
    for (const auto* allocation : arriving) gone.insert(state::to_uuid(allocation->id()));

    // A stopping allocation does not count: its node makes a successor wait (state/holding.hpp).
    // The sum that the state keeps, less what goes: a full node is not counted over for each plan.
    state::Usage used = view.usage(node_id);
    used += batched.usage;
    for (const auto& id : gone) {
        const auto row = view.allocation(id);
        if (row != nullptr && row->node_id == node_id && !row->terminal()) used -= row->usage;
    }
    bool ports_asked = !batched.with_ports.empty() || !batched.ports.empty();
    bool devices_asked = false;
    bool cores_asked = false;
    for (const auto* allocation : arriving) {
        if (is_terminal(client_status_of(*allocation))) continue;
        used += state::usage_of(*allocation);
        ports_asked = ports_asked || holds_ports(allocation->allocated_resources());
        devices_asked = devices_asked || holds_devices(allocation->allocated_resources());
        cores_asked = cores_asked || holds_cores(allocation->allocated_resources());
    }
    if (const char* dimension = exceeded(capacity_of(node), used)) return dimension;
    if (ports_asked && !ports_fit(view, node, gone, arriving, batched)) {
        SOMETIMES("scheduler.port_taken_during_plan");
        return "reserved node/alloc port collision";
    }
    const char* reason = volume_misfit(view, node_id, leaving, arriving);
    if (devices_asked && reason == nullptr) {
        reason = unit_misfit<NodeDevices>(view, node, gone, arriving,
                                          {"device is gone or unhealthy", "device oversubscribed"});
    }
    if (cores_asked && reason == nullptr) {
        reason = unit_misfit<NodeCores>(view, node, gone, arriving, {"cores", "cores"});
    }
    return reason == nullptr ? std::string{} : reason;
}

std::map<Uuid, std::string> refusals(const state::StateView& view, const schema::Plan& plan) {
    std::map<Uuid, std::string> refused;
    const auto note = [&](const Uuid& node, std::string why) {
        if (!why.empty()) refused.emplace(node, std::move(why));
    };
    auto parts = parts_of(plan);
    for (const auto& [node, usage] : arriving_without_ports(plan)) {
        const auto part = parts.find(node);
        if (part == parts.end()) {
            note(node, refusal_of(view, node, usage));
        } else {
            part->second.batched.usage += usage;
        }
    }
    for (const auto& [node, part] : parts) note(node, refusal_of(view, node, part));
    return refused;
}

}  // namespace drover::scheduler
