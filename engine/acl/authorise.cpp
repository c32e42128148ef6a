// See authorise.hpp.
#include "engine/acl/authorise.hpp"

#include "engine/acl/rules.hpp"
#include "engine/schema/request.pb.h"

namespace drover::acl {
namespace {

bool needs_access_control(const schema::Request& request) {
    const auto kind = request.query().kind_case();
    return request.has_change_acl() ||
           (kind >= schema::Query::kListAclPolicies && kind <= schema::Query::kBindingRule);
}

// Whoever bootstraps or logs in may still have an old token in the environment.
bool ignores_credentials(const schema::Request& request) {
    const schema::AclChange& change = request.change_acl();
    return change.has_bootstrap() || change.has_exchange_one_time_token() ||
           request.query().has_list_auth_methods() || request.query().has_leader();
}

}  // namespace

Decision Authoriser::authorise(const schema::Request& request, const state::StateView& view,
                               WallTime now) {
    const schema::Authentication& who = request.authentication();
    if (!config_.enabled) {
        const CallerPtr& caller = who.vouched().server() ? server_caller() : unchecked_caller();
        // Servers still seal and re-key the secrets of stored auth methods.
        if (!needs_access_control(request) || who.vouched().server()) return {caller, {}};
        return {caller, fail(Errc::invalid_argument, "ACL support disabled")};
    }
    const auto caller = callers_.identify(
        ignores_credentials(request) ? schema::Authentication::default_instance() : who, view, now);
    if (!caller) return {nullptr, tl::unexpected{caller.error()}};
    const Missing lack = first_missing({**caller, request, view, config_});
    if (lack.empty()) return {*caller, {}};
    const bool may_know = (*caller)->kind != Caller::Kind::anonymous;
    return {*caller,
            fail(Errc::permission_denied,
                 may_know ? "Permission denied: this needs " + lack : "Permission denied")};
}

}  // namespace drover::acl
