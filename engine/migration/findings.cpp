#include "engine/migration/findings.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/client/handover/takeover.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "engine/migration/nomad_node.hpp"
#include "engine/policy/policy.hpp"
#include "engine/scheduler/feasible/constraint.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/disconnect.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/objects/template_calls.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::migration {
namespace {

using enum Finding::Kind;

// Nomad does not store leases, so Drover has to read such a secret again.
bool may_read_dynamic_secret(const schema::Template& block) {
    const auto is_dynamic = [](std::string_view path) { return path.find("/data/") == path.npos; };
    return !block.source_path().empty() || schema::calls(block, {"secret"}, is_dynamic);
}

bool has_implicit_identity(const schema::Task& task) {
    return std::ranges::any_of(task.identities(), [](const auto& one) {
        return one.name().starts_with("vault_") || one.name().starts_with("consul_");
    });
}

void review_running_task(const schema::Task& task, const std::string& subject, Findings& all) {
    const auto add = [&](bool applies, Finding::Kind kind, const std::string& text) {
        if (applies) all.insert({kind, subject, "task " + task.name() + " " + text});
    };
    add(!can_adopt_tasks_of(task.driver()), blocks,
        "has the driver " + task.driver() +
            ", whose tasks cannot be adopted; stop the job, and start it after the move");
    add(task.has_csi_plugin_config() && task.driver() == "raw_exec", blocks,
        "is a CSI plugin under raw_exec, which cannot be adopted; stop the job and the users of "
        "its volumes");
    add(task.driver() == "qemu", differs,
        "ends by its kill signal, without graceful_shutdown, until it has restarted");
    add(task.has_vault() && std::ranges::any_of(task.templates(), may_read_dynamic_secret), differs,
        "may read a dynamic secret, whose lease cannot be adopted; it gets a new one, and a "
        "restart for that waits for the release and the update block");
    add(task.has_vault() && !has_implicit_identity(task), blocks,
        "has a Vault token of the legacy workflow; give it a workload identity first");
    const auto may_act_on_other_data = [](const schema::Template& block) {
        return block.change_mode() != "noop" &&
               (schema::calls_consul(block) ||
                schema::may_call(block, {"secret", "secrets", "file"}));
    };
    add(std::ranges::any_of(task.templates(), may_act_on_other_data), differs,
        "has a template that reads Consul, Vault or a file; if Drover renders another text, that "
        "counts as a change, which signals the task during the hold, or restarts it afterwards");
}

void review_version_constraints(const schema::Job& job, const std::string& version, Findings& all) {
    const auto review = [&](const auto& owner) {
        for (const schema::Constraint& one : owner.constraints()) {
            const scheduler::Condition condition{one.l_target(), one.operand(), one.r_target()};
            if (one.l_target() == "${attr.nomad.version}" &&
                !condition.holds(version, one.r_target()))
                all.insert(
                    {job.stop() || status_of(job) == schema::JobState::dead ? differs : blocks,
                     job_subject(state::key_of(job)),
                     "no node will meet its constraint " + condition.text() +
                         ", because Drover reports " + version +
                         "; remove the constraint, or stop the job"});
        }
    };
    review(job);
    for (const schema::TaskGroup& group : job.task_groups()) {
        review(group);
        std::ranges::for_each(group.tasks(), review);
    }
}

void review_job(const schema::Job& job, const Target& target, Findings& all) {
    const std::string subject = job_subject(state::key_of(job));
    review_version_constraints(job, target.nomad_version, all);
    const jobspec::Validation review =
        jobspec::review(job, {.priority_max = INT16_MAX, .total_count_max = INT32_MAX});
    for (const std::string& text : review.errors)
        all.insert({job.stop() ? differs : blocks, subject, text});
    for (const std::string& text : review.warnings) all.insert({differs, subject, text});
    // An attribute is read by ${...}, or by a template's `env`.
    static const RE2 attribute{R"re((?:\$\{ *|\benv\s+["`])attr\.(?:unique\.)?platform\.(\w+))re",
                               RE2::Latin1};
    const std::string bytes = job.SerializeAsString();
    re2::StringPiece rest{bytes};
    for (std::string cloud; RE2::FindAndConsume(&rest, attribute, &cloud);) {
        if (!target.clouds.contains(cloud))
            all.insert(
                {blocks, subject,
                 "it uses platform." + cloud + " attributes; " + schema::platform_remedy(cloud)});
    }
    all.insert({moves, subject, ""});
}

void review_allocations(const state::StateView& view, Findings& all) {
    std::set<const schema::TaskGroup*> seen;
    for (const state::AllocationPtr& row : view.allocations()) {
        if (row->client_terminal()) continue;
        const std::string subject =
            job_subject({row->job->namespace_(),
                         row->job->parent_id().empty() ? row->job->id() : row->job->parent_id()});
        const schema::TaskGroup& group = *state::indexed_group(row->job, row->body.task_group());
        const state::NodePtr node = view.node(row->node_id);
        if (node && schema::attribute_of(*node, "kernel.name") != "linux")
            all.insert(
                {blocks, "node " + node->name(), "only Linux nodes adopt tasks; drain it first"});
        if (row->client_status == state::ClientStatus::pending &&
            std::ranges::count(group.volumes(), "csi", &schema::VolumeRequest::type) != 0)
            all.insert({blocks, subject,
                        "an allocation may be mounting a CSI volume; wait until it runs"});
        if (const auto limit = schema::stop_on_client_after(group); limit && node)
            all.insert({differs, subject,
                        "Nomad's agent on " + node->name() + " stops its tasks after " +
                            duration_text(*limit) +
                            " without a server; stop that agent before the servers, and start "
                            "Drover's client there only after the import"});
        if (!seen.insert(&group).second) continue;
        for (const schema::Task& task : group.tasks()) review_running_task(task, subject, all);
    }
}

std::string fence_advice(const schema::Node& node) {
    return "start Drover on it, or switch it off and run `drover node fence " +
           state::to_uuid(node.id()).text() + "`";
}

void review_nodes(const state::StateView& view, Findings& all) {
    for (const state::NodePtr& node : view.nodes()) {
        if (schema::is_away(*node))
            all.insert({differs, "node " + node->name(),
                        "it is " + node->status() + ", which can block the release; " +
                            fence_advice(*node) + " after the import"});
    }
}

void review_held_node(const state::StateView& view, const schema::Node& node, Findings& all) {
    const auto add = [&](Finding::Kind kind, const std::string& text) {
        all.insert({kind, "node " + node.name(), text});
    };
    const auto attribute = [&](const char* key) {
        return std::string{schema::attribute_of(node, key)};
    };
    if (schema::is_away(node)) {
        if (view.find<state::UnconfirmedNodes>(state::to_uuid(node.id())))
            add(blocks, "it is " + node.status() +
                            ", and may still run tasks or hold volumes, so later updates would "
                            "wait for it; " +
                            fence_advice(node));
        else if (status_of(node) == schema::NodeStatus::disconnected)
            add(ordered,
                "it is disconnected, and its allocations stay unknown; start Drover on it "
                "when it is back");
        return;
    }
    add(moves, "");
    if (attribute(schema::release_attribute).empty() ||
        status_of(node) != schema::NodeStatus::ready ||
        !attribute(client::takeover_unchecked_attribute).empty())
        add(blocks, "it has not been taken over, and its allocations would be replaced");
    if (const std::string ids = attribute(client::takeover_missing_attribute); !ids.empty())
        add(blocks,
            "Nomad's state.db there lacks these allocations, which would start a second "
            "time: " +
                ids + "; go back to Nomad, or end their processes and use -force");
    if (const std::string ids = attribute(client::takeover_unlisted_attribute); !ids.empty())
        add(differs, "the snapshot lacks these allocations, so they stop: " + ids);
}

}  // namespace

std::string job_subject(const state::JobKey& job) { return "job " + job.namespace_ + "/" + job.id; }

std::string allocation_label(const state::AllocationRow& row) {
    return std::string{row.body.name()} + " (" + row.id.text() + ")";
}

Findings findings_of(const ImportedCluster& cluster, const Target& target) {
    const state::StateView& view = cluster.view;
    Findings all;
    for (const state::JobPtr& job : view.jobs()) {
        if (!view.job({job->namespace_(), job->parent_id()})) review_job(*job, target, all);
    }
    review_allocations(view, all);
    review_nodes(view, all);
    for (const auto& policy : view.tables().of<state::AclPolicies>().all()) {
        if (const auto rules = acl::parse_stored_policy(policy->rules()); !rules)
            all.insert({blocks, "policy " + policy->name(), rules.error().message});
    }
    for (const auto& [what, count] : cluster.skipped)
        all.insert({differs, "snapshot", "this is not imported: " + what});
    return all;
}

Findings findings_of_hold(const state::StateView& view, const std::string& nomad_version) {
    Findings all;
    for (const state::JobPtr& job : view.jobs())
        review_version_constraints(*job, nomad_version, all);
    for (const state::NodePtr& node : view.nodes()) review_held_node(view, *node, all);
    for (const state::AllocationPtr& row : view.allocations()) {
        if (row->terminal() || (row->body.restart_wish() == 0 && row->body.job_restart() == 0))
            continue;
        const bool is_ordered = row->body.job_restart() != 0;
        all.insert({is_ordered ? ordered : differs, job_subject(state::job_of(*row)),
                    allocation_label(*row) + " restarts: " +
                        (is_ordered ? "a rolling restart of its job has begun"
                                    : "one of its templates has rendered another text")});
    }
    return all;
}

}  // namespace drover::migration
