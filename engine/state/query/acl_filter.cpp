#include "engine/state/query/acl_filter.hpp"

#include <algorithm>

namespace drover::state {

using Capability = acl::NamespaceCapability;

std::string_view target_of(const schema::ScalingPolicy& policy, std::string_view key) {
    const auto found = std::ranges::find(policy.target(), key, &schema::StringPair::key);
    return found == policy.target().end() ? std::string_view{} : std::string_view{found->value()};
}

bool AclFilter::allows(const schema::Job& row) const {
    return limited_->permissions->allows(
        row.namespace_(), shows_whole_jobs_ ? Capability::read_job : Capability::list_jobs);
}

bool AclFilter::allows(const AllocationRow& row) const {
    return limited_->permissions->allows(row.body.namespace_(), Capability::read_job);
}

bool AclFilter::allows(const schema::NodePool& row) const {
    return limited_->permissions->allows_node_pool(row.name(), acl::NodePoolCapability::read);
}

bool AclFilter::allows(const schema::Namespace& row) const {
    return limited_->permissions->allows_anything_in(row.name());
}

bool AclFilter::allows(const schema::QuotaJob& row) const {
    return limited_->permissions->allows(row.namespace_(), Capability::list_jobs);
}

bool AclFilter::allows(const schema::ScalingPolicy& row) const {
    return limited_->permissions->allows(namespace_of_target(row),
                                         Capability::list_scaling_policies);
}

bool AclFilter::allows(const schema::CsiPlugin&) const {
    return limited_->permissions->may_list(acl::Scope::plugin);
}

bool AclFilter::allows(const schema::Variable& row) const {
    return limited_->permissions->allows_variable(row.namespace_(), row.path(),
                                                  acl::VariableCapability::list);
}

bool AclFilter::allows(const schema::ServiceRegistration& row) const {
    if (limited_->kind == acl::Caller::Kind::workload)
        return !limited_->permissions->denies(row.namespace_());
    return limited_->permissions->allows(row.namespace_(), Capability::read_job);
}

bool AclFilter::allows(const schema::AclPolicy& row) const {
    return std::ranges::binary_search(limited_->policies, row.name());
}

bool AclFilter::allows(const schema::AclRole& row) const {
    return std::ranges::find(limited_->roles, to_uuid(row.id())) != limited_->roles.end();
}

bool AclFilter::allows(const schema::AclToken& row) const {
    return limited_->kind == acl::Caller::Kind::token && limited_->id == to_uuid(row.accessor_id());
}

// Users need to see the auth methods to log in, and the list shows only their names and types.
bool AclFilter::allows(const schema::AclAuthMethod&) { return true; }

}  // namespace drover::state
