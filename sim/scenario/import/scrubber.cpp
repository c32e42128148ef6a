#include "sim/scenario/import/scrubber.hpp"

#include <algorithm>

#include "engine/jobspec/jobspec.hpp"
#include "engine/scheduler/feasible/node_class.hpp"
#include "engine/scheduler/reconcile/changes.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "sim/scenario/import/allowlist.hpp"

namespace drover::sim {
namespace {

constexpr Duration short_run = std::chrono::seconds{2};

void add_variable(schema::Task& task, const char* name, std::int64_t value) {
    schema::StringPair& pair = *task.add_env();
    pair.set_key(name);
    pair.set_value(std::to_string(value));
}

// A `secret` block is removed, but it still limits the nodes on which its task can run.
void require_secret_providers(schema::Task& task) {
    for (const schema::Secret& secret : task.secrets()) {
        schema::Constraint& constraint = *task.add_constraints();
        constraint.set_l_target("${attr.plugins.secrets." + secret.provider() + ".version}");
        constraint.set_operand("is_set");
    }
}

// A snapshot does not say when a batch task ends, so the task keeps its resources. Future launches
// do end, or they would fill the cluster.
bool ends_soon(const schema::Job& job, const schema::Task& task) {
    if (task.has_lifecycle())
        return !task.lifecycle().sidecar() || task.lifecycle().hook() == "poststop";
    return job.has_periodic() || (job.has_parameterized_job() && !job.dispatched());
}

}  // namespace

std::int64_t Scrubber::variant_of(const state::JobPtr& job, const std::string& group) {
    auto& known = variants_[{state::key_of(*job), group}];
    const auto position =
        std::ranges::find_if_not(known,
                                 [&](const state::JobPtr& other) {
                                     return scheduler::needs_replacement(other, job, group);
                                 }) -
        known.begin();
    if (position == std::ssize(known)) known.push_back(job);
    return position;
}

void Scrubber::keep_meta_used_by(const schema::Job& job) {
    constexpr std::string_view reference = "${meta.";
    const std::string bytes = job.SerializeAsString();
    for (auto at = bytes.find(reference); at != bytes.npos; at = bytes.find(reference, at)) {
        at += reference.size();
        keep_meta(bytes.substr(at, bytes.find_first_of("{}", at) - at));
    }
}

state::JobPtr Scrubber::job(const state::JobPtr& original) {
    auto job = std::make_shared<schema::Job>(*original);
    for (schema::TaskGroup& group : *job->mutable_task_groups())
        std::ranges::for_each(*group.mutable_tasks(), require_secret_providers);
    keep_allowed_fields(*job);
    dependencies.keep(*original, *job);
    for (schema::TaskGroup& group : *job->mutable_task_groups()) {
        const std::int64_t variant = variant_of(original, group.name());
        for (schema::Task& task : *group.mutable_tasks()) {
            if (ends_soon(*job, task)) add_variable(task, "SIM_RUN_FOR_NS", short_run.count());
            add_variable(task, "SIM_VARIANT", variant);
        }
    }
    if (finish_) finish_(original, *job);
    // The cleared fields get their defaults. That of the pool depends on the namespace.
    jobspec::canonicalise(*job, {.node_pool = ""});
    keep_meta_used_by(*job);
    return state::with_group_index(std::move(job));
}

state::NodePtr Scrubber::node(const schema::Node& original) const {
    auto node = std::make_shared<schema::Node>(original);
    keep_allowed_fields(*node);
    node->set_secret_id("simulated");
    for (const schema::StringPair& pair : original.meta()) {
        if (meta_keys_.contains(pair.key())) *node->add_meta() = pair;
    }
    node->set_computed_class(scheduler::computed_class(*node));
    return node;
}

}  // namespace drover::sim
