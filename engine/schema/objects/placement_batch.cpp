// See placement_batch.hpp.
#include "engine/schema/objects/placement_batch.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/objects/batch_resources.hpp"
#include "engine/schema/objects/placement_scores.hpp"

namespace drover::schema {
namespace {

constexpr std::size_t id_size = 16;

std::size_t scored_nodes(const PlacementBatch& batch) {
    return batch.scored().node_ids().size() / id_size;
}

// How many each placement names.
std::size_t best_of_each(const PlacementBatch& batch) {
    const auto size = static_cast<std::size_t>(batch.name_numbers_size());
    return size == 0 ? 0 : static_cast<std::size_t>(batch.best_size()) / size;
}

bool names_scored_nodes(const PlacementBatch& batch) {
    const std::size_t nodes = scored_nodes(batch);
    const auto known = [&](std::uint32_t number) { return number <= nodes; };
    const auto size = static_cast<std::size_t>(batch.name_numbers_size());
    return batch.scored().node_ids().size() % id_size == 0 &&
           static_cast<std::size_t>(batch.best_size()) == size * best_of_each(batch) &&
           std::ranges::all_of(batch.best(), known) &&
           (nodes == 0 || static_cast<std::size_t>(batch.scored().scores_size()) % nodes == 0);
}

// Returns how many values each placement has in `ports`.
std::size_t ports_of_each(const PlacementBatch& batch) {
    const auto& networks = batch.common().allocated_resources().shared().networks();
    if (batch.ports().empty() || networks.size() != 1) return 0;
    return static_cast<std::size_t>(networks[0].reserved_ports_size()) +
           static_cast<std::size_t>(networks[0].dynamic_ports_size());
}

// So none stands there twice.
bool ids_rise(std::string_view ids) {
    for (std::size_t at = id_size; at < ids.size(); at += id_size) {
        if (ids.substr(at - id_size, id_size) >= ids.substr(at, id_size)) return false;
    }
    return true;
}

PlacementScores scores_of(const PlacementBatch& batch, std::span<const std::uint32_t> best) {
    PlacementScores scores;
    const PlacementScores& all = batch.scored();
    const std::size_t nodes = scored_nodes(batch);
    if (nodes == 0) return scores;
    const std::size_t count = static_cast<std::size_t>(all.scores_size()) / nodes;
    for (const std::uint32_t number : best) {
        if (number == 0) break;
        scores.mutable_node_ids()->append(all.node_ids(), (number - 1) * id_size, id_size);
        const std::int64_t* numbers = all.scores().data() + (number - 1) * count;
        scores.mutable_scores()->Add(numbers, numbers + count);
    }
    return scores;
}

}  // namespace

void add_to_batch(PlacementBatch& batch, const BatchedPlacement& placement) {
    PlacedNode* node = batch.nodes().empty() ? nullptr : &*batch.mutable_nodes()->rbegin();
    if (node == nullptr || node->id() != placement.node_id ||
        node->address() != placement.address) {
        node = batch.add_nodes();
        node->set_id(std::string{placement.node_id});
        node->set_name(std::string{placement.node_name});
        if (!placement.address.empty()) node->set_address(std::string{placement.address});
    }
    node->set_count(node->count() + 1);
    batch.mutable_ids()->append(placement.id);
    batch.add_name_numbers(placement.name_number);
    batch.mutable_best()->Add(placement.best.begin(), placement.best.end());
    batch.mutable_ports()->Add(placement.ports.begin(), placement.ports.end());
    if (placement.resources != nullptr) *batch.add_resources() = *placement.resources;
}

std::uint32_t add_scored(PlacementBatch& batch, std::string_view node_id,
                         const NodeScores& scores) {
    add_scores(*batch.mutable_scored(), node_id, scores);
    return static_cast<std::uint32_t>(scored_nodes(batch));
}

Result<void> check_batch(const PlacementBatch& batch) {
    const auto size = static_cast<std::uint64_t>(batch.name_numbers_size());
    std::uint64_t on_nodes = 0;
    for (const PlacedNode& node : batch.nodes()) {
        on_nodes += node.count();
        if (node.id().size() != id_size) {
            return fail(Errc::invalid_argument, "a batch of placements names a node by " +
                                                    std::to_string(node.id().size()) +
                                                    " bytes; ids have 16");
        }
    }
    if (batch.ids().size() != size * id_size || on_nodes != size) {
        return fail(Errc::invalid_argument,
                    "a batch of " + std::to_string(size) + " placements has " +
                        std::to_string(batch.ids().size()) + " bytes of ids (16 for each) and " +
                        std::to_string(on_nodes) + " places on nodes");
    }
    if (!batch.resources().empty() && static_cast<std::uint64_t>(batch.resources_size()) != size) {
        return fail(Errc::invalid_argument, "a batch of " + std::to_string(size) +
                                                " placements has the resources of " +
                                                std::to_string(batch.resources_size()));
    }
    if (static_cast<std::uint64_t>(batch.ports_size()) != size * ports_of_each(batch)) {
        return fail(Errc::invalid_argument,
                    "a batch of placements has other ports than its network asks for");
    }
    if (!ids_rise(batch.ids())) {
        return fail(Errc::invalid_argument,
                    "the ids of a batch of placements do not rise: one may stand there twice");
    }
    if (!names_scored_nodes(batch)) {
        return fail(Errc::invalid_argument,
                    "a batch of placements names best nodes that it has no scores of");
    }
    return {};
}

void for_each_placement(const PlacementBatch& batch,
                        const std::function<void(const BatchedPlacement&)>& visit) {
    const std::string_view ids = batch.ids();
    const std::size_t best = best_of_each(batch), ports = ports_of_each(batch);
    std::size_t at = 0;
    for (const PlacedNode& node : batch.nodes()) {
        for (std::uint32_t i = 0; i < node.count(); ++i, ++at) {
            visit({.id = ids.substr(at * id_size, id_size),
                   .node_id = node.id(),
                   .node_name = node.name(),
                   .name_number = batch.name_numbers(static_cast<int>(at)),
                   .best = {batch.best().data() + at * best, best},
                   .resources =
                       batch.resources().empty() ? nullptr : &batch.resources(static_cast<int>(at)),
                   .ports = {batch.ports().data() + at * ports, ports},
                   .address = node.address()});
        }
    }
}

PlacementBatch without_nodes(const PlacementBatch& batch,
                             const std::function<bool(std::string_view node_id)>& leave_out) {
    PlacementBatch kept;
    *kept.mutable_common() = batch.common();
    *kept.mutable_scored() = batch.scored();
    for_each_placement(batch, [&](const BatchedPlacement& placement) {
        if (!leave_out(placement.node_id)) add_to_batch(kept, placement);
    });
    return kept;
}

std::vector<Allocation> expand(const PlacementBatch& batch) {
    std::vector<Allocation> allocations;
    BatchResources resources{batch};
    for_each_placement(batch, [&](const BatchedPlacement& placement) {
        Allocation& one = allocations.emplace_back(batch.common());
        one.set_id(std::string{placement.id});
        one.set_name(numbered_name(batch.common().name(), placement.name_number));
        one.set_node_id(std::string{placement.node_id});
        one.set_node_name(std::string{placement.node_name});
        if (const std::string& own = resources.of(placement); !own.empty())
            one.mutable_allocated_resources()->ParseFromString(own);
        *one.mutable_metrics()->mutable_placement_scores() = scores_of(batch, placement.best);
    });
    return allocations;
}

std::string numbered_name(std::string_view stem, std::uint64_t number) {
    std::string name{stem};
    name += '[';
    name += std::to_string(number);
    name += ']';
    return name;
}

}  // namespace drover::schema
