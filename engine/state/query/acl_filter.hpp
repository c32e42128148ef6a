// The ACL filter for lists: decides which rows a caller may see. engine/acl has already authorised
// the request itself. A hidden row is never counted, matched against a filter, or named in a page
// token.
#pragma once

#include "engine/policy/caller.hpp"
#include "engine/policy/vocabulary.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/kinds.hpp"
#include "engine/state/types.hpp"

namespace drover::state {

template <class Row, class Kind>
concept RowOfKind = std::is_same_v<Row, typename Kind::Row>;

template <class Row>
[[nodiscard]] constexpr std::string_view right_to_see() {
    std::string_view word;
    for_each_kind([&]<class Kind>(Kind) {
        if constexpr (RowOfKind<Row, Kind>) word = Kind::visible_with;
    });
    return word;
}

// Listing a row type that has neither `visible_with` nor an allows() overload is a compile error.
class AclFilter {
public:
    // A null `caller` may see everything.
    AclFilter(const acl::Caller* caller, const schema::Query& query)
        : limited_{caller != nullptr && !caller->sees_everything() ? caller : nullptr},
          shows_whole_jobs_{!query.has_job_stubs()} {}

    [[nodiscard]] bool is_limited() const { return limited_ != nullptr; }
    // Whether the caller may read the namespace's jobs, and not only list them.
    [[nodiscard]] bool may_read_jobs(std::string_view namespace_) const {
        return limited_ == nullptr ||
               limited_->permissions->allows(namespace_, acl::NamespaceCapability::read_job);
    }

    [[nodiscard]] bool may_read_csi_volumes(std::string_view namespace_) const {
        return limited_ == nullptr ||
               limited_->permissions->allows(namespace_, acl::NamespaceCapability::csi_read_volume);
    }
    template <class Row>
    [[nodiscard]] bool sees(const Row& row) const {
        return limited_ == nullptr || allows(row);
    }

private:
    template <class Row>
    [[nodiscard]] bool allows([[maybe_unused]] const Row& row) const {
        constexpr std::string_view right = right_to_see<Row>();
        constexpr std::string_view of_scope = ":read";
        if constexpr (right == "management") {
            return false;
        } else if constexpr (right.ends_with(of_scope)) {
            constexpr auto scope =
                acl::scope_called(right.substr(0, right.size() - of_scope.size()));
            static_assert(scope.has_value());
            return limited_->permissions->may_read(*scope);
        } else {
            constexpr auto capability = acl::namespace_capability(right);
            return limited_->permissions->allows(row.namespace_(), capability);
        }
    }
    [[nodiscard]] bool allows(const schema::Job& row) const;
    [[nodiscard]] bool allows(const AllocationRow& row) const;
    [[nodiscard]] bool allows(const schema::NodePool& row) const;
    [[nodiscard]] bool allows(const schema::Namespace& row) const;
    [[nodiscard]] bool allows(const schema::QuotaJob& row) const;
    [[nodiscard]] bool allows(const schema::ScalingPolicy& row) const;
    [[nodiscard]] bool allows(const schema::Variable& row) const;
    [[nodiscard]] bool allows(const schema::CsiPlugin& row) const;
    [[nodiscard]] bool allows(const schema::ServiceRegistration& row) const;
    [[nodiscard]] bool allows(const schema::AclPolicy& row) const;
    [[nodiscard]] bool allows(const schema::AclRole& row) const;
    [[nodiscard]] bool allows(const schema::AclToken& row) const;
    [[nodiscard]] static bool allows(const schema::AclAuthMethod& row);

    const acl::Caller* limited_;
    bool shows_whole_jobs_;
};

// Returns a member of a scaling policy's target, or an empty string.
[[nodiscard]] std::string_view target_of(const schema::ScalingPolicy& policy, std::string_view key);
[[nodiscard]] inline std::string_view namespace_of_target(const schema::ScalingPolicy& policy) {
    return target_of(policy, "Namespace");
}

}  // namespace drover::state
