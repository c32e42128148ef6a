#include "engine/acl/callers.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/fault_site.hpp"
#include "engine/policy/limits.hpp"
#include "engine/schema/request.pb.h"

namespace drover::acl {
namespace {

using Kind = Caller::Kind;

constexpr std::size_t merged_max = 4096;
constexpr std::size_t merged_bytes_max = std::size_t{32} << 20;

const std::shared_ptr<const Permissions>& everything() {
    static const auto all = std::make_shared<const Permissions>(Permissions::management());
    return all;
}

tl::unexpected<Error> not_valid(const char* text) { return fail(Errc::permission_denied, text); }

// Compares in constant time, so that timing does not reveal how much of a guess was right.
bool is_same_secret(std::string_view one, std::string_view other) {
    if (one.size() != other.size()) return false;
    unsigned difference = 0;
    for (std::size_t i = 0; i < one.size(); ++i)
        difference |= static_cast<unsigned char>(one[i] ^ other[i]);
    return difference == 0;
}

CallerPtr node_caller(const Uuid& id) {
    static const auto nothing = std::make_shared<const Permissions>(std::span<const Policy>{});
    return std::make_shared<const Caller>(Caller{Kind::node, "node:" + id.text(), id, nothing});
}

// An unregistered node is accepted here: the ACL rules let it register, and let it learn that the
// cluster does not know it.
Result<CallerPtr> of_node(const schema::Authentication& who, const state::StateView& view) {
    const auto id = Uuid::from_raw(who.node_id());
    if (!id || who.node_secret().empty()) return not_valid("Permission denied");
    const state::NodePtr node = view.node(*id);
    if (node && !is_same_secret(node->secret_id(), who.node_secret()))
        return not_valid("Permission denied: the node's secret is not the registered one");
    return node_caller(*id);
}

// A node identity is valid only while the node is registered, so it cannot re-register a purged
// node.
Result<CallerPtr> of_node_identity(const Uuid& id, const state::StateView& view) {
    if (!view.node(id)) return not_valid("Permission denied: the node of this identity is unknown");
    return node_caller(id);
}

}  // namespace

const CallerPtr& unchecked_caller() {
    static const auto one =
        std::make_shared<const Caller>(Caller{Kind::unchecked, "", {}, everything()});
    return one;
}

const CallerPtr& server_caller() {
    static const auto one =
        std::make_shared<const Caller>(Caller{Kind::server, "server", {}, everything()});
    return one;
}

Result<CallerPtr> Callers::identify(const schema::Authentication& who, const state::StateView& view,
                                    WallTime now) {
    const schema::Vouched& vouched = who.vouched();
    if (vouched.server()) return server_caller();
    if (!vouched.node_id().empty())
        return of_node_identity(state::to_uuid(vouched.node_id()), view);
    if (!who.node_id().empty()) return of_node(who, view);
    if (vouched.has_workload()) {
        return of_workload(state::to_uuid(vouched.workload().allocation_id()),
                           vouched.workload().task(), view);
    }
    if (!who.token().empty()) return of_token(who.token(), view, now);
    Caller anonymous{Kind::anonymous, "anonymous"};
    anonymous.policies.emplace_back(anonymous_policy);
    return with_permissions(std::move(anonymous), view);
}

Result<CallerPtr> Callers::of_token(const std::string& secret, const state::StateView& view,
                                    WallTime now) {
    const Uuid* const accessor = view.tables().derived.accessors_by_secret.find(secret);
    if (accessor == nullptr) return not_valid("ACL token not found");
    const auto token = view.find<state::AclTokens>(*accessor);
    // Programs look for either half of this text.
    if (token->has_expiration_time() && token->expiration_time() <= now.value())
        return not_valid("Permission denied (ACL token expired)");
    Caller caller{Kind::token, "token:" + accessor->text(), *accessor, everything()};
    if (token->type() == "management") return std::make_shared<const Caller>(std::move(caller));
    caller.policies.assign(token->policies().begin(), token->policies().end());
    for (const schema::AclRoleLink& link : token->roles()) {
        const auto role = view.find<state::AclRoles>(state::to_uuid(link.id()));
        if (!role) continue;
        caller.roles.push_back(state::to_uuid(role->id()));
        for (const auto& policy : role->policies()) caller.policies.push_back(policy.name());
    }
    return with_permissions(std::move(caller), view);
}

// A workload identity is valid until its allocation has ended, so that a task can still use the
// identity while it shuts down.
Result<CallerPtr> Callers::of_workload(const Uuid& allocation, const std::string& task,
                                       const state::StateView& view) {
    const state::AllocationPtr row = view.allocation(allocation);
    if (!row || row->client_terminal())
        return not_valid("Permission denied: the allocation of this identity has ended");
    const schema::Job& job = *row->job;
    const Workload workload{job.namespace_(), job.parent_id().empty() ? job.id() : job.parent_id(),
                            std::string{row->body.task_group()}, task};
    Caller caller{Kind::workload, "workload:" + workload.namespace_ + "/" + workload.job + "/" +
                                      workload.group + "/" + workload.task};
    for (const auto& policy : view.tables().of<state::AclPolicies>().all()) {
        const schema::JobAcl& to = policy->job_acl();
        if (policy->has_job_acl() &&
            is_attached({to.namespace_(), to.job_id(), to.group(), to.task()}, workload))
            caller.policies.push_back(policy->name());
    }
    return with_permissions(std::move(caller), view, workload);
}

Result<CallerPtr> Callers::with_permissions(Caller caller, const state::StateView& view,
                                            const std::optional<Workload>& workload) {
    const auto& table = view.tables().of<state::AclPolicies>();
    std::vector<std::string>& names = caller.policies;
    std::erase_if(names, [&](const std::string& name) { return !table.contains(name); });
    std::ranges::sort(names);
    names.erase(std::unique(names.begin(), names.end()), names.end());

    const std::uint64_t index = view.table_index(state::Table::acl_policies);
    if (std::exchange(policies_index_, index) != index || merged_.size() >= merged_max ||
        merged_bytes_ > merged_bytes_max || is_forced(FaultSite::acl_forgets)) {
        merged_.clear();
        merged_bytes_ = 0;
    }
    // Each part of the cache key is prefixed with its length, so that keys cannot collide.
    std::string key = workload ? "w" : "";
    const auto add = [&key](const std::string& part) {
        key += std::to_string(part.size()) + ':' + part;
    };
    if (workload) {
        for (const auto* part :
             {&workload->namespace_, &workload->job, &workload->group, &workload->task})
            add(*part);
    }
    for (const std::string& name : names) add(name);

    auto& merged = merged_[key];
    if (!merged) {
        merged_bytes_ += key.size();
        std::vector<Policy> policies;
        for (const std::string& name : names) {
            merged_bytes_ += (*table.find(name))->rules().size();
            auto policy = parse_stored_policy((*table.find(name))->rules());
            if (!policy)
                return not_valid("Permission denied: a policy of the caller cannot be read");
            policies.push_back(std::move(*policy));
        }
        merged = std::make_shared<const Permissions>(policies, workload);
    }
    caller.permissions = merged;
    return std::make_shared<const Caller>(std::move(caller));
}

}  // namespace drover::acl
