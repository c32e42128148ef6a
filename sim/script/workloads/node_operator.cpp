#include "sim/script/workloads/node_operator.hpp"

#include "engine/schema/request.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {

std::optional<bool> send_node_request(World& world, const NodeProcess& node, const Step& step) {
    const Verb verb = step.verb;
    if (verb != Verb::stop_allocations && verb != Verb::purge_node && verb != Verb::fence_node)
        return std::nullopt;
    const ServerProcess* const leader = world.leader();
    if (leader == nullptr) return false;
    std::vector<schema::Request> requests;
    if (verb == Verb::purge_node) requests.emplace_back().set_purge_node(node.id().raw());
    if (verb == Verb::fence_node && node.lost())
        requests.emplace_back().set_fence_node(node.id().raw());
    for (const state::AllocationPtr& row : leader->view().allocations_on(node.id())) {
        const bool may_run =
            !row->client_terminal() || row->client_status == state::ClientStatus::failed;
        if (verb != Verb::stop_allocations || (step.force ? !may_run : row->terminal())) continue;
        requests.emplace_back().mutable_stop_allocation()->set_allocation_id(row->id.raw());
        requests.back().mutable_stop_allocation()->set_force(step.force);
        requests.back().set_namespace_(row->job->namespace_());
    }
    for (schema::Request& request : requests) {
        request.mutable_authentication()->mutable_vouched()->set_server(true);
        world.requests.ask(world, std::nullopt, leader->number(),
                           std::make_shared<const schema::Request>(std::move(request)),
                           std::chrono::seconds{5}, [](World&, const Answer&) {});
    }
    return !requests.empty();
}

}  // namespace drover::sim
