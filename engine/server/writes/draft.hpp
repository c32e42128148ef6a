// From a request to the entry that carries it out, on the leader: checks what can be checked, fills
// in what a proposer decides, and says what follows (evaluations). Pure functions of a view.
//
// What must be decided against the state that the entry meets (check-and-set) is not decided here:
// it travels in the entry, and apply() decides.
#pragma once

#include <optional>
#include <string>

#include "engine/acl/callers.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time_zone.hpp"
#include "engine/control/mint.hpp"
#include "engine/policy/limits.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/server.hpp"
#include "engine/state/state.hpp"
#include "engine/state/view.hpp"

namespace drover::server {

// All that a draft gets if it reads no state.
struct RequestContext {
    const schema::Request& request;
    control::Mint mint;
    const acl::CallerPtr& caller;
};

struct DraftContext {
    const state::StateView& view;
    const schema::Request& request;
    control::Mint mint;
    const TimeZones* zones = nullptr;     // null: UTC only
    std::int64_t job_max_count = 50'000;  // of all groups of a job together
    acl::CallerPtr caller = acl::unchecked_caller();
    acl::LifetimeBounds token_lifetime{};
    JobBounds job_bounds{};

    operator RequestContext() const { return {request, mint, caller}; }
};

struct Draft {
    control::EntryPtr entry;  // null: nothing has to change, the answer waits for a read index
    std::string warnings{};
};

// Whether the request is one that may change the state (register_job, ...).
[[nodiscard]] bool is_write(const schema::Request& request);

[[nodiscard]] Result<Draft> draft(const DraftContext& context);

// ---- the drafts that another file's table of writes names

[[nodiscard]] Result<Draft> draft_restart_job(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_fence_node(const DraftContext& context);
// Whether the scheduler has yet to give up an allocation that the fence must cover.
[[nodiscard]] bool fence_awaits_plan(const state::StateView& view, const schema::Request& request);
// The entry is null unless this heartbeat confirms a restore.
[[nodiscard]] Draft draft_restore_confirmation(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_update_deployment(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_register_server(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_finalize_upgrade(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_rehearsal(const RequestContext& context);
[[nodiscard]] Result<Draft> draft_revert_job(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_set_job_stability(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_tag_job_version(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_dispatch_job(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_force_periodic_job(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_restore_snapshot(const DraftContext& context);
[[nodiscard]] Result<Draft> draft_stage_restoration(const RequestContext& context);
// Each checks what a request wrote and completes it for the log; draft_login.cpp.
[[nodiscard]] Result<void> complete_auth_method(const DraftContext& context,
                                                schema::AclAuthMethod& method);
[[nodiscard]] Result<void> complete_binding_rule(const DraftContext& context,
                                                 schema::AclBindingRule& rule);

// But for what the cluster itself adds to it.
[[nodiscard]] bool same_server(schema::ServerInfo a, schema::ServerInfo b);
// What finalizing asks for where no level is named: all that has come into the cluster.
[[nodiscard]] std::uint32_t newest_level_of_any(const state::StateView& view);

// An entry that carries the request's id and actor.
[[nodiscard]] std::shared_ptr<schema::Entry> entry_for(const RequestContext& context);
[[nodiscard]] control::EntryPtr sealed(std::shared_ptr<schema::Entry> entry);

// A job as it may be stored: canonical and valid, with its namespace from the request where the job
// names none, and using nothing that this namespace forbids.
struct AdmittedJob {
    schema::Job job;
    std::string warnings;
};
[[nodiscard]] Result<AdmittedJob> admit_job(const state::StateView& view,
                                            const schema::Request& request, const schema::Job& job,
                                            std::int64_t max_count, const JobBounds& bounds = {});
// Returns whether a job's source is kept. Adds a warning if the user expects it to be.
bool admit_source(const state::StateView& view, const schema::JobSubmission& submission,
                  const JobBounds& bounds, std::string& warnings);
// Checks the job's node pool and clusters. Whatever starts more work of a stored job does that too.
[[nodiscard]] Result<void> check_namespace_rules(const state::StateView& view,
                                                 const schema::Job& job);
void use_default_clusters(const state::StateView& view, const std::string& namespace_,
                          schema::Job& job);
[[nodiscard]] Result<void> check_capabilities(const state::StateView& view, const schema::Job& job);
// Keeps groups that use Consul or Vault to the nodes that have it. Where no node has, the group is
// placed anywhere, as in release 0.2.0, and a warning says what it will lack.
// An `unchanged` group gets a constraint only if that excludes a node.
void require_external_servers(const state::StateView& view, schema::Job& job,
                              const std::set<std::string>& unchanged,
                              std::vector<std::string>& warnings);
void warn_of_volume_options(const state::StateView& view, const schema::Job& job,
                            std::vector<std::string>& warnings);
// The rules of namespaces and quotas. `kind` names which of them it is.
[[nodiscard]] Result<void> check_name_and_description(const char* kind, const std::string& name,
                                                      const std::string& description);
// The pool of the namespace's jobs that name none.
[[nodiscard]] std::string default_pool(const state::StateView& view, const std::string& namespace_);
[[nodiscard]] Result<void> check_pool_name(const std::string& name);
// Registers what was made of a stored job as its next version, unless somebody registers another in
// between. Its evaluation has this trigger.
[[nodiscard]] std::shared_ptr<schema::Entry> next_version(const DraftContext& context,
                                                          schema::Job job, const char* trigger);
// Its children are evaluated, not the job itself: it is periodic, or a template of dispatches.
[[nodiscard]] bool only_a_parent(const schema::Job& job);
// When a periodic job is next due after now; none where it is not launched by time, or never again.
// Refused where its zone is not known here.
[[nodiscard]] Result<std::optional<WallTime>> next_launch(const schema::Job& job,
                                                          const TimeZones* zones, WallTime now);
// Notes when a job begins to be launched by time: the first launch follows.
void note_beginning(const DraftContext& context, schema::JobRegistration& body);
[[nodiscard]] tl::unexpected<Error> no_such_job(const state::JobKey& key);
[[nodiscard]] std::string namespace_of(const schema::Request& request);
// Refused while the scheduler's configuration says so: asked before a job is registered,
// dispatched or scaled.
[[nodiscard]] Result<void> check_registration_allowed(const state::StateView& view);

// ---- what is answered once the entry was applied, on any server that applied it

// The same where nothing had to be applied.
void fill_unchanged(schema::Response& response, const schema::Request& request,
                    const state::StateView& view);

void fill_written(schema::Response& response, const schema::Request& request,
                  const schema::Entry& entry, const state::StateView& after);

// The same where apply() refused it.
void fill_refused(schema::Response& response, const schema::Request& request, const Error& why);

}  // namespace drover::server
