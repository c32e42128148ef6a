// Auth methods and binding rules, from a request to the log. See draft.hpp.
#include "engine/server/draft.hpp"

namespace drover::server {

Result<void> complete_auth_method(const DraftContext&, schema::AclAuthMethod&) {
    return fail(Errc::unsupported, "this release has no auth methods");
}

Result<void> complete_binding_rule(const DraftContext&, schema::AclBindingRule&) {
    return fail(Errc::unsupported, "this release has no binding rules");
}

}  // namespace drover::server
