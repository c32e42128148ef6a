// Authorizes the requests of a node. It may report on itself and read what its own work needs.
#include <algorithm>

#include "engine/acl/rules.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::acl {
namespace {

using Query = schema::Query;
using schema::Request;

class NodeAccess {
public:
    explicit NodeAccess(const Access& access)
        : access_{access}, own_{access.caller.id}, stored_{access.view.node(own_)} {}

    [[nodiscard]] bool may_ask() const {
        const Request& request = access_.request;
        switch (request.body_case()) {
            case Request::kRegisterNode:
                return is_itself(request.register_node().node().id());
            case Request::kUpdateNodeStatus:
                return is_itself(request.update_node_status().node_id());
            case Request::kReportHostVolumes:
                return stored_ && is_itself(request.report_host_volumes().node_id());
            case Request::kReportCsi:
                return stored_ && is_itself(request.report_csi().node_id());
            case Request::kUpdateNodeDrain:
                return is_itself(request.update_node_drain().node_id());
            case Request::kUpdateAllocations:
                return std::ranges::all_of(request.update_allocations().allocations(),
                                           [&](const auto& one) { return holds(one.id()); });
            case Request::kQuery:
                return may_read(request.query());
            default:
                return false;
        }
    }

    [[nodiscard]] bool lacks_introduction() const {
        if (!access_.request.has_register_node()) return false;
        const schema::Node& node = access_.request.register_node().node();
        const std::string pool = node.node_pool().empty() ? "default" : node.node_pool();
        // A node that changes its pool would get other jobs, so it needs an introduction token
        // again.
        if (stored_ && stored_->node_pool() == pool) return false;
        const schema::Vouched& vouched = access_.request.authentication().vouched();
        if (!vouched.has_introduction()) return access_.config.requires_introduction;
        const auto& allowed = vouched.introduction();
        return pool != allowed.node_pool() ||
               (!allowed.node_name().empty() && allowed.node_name() != node.name());
    }

private:
    [[nodiscard]] bool may_read(const Query& query) const {
        switch (query.kind_case()) {
            case Query::kNodeWork:
                return is_itself(query.node_work().node_id());
            case Query::kNodeAllocations:
                return stored_ && is_itself(query.node_allocations());
            case Query::kNode:
                return is_itself(query.node()) || inherits_from_node(state::to_uuid(query.node()));
            case Query::kAllocation:
                return (stored_ && holds(query.allocation())) || inherits(query.allocation()) ||
                       has_data_for(query.allocation());
            case Query::kCheckAccess:
                return query.check_access().need() == "take-data" &&
                       inherits(query.check_access().allocation_id());
            case Query::kListServices:  // for templates and DNS
            case Query::kService:
                return stored_ != nullptr;
            case Query::kLeader:
            case Query::kUpgradeStatus:
                return true;
            default:
                return false;
        }
    }

    [[nodiscard]] bool is_itself(const std::string& id) const { return Uuid::from_raw(id) == own_; }

    // A garbage-collected allocation is allowed, so that the node learns that it is gone.
    [[nodiscard]] bool holds(const std::string& allocation) const {
        const state::AllocationPtr row = access_.view.allocation(state::to_uuid(allocation));
        return !row || row->node_id == own_;
    }

    [[nodiscard]] bool inherits(const std::string& allocation) const {
        return stored_ && !allocation.empty() &&
               std::ranges::any_of(access_.view.allocations_on(own_), [&](const auto& replacement) {
                   return replacement->body.previous_allocation() == allocation;
               });
    }

    // The node keeps an ephemeral disk until it sees that the replacement has fetched it.
    [[nodiscard]] bool has_data_for(const std::string& replacement) const {
        const auto row = access_.view.allocation(state::to_uuid(replacement));
        if (!stored_ || !row || row->client_status != state::ClientStatus::pending) return false;
        const auto before =
            access_.view.allocation(state::to_uuid(row->body.previous_allocation()));
        const auto* const group = state::indexed_group(row->job, row->body.task_group());
        return before && before->node_id == own_ && group != nullptr &&
               group->ephemeral_disk().migrate();
    }

    [[nodiscard]] bool inherits_from_node(const Uuid& node) const {
        return stored_ &&
               std::ranges::any_of(access_.view.allocations_on(own_), [&](const auto& replacement) {
                   const auto before = access_.view.allocation(
                       state::to_uuid(replacement->body.previous_allocation()));
                   return before && before->node_id == node;
               });
    }

    const Access& access_;
    Uuid own_;
    // Null if the node is not registered. Its secret is then unchecked, so it may not read the
    // allocations of a garbage-collected node with the same ID.
    state::NodePtr stored_;
};

}  // namespace

Missing missing_of_node(const Access& access) {
    const NodeAccess node{access};
    if (!node.may_ask()) return "a token; a node may only speak for itself";
    if (!node.lacks_introduction()) return {};
    return "an introduction token for the node's name and pool; see `drover node intro create`";
}

}  // namespace drover::acl
