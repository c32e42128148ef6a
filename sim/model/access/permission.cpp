#include "sim/model/access/permission.hpp"

#include <algorithm>

#include "sim/model/access/refusals.hpp"
#include "sim/model/access/rights.hpp"

namespace drover::sim::model::access {
namespace {

struct Attempt {
    const Caller& caller;
    const schema::Request& request;
    const Store& store;
    const schema::Query& query = request.query();
    std::string space = target_space(request);
    std::string subject = subject_of(request);

    [[nodiscard]] bool here(std::string_view capability) const {
        return caller.may_in(space, capability);
    }
    [[nodiscard]] bool lists(std::string_view capability) const {
        return space == "*" ? caller.may_somewhere(capability) : here(capability);
    }
    // Only a caller who could use such an object somewhere learns that it does not exist.
    [[nodiscard]] bool on(std::string_view table, const std::string& id,
                          std::string_view capability) const {
        const Message* const object = store.find(table, id);
        return object != nullptr ? caller.may_in(space_of(*object), capability)
                                 : caller.may_somewhere(capability);
    }
};

using Need = std::function<bool(const Attempt&)>;

Need in_namespace(const char* capability) {
    return [=](const Attempt& one) { return one.here(capability); };
}
Need to_list(const char* capability) {
    return [=](const Attempt& one) { return one.lists(capability); };
}
Need on_object(const char* table, const char* capability) {
    return [=](const Attempt& one) { return one.on(table, one.subject, capability); };
}
Need in_block(const char* block, const char* capability) {
    return [=](const Attempt& one) { return one.caller.may({block, "", ""}, capability); };
}
Need on_pool(const char* capability) {
    return [=](const Attempt& one) {
        const std::string pool = one.subject + one.request.upsert_node_pool().name();
        return one.caller.may({"node_pool", pool, ""}, capability);
    };
}
bool is_known_caller(const Attempt& one) { return one.caller.is_known(); }

// Each row lists names with blanks between them. Other names need a management token.
using NeedTable = std::vector<std::pair<std::string_view, Need>>;

bool meets_need(const NeedTable& table, std::string_view name, const Attempt& one) {
    for (const auto& [names, need] : table) {
        if (has_word(names, name)) return need(one);
    }
    return false;
}

// ---- writes

bool may_use_volumes(const Attempt& one, const schema::Job& job) {
    const auto may_mount = [&](const schema::VolumeRequest& volume) {
        if (volume.type() == "csi") return one.here("csi-mount-volume");
        return one.caller.may({"host_volume", volume.source(), ""},
                              volume.read_only() ? "mount-readonly" : "mount-readwrite");
    };
    return std::ranges::all_of(job.task_groups(), [&](const schema::TaskGroup& group) {
        const bool is_plugin =
            std::ranges::any_of(group.tasks(), &schema::Task::has_csi_plugin_config);
        return (!is_plugin || one.here("csi-register-plugin")) &&
               std::ranges::all_of(group.volumes(), may_mount);
    });
}

bool may_register(const Attempt& one) {
    return one.here("register-job") && may_use_volumes(one, one.request.register_job().job());
}

bool may_revert(const Attempt& one) {
    const auto& revert = one.request.revert_job();
    const schema::Job* const target =
        one.store.versions(revert.job_id(), one.space)[revert.version()];
    return one.here("revert-job") && (target == nullptr || may_use_volumes(one, *target));
}

bool may_stop_job(const Attempt& one) {
    return one.here(one.request.deregister_job().purge() ? "purge-job" : "deregister-job");
}

bool may_scale(const Attempt& one) {
    const auto& scale = one.request.scale_job();
    const auto* const job = one.store.find<schema::Job>("jobs", scale.job_id(), one.space);
    const bool overrides = job != nullptr && scale.policy_override() && exceeds_limits(scale, *job);
    return one.here("scale-job") && (!overrides || one.here("register-job"));
}

bool may_stop_allocation(const Attempt& one) {
    return one.on("allocations", uuid_text(one.request.stop_allocation().allocation_id()),
                  "alloc-lifecycle");
}

bool may_update_deployment(const Attempt& one) {
    using Update = schema::UpdateDeploymentRequest;
    const std::map<Update::Action, std::string_view> capabilities{
        {Update::FAIL, "fail-deployment"},
        {Update::PAUSE, "pause-deployment"},
        {Update::RESUME, "pause-deployment"},
        {Update::PROMOTE, "promote-deployment"},
        {Update::UNBLOCK, "unblock-deployment"},
        {Update::SET_HEALTH, "set-alloc-health-deployment"}};
    const Update& update = one.request.update_deployment();
    return one.on("deployments", uuid_text(update.deployment_id()),
                  capabilities.at(update.action()));
}

bool names_csi_right(const Rules::value_type& rule) {
    const auto is_named = [&](std::string_view word) { return has_word(rule.second, word); };
    return rule.first.block == "namespace" && !denies(rule.second) &&
           std::ranges::any_of(words_of("policy=read policy=write csi-list-volume csi-read-volume "
                                        "csi-mount-volume csi-write-volume"),
                               is_named);
}

bool may_call_plugin(const Attempt& one) {
    using Csi = schema::CsiRequest;
    const Csi::Kind kind = one.request.csi().kind();
    if (kind == Csi::LIST_VOLUMES || kind == Csi::LIST_SNAPSHOTS)
        return one.here("csi-list-volume") &&
               (one.caller.is_unlimited() ||
                std::ranges::any_of(one.caller.rules, names_csi_right));
    return one.here(kind == Csi::DETACH ? "csi-mount-volume" : "csi-write-volume") &&
           (kind == Csi::DEREGISTER || one.caller.has_level("plugin", "read"));
}

bool may_change_variable(const Attempt& one) {
    const schema::VariableChange& change = one.request.change_variable();
    return change.operation() != schema::VariableChange::REKEY &&
           one.caller.may(
               {"variables", one.space, change.variable().path()},
               change.operation() == schema::VariableChange::REMOVE ? "destroy" : "write");
}

bool may_change_keyring(const Attempt& one) {
    const schema::RootKeyChange& change = one.request.change_root_key();
    return (change.has_add() && in_block("operator", "keyring-rotate")(one)) ||
           (change.has_remove() && in_block("operator", "keyring-delete")(one));
}

bool may_change_acl(const Attempt& one) {
    return one.request.change_acl().has_put_one_time_token() && one.caller.has_token();
}

// Only `server force-leave` gives a server's name.
bool may_remove_peer(const Attempt& one) {
    return !one.request.remove_peer().name().empty() && one.caller.has_level("agent", "write");
}

// ---- reads

const NeedTable topic_needs{
    {"Job Evaluation Allocation Deployment Service CSIPlugin", to_list("read-job")},
    {"Node", in_block("node", "policy=read")},
    {"HostVolume", to_list("host-volume-read")},
    {"CSIVolume", to_list("csi-read-volume")},
    {"NodePool Variable", is_known_caller},
};

bool may_subscribe(const Attempt& one) {
    const auto& topics = one.query.events().topics();
    return !topics.empty() && std::ranges::all_of(topics, [&](const auto& topic) {
        return meets_need(topic_needs, topic.name(), one);
    });
}

const NeedTable view_needs{
    {"OVERVIEW RIGHTS VARIABLES NAMESPACES NODE_POOLS POLICIES ROLES", is_known_caller},
    {"JOB", in_namespace("read-job")},
    {"JOBS", to_list("list-jobs")},
    {"ALLOCATIONS DEPLOYMENTS EVALUATIONS SERVICES WAITS", to_list("read-job")},
    {"NODE NODES NODE_MAP", in_block("node", "policy=read")},
    {"CSI_VOLUMES", to_list("csi-read-volume")},
    {"QUOTAS", in_block("quota", "policy=read")},
    {"MOVES", in_block("operator", "policy=read")},
    {"CSI_PLUGINS", in_block("plugin", "policy=read")},
    {"HOST_VOLUMES VOLUME_CLAIMS", to_list("host-volume-read")},
};

bool may_view(const Attempt& one) {
    const schema::ViewQuery& view = one.query.view();
    if (view.kind() == schema::ViewQuery::ALLOCATION)
        return one.on("allocations", view.id(), "read-job");
    return meets_need(view_needs, schema::ViewQuery::Kind_Name(view.kind()), one);
}

bool may_search(const Attempt& one) {
    const auto& contexts = one.query.fuzzy_search().contexts();
    if (contexts.size() != 1) return one.caller.is_known();
    if (contexts[0] == "nodes") return one.caller.has_level("node", "read");
    return has_word("jobs allocs evals deployment", contexts[0]) ? one.lists("read-job")
                                                                 : one.caller.is_known();
}

// An agent sends this query for what it serves itself, such as logs and `alloc exec`.
bool passes_access_check(const Attempt& one) {
    const schema::AccessCheck& check = one.query.check_access();
    const auto has_globally = [&](const std::string& need) {
        const std::size_t colon = need.find(':');
        if (colon != std::string::npos)
            return one.caller.has_level(need.substr(0, colon), need.substr(colon + 1));
        return need == "known" ? one.caller.is_known() : one.caller.may({"operator", "", ""}, need);
    };
    const auto has_option = [&](const auto& need) { return has_globally(need) || one.lists(need); };
    if (!check.one_of().empty() && std::ranges::none_of(check.one_of(), has_option)) return false;
    const std::string allocation = uuid_text(check.allocation_id());
    return has_globally(check.need()) ||
           (allocation.empty() ? one.here(check.need())
                               : one.on("allocations", allocation, check.need()));
}

bool may_find_services(const Attempt& one) {
    if (one.caller.kind == Caller::Kind::task)
        return one.space == "*" || one.caller.may_read_services(one.space);
    return one.query.has_list_services() ? one.lists("read-job") : one.here("read-job");
}

bool may_read_policy(const Attempt& one) {
    return one.subject == "anonymous" ? one.caller.is_known()
                                      : one.caller.policies.contains(one.subject);
}

bool may_read_role(const Attempt& one) {
    return std::ranges::any_of(one.caller.roles, [&](const std::string& id) {
        return one.subject == id ||
               one.subject == one.store.find<schema::AclRole>("acl_roles", id)->name();
    });
}

bool may_read_token(const Attempt& one) {
    if (one.query.has_own_acl_token()) return one.caller.kind != Caller::Kind::anonymous;
    return one.caller.has_token() && one.caller.id == one.subject;
}

bool may_read_variable(const Attempt& one) {
    return one.caller.may({"variables", one.space, one.subject}, "read");
}

bool may_read_namespace(const Attempt& one) { return one.caller.may_anything_in(one.subject); }

bool may_list_pool_nodes(const Attempt& one) {
    return on_pool("read")(one) && one.caller.has_level("node", "read");
}

const NeedTable request_needs{
    {"list_jobs", to_list("list-jobs")},
    {"job job_allocations job_evaluations job_deployments job_latest_deployment job_versions "
     "job_summary job_submission job_services",
     in_namespace("read-job")},
    {"list_allocations list_evaluations list_deployments job_statuses", to_list("read-job")},
    {"allocation allocation_services", on_object("allocations", "read-job")},
    {"evaluation evaluation_allocations", on_object("evaluations", "read-job")},
    {"deployment deployment_allocations", on_object("deployments", "read-job")},
    {"register_job", may_register},
    {"plan_job", in_namespace("plan-job")},
    {"revert_job", may_revert},
    {"deregister_job", may_stop_job},
    {"evaluate_job", in_namespace("evaluate-job")},
    {"tag_job_version", in_namespace("tag-job-version")},
    {"set_job_stability", in_namespace("stable-job")},
    {"scale_job", may_scale},
    {"dispatch_job", in_namespace("dispatch-job")},
    {"force_periodic_job", in_namespace("force-periodic-job")},
    {"update_deployment", may_update_deployment},
    {"stop_allocation", may_stop_allocation},
    {"restart_job", in_namespace("alloc-lifecycle")},
    {"check_access", passes_access_check},
    {"job_scale", in_namespace("read-job-scaling")},
    {"list_scaling_policies", to_list("list-scaling-policies")},
    {"scaling_policy", on_object("scaling_policies", "read-scaling-policy")},
    {"list_services service", may_find_services},
    {"remove_service", in_namespace("delete-service-registration")},
    {"list_host_volumes list_volume_claims", to_list("host-volume-read")},
    {"host_volume", in_namespace("host-volume-read")},
    {"create_host_volume", in_namespace("host-volume-create")},
    {"register_host_volume", in_namespace("host-volume-register")},
    {"delete_host_volume", in_namespace("host-volume-delete")},
    {"delete_volume_claim", in_namespace("host-volume-write")},
    {"csi_volume", in_namespace("csi-read-volume")},
    {"csi_operation", in_namespace("csi-list-volume")},  // of one that does not exist
    {"csi", may_call_plugin},
    {"csi_plugin", in_block("plugin", "policy=read")},
    {"namespace", may_read_namespace},
    {"variable", may_read_variable},
    {"change_variable", may_change_variable},
    {"list_nodes node node_allocations list_servers members", in_block("node", "policy=read")},
    {"update_node_drain update_node_eligibility purge_node evaluate_node fence_node",
     in_block("node", "policy=write")},
    {"node_pool node_pool_jobs", on_pool("read")},
    {"node_pool_nodes", may_list_pool_nodes},
    {"upsert_node_pool", on_pool("write")},
    {"delete_node_pool", on_pool("delete")},
    {"quota quota_usage list_quota_usages", in_block("quota", "policy=read")},
    {"upsert_quota delete_quota", in_block("quota", "policy=write")},
    {"remove_peer", may_remove_peer},
    {"scheduler_configuration upgrade_status autopilot_configuration autopilot_health raft_state "
     "gauges rebalance rebalance_plan",
     in_block("operator", "policy=read")},
    {"set_scheduler_configuration finalize_upgrade change_autopilot start_rebalance "
     "cancel_rebalance",
     in_block("operator", "policy=write")},
    {"snapshot", in_block("operator", "snapshot-save")},
    {"list_root_keys", in_block("operator", "keyring-read")},
    {"change_root_key", may_change_keyring},
    {"list_namespaces list_node_pools list_variables list_csi_volumes list_csi_plugins "
     "list_acl_policies own_acl_policies list_acl_roles list_quotas",
     is_known_caller},
    {"acl_policy", may_read_policy},
    {"acl_role acl_role_by_name", may_read_role},
    {"acl_token own_acl_token", may_read_token},
    {"change_acl", may_change_acl},
    {"fuzzy_search", may_search},
    {"events", may_subscribe},
    {"view", may_view},
};

constexpr std::string_view agent_requests =
    "register_node update_node_status update_allocations report_host_volumes report_csi "
    "register_server change_region advance_deployment";

bool needs_no_token(const schema::Request& request) {
    return request.change_acl().has_bootstrap() ||
           request.change_acl().has_exchange_one_time_token() ||
           request.query().has_list_auth_methods() || request.query().has_leader();
}

}  // namespace

bool may_send(const Caller& caller, const schema::Request& request, const Store& store) {
    using enum Caller::Kind;
    if (caller.kind == server || needs_no_token(request)) return true;
    if (caller.kind == rejected || request.csi().kind() == schema::CsiRequest::RESEAL) return false;
    if (caller.kind == node) return node_may_send(caller.id, request, store);
    if (caller.kind == management) return !has_word(agent_requests, kind_of(request));
    return meets_need(request_needs, kind_of(request), {caller, request, store});
}

}  // namespace drover::sim::model::access
