#include "engine/state/rules/csi_fan_out.hpp"

#include <algorithm>
#include <charconv>
#include <map>

#include "engine/base/strings.hpp"
#include "engine/state/features.hpp"

namespace drover::state {
namespace {

using schema::CsiRequest;

struct FanOutTarget {
    Uuid node;
    bool is_healthy{};
};

bool is_listing(const CsiRequest& request) {
    return request.kind() == CsiRequest::LIST_SNAPSHOTS ||
           request.kind() == CsiRequest::LIST_VOLUMES;
}

// Returns one monolith of each topology that the request allows, in a stable order.
std::vector<FanOutTarget> fan_out_targets(const Tables& tables, const schema::CsiVolume& volume) {
    schema::CsiVolume allowed;
    *allowed.mutable_topologies() = volume.requested_topologies().required();
    std::map<std::map<std::string, std::string>, FanOutTarget> by_segments;
    for (const auto& node : tables.of<CsiNodes>().all()) {
        for (const schema::CsiInfo& info : node->plugins()) {
            const schema::CsiTopology& topology = info.node_info().accessible_topology();
            if (info.plugin_id() != volume.plugin_id() || !info.has_controller_info() ||
                topology.segments().empty() || !schema::is_accessible(allowed, info.node_info()))
                continue;
            std::map<std::string, std::string> segments;
            for (const schema::StringPair& one : topology.segments())
                segments[one.key()] = one.value();
            const Uuid id = to_uuid(node->id());
            if (FanOutTarget& target = by_segments[segments]; !target.is_healthy)
                target = {id, info.healthy() && serves_csi(tables, id)};
        }
    }
    std::vector<FanOutTarget> targets;
    targets.reserve(by_segments.size());
    for (const auto& [segments, target] : by_segments) targets.push_back(target);
    return targets;
}

// Returns false if no healthy controller is left from this position on.
bool move_to(std::uint32_t position, const std::vector<FanOutTarget>& targets,
             schema::CsiOperation& operation) {
    for (; position < targets.size() && !targets[position].is_healthy; ++position)
        operation.mutable_fan_out()->mutable_gathered()->set_warning(
            "the plugin on node " + targets[position].node.text().substr(0, 8) +
            " is not healthy, and was not asked");
    if (position >= targets.size()) return false;
    operation.mutable_fan_out()->set_position(position);
    operation.set_controller_id(targets[position].node.raw());
    return true;
}

// Monoliths in different zones may share their storage. Returns the number of new entries.
int add_new_entries(auto& gathered, const auto& entries, auto id) {
    const int before = gathered.size();
    for (const auto& entry : entries) {
        if (std::ranges::count(gathered, (entry.*id)(), id) == 0) *gathered.Add() = entry;
    }
    return gathered.size() - before;
}

// A page token is the position of a topology, a slash, and the token of its plugin.
void gather_page(schema::CsiOperation& operation, const schema::CsiResult& page,
                 std::size_t targets) {
    schema::CsiResult& all = *operation.mutable_fan_out()->mutable_gathered();
    CsiRequest& request = *operation.mutable_request();
    request.clear_next_token();
    request.set_per_page(
        request.per_page() -
        add_new_entries(*all.mutable_snapshots(), page.snapshots(), &schema::CsiSnapshot::id) -
        add_new_entries(*all.mutable_volumes(), page.volumes(),
                        &schema::CsiExternalVolume::external_id));
    const std::uint32_t position = operation.fan_out().position();
    if (!page.next_token().empty()) {
        all.set_next_token(std::to_string(position) + "/" + page.next_token());
    } else if (request.per_page() <= 0 && position + 1 < targets) {
        all.set_next_token(std::to_string(position + 1) + "/");
    }
}

}  // namespace

void begin_fan_out(const Tables& tables, schema::CsiOperation& operation) {
    CsiRequest& request = *operation.mutable_request();
    const schema::CsiVolume& volume = request.volume();
    const bool copies = request.kind() == CsiRequest::CREATE &&
                        (!volume.snapshot_id().empty() || !volume.clone_id().empty());
    if (tables.feature_level < release_0_5_level ||
        (!copies && !is_listing(request) && request.kind() != CsiRequest::DELETE_SNAPSHOT))
        return;
    const std::vector<FanOutTarget> targets = fan_out_targets(tables, volume);
    if (targets.size() < 2) return;
    std::uint32_t position = 0;
    const std::string token = request.next_token();
    const char* const end =
        std::from_chars(token.data(), token.data() + token.size(), position).ptr;
    request.set_next_token(*end == '/' ? end + 1 : token);
    if (!move_to(*end == '/' ? position : 0, targets, operation)) operation.clear_controller_id();
    if (operation.fan_out().position() != position) request.clear_next_token();
}

std::optional<schema::CsiResult> continue_fan_out(const Tables& tables,
                                                  schema::CsiOperation& operation,
                                                  const schema::CsiResult& result) {
    const CsiRequest& request = operation.request();
    const bool copies = request.kind() == CsiRequest::CREATE;
    const bool was_asked = !operation.controller_id().empty();
    if (!operation.has_fan_out() ||
        (was_asked && (copies ? !result.found_nothing() : !result.error().empty())))
        return result;
    const std::vector<FanOutTarget> targets = fan_out_targets(tables, request.volume());
    if (is_listing(request)) gather_page(operation, result, targets.size());
    if (was_asked && operation.fan_out().gathered().next_token().empty() &&
        move_to(operation.fan_out().position() + 1, targets, operation))
        return std::nullopt;
    schema::CsiResult whole = operation.fan_out().gathered();
    if (!is_listing(request))
        whole.set_error(joined({result.error(), whole.warning()}, "; ", EmptyParts::skip));
    return whole;
}

}  // namespace drover::state
