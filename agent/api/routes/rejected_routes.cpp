// The rows for malformed requests, where the router's own 404 and 405 are not the answer. Clients
// match Nomad's texts and statuses, which differ from route to route. A new route needs none.
#include "agent/api/routes/routes.hpp"

namespace drover::agent {
namespace {

constexpr Rejection no_such_path{404};

// A trailing slash counts as an empty ID here, so that a script with an unset variable does not
// create a new object.
Routes acl_rejections() {
    return {
        {on_any, "/v1/acl/bootstrap/", no_such_path},
        {on_any, "/v1/acl/policies/", no_such_path},
        {on_any, "/v1/acl/policy", Rejection{400, "Missing Policy Name"}},
        {on_any, "/v1/acl/policy/{name}/", no_such_path},
        {on_any, "/v1/acl/roles/", no_such_path},
        {on_any, "/v1/acl/role/", Rejection{400, "missing ACL role ID"}},
        {on_get, "/v1/acl/role/name/", Rejection{400, "missing ACL role name"}},
        {on_get, "/v1/acl/role/{id+}/", Rejection{400, "invalid URI"}},
        {on_get, "/v1/acl/role/{id}/{more+}", Rejection{400, "invalid URI"}},
        {on_any, "/v1/acl/tokens/", no_such_path},
        {on_any, "/v1/acl/token/", Rejection{400, "Missing Token Accessor"}},
        {on_any, "/v1/acl/token/{accessor+}/", no_such_path},
        {on_any, "/v1/acl/auth-method/", Rejection{400, "missing ACL auth-method name"}},
        {on_any, "/v1/acl/binding-rule/", Rejection{400, "missing ACL binding rule ID"}},
    };
}

// An ID that is missing, or is no UUID, is reported before a wrong method.
Routes id_rejections() {
    return {
        {on_get, "/v1/job", Rejection{404, "job not found"}},
        {on_any, "/v1/job", Rejection{400, "Missing job ID"}, {}, {}, job_write_body()},
        {on_write | on_delete,
         "/v1/jobs/restart",
         Rejection{400, "Missing job ID"},
         {},
         {},
         small_body()},
        {on_any, "/v1/node/*", Rejection{404, "node not found"}, "node:write", {}, large_body()},
        {on_any, "/v1/node/{id:uuid}/*", no_such_path},
        {on_any,
         "/v1/node/pool",
         Rejection{400, "Missing node pool name"},
         {},
         {},
         replicated(small_body())},
        {on_any, "/v1/node/pool/*", no_such_path},
        {on_any, "/v1/allocation/*", Rejection{404, "alloc not found"}},
        {on_any, "/v1/allocation/{id}/stop", Rejection{404, "allocation not found"}},
        {on_any, "/v1/allocation/{id:uuid}/*", no_such_path},
        {on_any, "/v1/evaluation/*", Rejection{404, "eval not found"}},
        {on_any, "/v1/evaluation/{id:uuid}/*", no_such_path},
        {on_any, "/v1/deployment/*", Rejection{404, "deployment not found"}},
        {on_any, "/v1/deployment/{operation+}/{id:uuid}", no_such_path},
        {on_any, "/v1/namespace", Rejection{400, "Missing Namespace Name"}},
        {on_any, "/v1/quota", Rejection{400, "Missing Quota Name"}},
        {on_any, "/v1/var", Rejection{400, "missing variable path"}},
        {on_get, "/v1/service", Rejection{400, "missing service name"}},
        {on_delete, "/v1/service/{name}/", Rejection{400, "missing service id"}},
        {on_any, "/v1/service/{name}/", NextPattern{}},
        {on_any, "/v1/service/{name}/{id}/{more+}", Rejection{400, "invalid URI"}},
    };
}

// These paths answer a wrong method, or an unknown operation, in their own way.
Routes method_rejections() {
    return {
        {on_any, "/v1/var/{path+}", Rejection{400, "Invalid method"}},
        {on_any, "/v1/deployment/allocations/{id:uuid}", no_such_path},
        {on_any, "/v1/volume/csi/{id}/create", no_such_path},
        {on_any, "/v1/volume/csi/{id}/delete", no_such_path},
        {on_any, "/v1/volume/csi/{id}/detach", no_such_path},
        {on_write, "/v1/volume/host/{id}/*", no_such_path},
        {on_any, "/v1/client/fs/{operation+}", Rejection{404, "Invalid method"}},
        {on_get, "/v1/agent/{operation}", no_such_path},
        {on_any, "/v1/agent/keyring", no_such_path},
        {on_any, "/v1/agent/pprof/*", Rejection{404, "Invalid method"}},
        {on_any, "/v1/operator/autopilot/configuration", Rejection{404, "Invalid method"}},
        {on_any, "/v1/operator/autopilot/health", Rejection{404, "Invalid method"}},
        {on_any, "/v1/operator/raft/configuration", Rejection{405}},
        {on_any, "/v1/operator/raft/peer", no_such_path},
    };
}

// Each of these rows gives the unknown paths below it the body rule of the routes there.
Routes subtree_rejections() {
    return {
        {on_any, "/v1/acl", no_such_path, "management", {}, replicated(large_body())},
        {on_any, "/v1/acl/identity", no_such_path, "node:write", {}, replicated(large_body())},
        {on_any, "/v1/acl/oidc", no_such_path, anyone, {}, open_body()},
        {on_any, "/v1/agent", no_such_path, "agent:write", {}, large_body()},
        {on_any, "/v1/operator/autopilot", no_such_path, "operator:write", {}, large_body()},
        {on_any, "/v1/operator/scheduler", no_such_path, "operator:write", {}, large_body()},
        {on_any, "/v1/system", no_such_path, "management", {}, large_body()},
        {on_any, "/v1/validate", no_such_path, "read-job", {}, large_body()},
    };
}

}  // namespace

Routes rejected_routes() {
    Routes all;
    for (const Routes& rows :
         {acl_rejections(), id_rejections(), method_rejections(), subtree_rejections()})
        all.insert(all.end(), rows.begin(), rows.end());
    return all;
}

}  // namespace drover::agent
