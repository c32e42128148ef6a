// See findings.hpp.
#include "engine/migration/findings.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "engine/acl/policy/policy.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "engine/migration/nomad_node.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/node_attributes.hpp"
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
    add(has_implicit_identity(task), differs,
        "has an identity for Vault or Consul; if its job file lacks that block, the next run of "
        "the file replaces the task");
}

void review_job(const schema::Job& job, const std::set<std::string>& clouds, Findings& all) {
    const std::string subject = job_subject(state::key_of(job));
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
        if (!clouds.contains(cloud))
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
        if (!seen.insert(&group).second) continue;
        for (const schema::Task& task : group.tasks()) review_running_task(task, subject, all);
    }
}

}  // namespace

std::string job_subject(const state::JobKey& job) { return "job " + job.namespace_ + "/" + job.id; }

Findings findings_of(const ImportedCluster& cluster, const std::set<std::string>& clouds) {
    const state::StateView& view = cluster.view;
    Findings all;
    for (const state::JobPtr& job : view.jobs()) {
        if (!view.job({job->namespace_(), job->parent_id()})) review_job(*job, clouds, all);
    }
    review_allocations(view, all);
    for (const auto& one : view.deployments()) {
        if (one->status() == "running")
            all.insert({differs, job_subject({one->namespace_(), one->job_id()}),
                        "its deployment waits for the release, but its deadlines run on; let it "
                        "finish first"});
    }
    for (const state::NodePtr& node : view.nodes()) {
        if (node->has_drain_strategy())
            all.insert({differs, "node " + node->name(),
                        "its drain waits for the release, but its deadline runs on"});
    }
    for (const auto& policy : view.tables().of<state::AclPolicies>().all()) {
        if (const auto rules = acl::parse_stored_policy(policy->rules()); !rules)
            all.insert({blocks, "policy " + policy->name(), rules.error().message});
    }
    for (const auto& [what, count] : cluster.skipped)
        all.insert({differs, "snapshot", "it has records that are skipped: " + what});
    return all;
}

}  // namespace drover::migration
