// The routes, a file for each kind of object. `rest` are the decoded segments after the route's own
// prefix.
#pragma once

#include <string>
#include <vector>

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

using Rest = std::vector<std::string>;

void route_jobs(const ExchangePtr& exchange, const Rest& rest);         // /v1/jobs…
void route_job(const ExchangePtr& exchange, const Rest& rest);          // /v1/job/…
void route_validate(const ExchangePtr& exchange, const Rest& rest);     // /v1/validate/job
void route_nodes(const ExchangePtr& exchange, const Rest& rest);        // /v1/nodes
void route_node(const ExchangePtr& exchange, const Rest& rest);         // /v1/node/…
void route_allocations(const ExchangePtr& exchange, const Rest& rest);  // /v1/allocations
void route_allocation(const ExchangePtr& exchange, const Rest& rest);   // /v1/allocation/…
void route_evaluations(const ExchangePtr& exchange, const Rest& rest);  // /v1/evaluations
void route_evaluation(const ExchangePtr& exchange, const Rest& rest);   // /v1/evaluation/…
void route_deployments(const ExchangePtr& exchange, const Rest& rest);  // /v1/deployments
void route_deployment(const ExchangePtr& exchange, const Rest& rest);   // /v1/deployment/…
void route_client(const ExchangePtr& exchange, const Rest& rest);       // /v1/client/…
void route_agent(const ExchangePtr& exchange, const Rest& rest);        // /v1/agent/…
void route_status(const ExchangePtr& exchange, const Rest& rest);       // /v1/status/…
void route_snapshot(const ExchangePtr& exchange);                       // /v1/operator/snapshot
void route_snapshot_schedule(const ExchangePtr& exchange);
void route_operator(const ExchangePtr& exchange, const Rest& rest);     // /v1/operator/…
void route_namespaces(const ExchangePtr& exchange, const Rest& rest);   // /v1/namespaces
void route_namespace(const ExchangePtr& exchange, const Rest& rest);    // /v1/namespace/…
// Clients name the region "global" by default, so it stands for this agent's own. Where a region of
// that name has joined, it means that one. `then` runs once this is known.
void resolve_global(const ExchangePtr& exchange, void (*then)(const ExchangePtr&));
void route_region_operations(const ExchangePtr& exchange, const Rest& rest);  // …/operator/regions
void route_regions(const ExchangePtr& exchange, const Rest& rest);      // /v1/regions
void route_search(const ExchangePtr& exchange, const Rest& rest);       // /v1/search
void route_scaling(const ExchangePtr& exchange, const Rest& rest);      // /v1/scaling/…
void route_system(const ExchangePtr& exchange, const Rest& rest);       // /v1/system/…
void route_events(const ExchangePtr& exchange, const Rest& rest);       // /v1/event/stream
void route_autopilot(const ExchangePtr& exchange, const Rest& rest);    // /v1/operator/autopilot/…
[[nodiscard]] schema::JsonValue autopilot_health_json(const schema::AutopilotHealth& health);
void route_what_if(const ExchangePtr& exchange);

// ---- overviews

void route_job_statuses(const ExchangePtr& exchange, const Rest& rest);  // /v1/jobs/statuses
void route_fuzzy_search(const ExchangePtr& exchange, const Rest& rest);  // /v1/search/fuzzy

// ---- the web UI, and the routes that were made for it

void route_ui(const Exchange& exchange);                                // /, /ui/…
void route_view(const ExchangePtr& exchange, const Rest& rest);         // /v1/view/…
void route_job_restart(const ExchangePtr& exchange, const Rest& rest);  // /v1/jobs/restart/…
// /v1/client/fs/search/:id
void route_log_search(const ExchangePtr& exchange, const std::string& allocation);

// ---- what Drover has none of

void route_volumes(const ExchangePtr& exchange, const Rest& rest);  // /v1/volumes…
void route_volume(const ExchangePtr& exchange, const Rest& rest);   // /v1/volume/…
void route_plugins(const ExchangePtr& exchange, const Rest& rest);  // /v1/plugins
void route_plugin(const ExchangePtr& exchange, const Rest& rest);   // /v1/plugin/…
// /v1/operator/upgrade-check/…
void route_upgrade_check(const ExchangePtr& exchange, const Rest& rest);
// The routes of Nomad Enterprise, which are the same for all callers; false: none of these
[[nodiscard]] bool route_absent(const ExchangePtr& exchange);

// ---- services

void route_services(const ExchangePtr& exchange, const Rest& rest);  // /v1/services
void route_service(const ExchangePtr& exchange, const Rest& rest);   // /v1/service/…
// /v1/job/:id/services, /v1/allocation/:id/services
void route_job_services(const ExchangePtr& exchange, const std::string& id);
void route_allocation_services(const ExchangePtr& exchange, const std::string& allocation);

// ---- access and secrets

void route_acl(const ExchangePtr& exchange, const Rest& rest);  // /v1/acl/…
// Of /v1/acl, with its `rest`: auth-method(s), binding-rule(s), oidc and login.
void route_login(const ExchangePtr& exchange, const Rest& rest);
void route_introduction(const ExchangePtr& exchange, const Rest& rest);    // /v1/acl/identity/…
void route_node_identity(const ExchangePtr& exchange, const Rest& rest);   // /v1/client/identity…
void route_well_known(const ExchangePtr& exchange, const Rest& rest);      // /.well-known/…
void route_variables(const ExchangePtr& exchange, const Rest& rest);       // /v1/vars
void route_variable(const ExchangePtr& exchange, const Rest& rest);        // /v1/var/…
void route_root_keyring(const ExchangePtr& exchange, const Rest& rest);    // /v1/operator/keyring/…
void route_gossip_keyring(const ExchangePtr& exchange, const Rest& rest);  // /v1/agent/keyring/…

// ---- parts of /v1/job/:id

void route_job_versions(const ExchangePtr& exchange, const std::string& id);  // …/versions
// …/revert, …/stable
void route_job_version(const ExchangePtr& exchange, const std::string& id, const std::string& what);
void route_job_scale(const ExchangePtr& exchange, const std::string& id);  // …/scale

// …/dispatch, …/dispatch/payload, …/periodic/force, …/versions/:tag/tag; false: none of these
[[nodiscard]] bool route_job_launch(const ExchangePtr& exchange, const Rest& rest);

// ---- parts of /v1/node

void route_node_pools(const ExchangePtr& exchange);                   // …/pools
void route_node_pool(const ExchangePtr& exchange, const Rest& rest);  // …/pool/…

// ---- parts of /v1/operator

void route_upgrade(const ExchangePtr& exchange, const Rest& rest);    // …/upgrade/…
void route_scheduler(const ExchangePtr& exchange, const Rest& rest);  // …/scheduler/…

// ---- parts of /v1/agent

void route_force_leave(const ExchangePtr& exchange);  // …/force-leave
void route_join(const ExchangePtr& exchange);         // …/join
void route_reload(const ExchangePtr& exchange, const Rest& rest);  // …/reload

// ---- parts of /v1/client

void route_client_files(const ExchangePtr& exchange, const Rest& rest);  // …/fs/…
// …/allocation/:id/snapshot
void route_client_snapshot(const ExchangePtr& exchange, const std::string& allocation);

// …/allocation/:id/checks, and /v1/allocation/:id/checks
void route_checks(const ExchangePtr& exchange, const std::string& allocation);

// ---- shared by them

// The id in this segment as 16 raw bytes; none where it is no UUID.
[[nodiscard]] std::optional<std::string> raw_id(const std::string& text);
// The question is asked with its parameters; what comes is shown as stubs.
void query_nodes(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request);
void query_jobs(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request);
void query_allocations(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request);

}  // namespace drover::agent
