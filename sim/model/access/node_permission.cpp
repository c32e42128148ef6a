// The rights of a node's own credential. See permission.hpp.
#include <algorithm>

#include "sim/model/access/permission.hpp"

namespace drover::sim::model::access {
namespace {

struct NodeRelations {
    const std::string& node;
    const Store& store;

    [[nodiscard]] bool is_itself(const std::string& raw) const { return uuid_text(raw) == node; }
    [[nodiscard]] const schema::Allocation* allocation(const std::string& raw) const {
        return store.find<schema::Allocation>("allocations", uuid_text(raw));
    }
    // The node must be able to learn that an allocation was collected.
    [[nodiscard]] bool owns(const std::string& raw) const {
        return allocation(raw) == nullptr || is_itself(allocation(raw)->node_id());
    }
    // Returns the IDs of the allocations that the node's own have replaced.
    [[nodiscard]] std::set<std::string> predecessors() const {
        std::set<std::string> ids;
        for (const Row& row : store.rows("allocations")) {
            const auto& own = row.as<schema::Allocation>();
            if (is_itself(own.node_id()) && !own.previous_allocation().empty())
                ids.insert(own.previous_allocation());
        }
        return ids;
    }
    [[nodiscard]] bool has_predecessor_on(const std::string& other_node) const {
        return std::ranges::any_of(predecessors(), [&](const std::string& id) {
            return allocation(id) != nullptr && allocation(id)->node_id() == other_node;
        });
    }
    [[nodiscard]] bool keeps_data_for(const schema::Allocation& successor) const {
        const auto* const before = allocation(successor.previous_allocation());
        if (before == nullptr || !is_itself(before->node_id())) return false;
        const auto* const job =
            store.find<schema::Job>("allocation_jobs", successor.job_id(), successor.namespace_());
        return successor.client_status() == "pending" &&
               find_group(*job, successor.task_group()).ephemeral_disk().migrate();
    }
};

bool registered_node_may_send(const NodeRelations& node, const schema::Request& request) {
    const schema::Query& query = request.query();
    if (query.has_allocation()) {
        return node.owns(query.allocation()) || node.predecessors().contains(query.allocation()) ||
               node.keeps_data_for(*node.allocation(query.allocation()));
    }
    if (query.has_node()) return node.has_predecessor_on(query.node());
    if (query.check_access().need() == "take-data")
        return node.predecessors().contains(query.check_access().allocation_id());
    return query.has_service() || query.has_list_services() ||
           node.is_itself(query.node_allocations()) ||
           node.is_itself(request.report_csi().node_id()) ||
           node.is_itself(request.report_host_volumes().node_id());
}

}  // namespace

bool node_may_send(const std::string& node, const schema::Request& request, const Store& store) {
    const NodeRelations relations{node, store};
    for (const std::string& id :
         {request.register_node().node().id(), request.update_node_status().node_id(),
          request.update_node_drain().node_id(), request.query().node_work().node_id(),
          request.query().node()}) {
        if (relations.is_itself(id)) return true;
    }
    if (request.has_update_allocations()) {
        return std::ranges::all_of(request.update_allocations().allocations(),
                                   [&](const auto& report) { return relations.owns(report.id()); });
    }
    return request.query().has_upgrade_status() ||
           (store.find("nodes", node) != nullptr && registered_node_may_send(relations, request));
}

}  // namespace drover::sim::model::access
