// What jobs say of their own scaling, as a derived index: a policy is named by an id that follows
// from its target, so that it keeps the id whatever becomes of the job.
#include "engine/state/rules/scaling_policies.hpp"

#include <utility>

#include "engine/schema/canonical.hpp"
#include "engine/schema/job.pb.h"
#include "engine/state/writer.hpp"

namespace drover::state {

namespace {

Uuid id_of(const schema::ScalingPolicy& policy) {
    std::string text = policy.type();
    for (const schema::StringPair& pair : policy.target()) {
        text += '\0' + pair.key() + '\0' + pair.value();
    }
    const schema::Hash128 hash = schema::hash128(text);
    Uuid id;
    for (std::size_t i = 0; i < 8; ++i) {
        id.bytes[i] = static_cast<std::uint8_t>(hash.high >> (8 * i));
        id.bytes[8 + i] = static_cast<std::uint8_t>(hash.low >> (8 * i));
    }
    return id;
}

// A job that was made from another one still has its parent's targets: they are written anew.
std::pair<Uuid, ScalingPolicyPtr> policy_of(const schema::Job& job, const std::string& group,
                                            const std::string& task,
                                            const schema::ScalingPolicy& written) {
    auto policy = std::make_shared<schema::ScalingPolicy>(written);
    policy->clear_namespace_();
    policy->clear_target();
    for (const auto& [key, value] : {std::pair<const char*, const std::string&>{"Group", group},
                                     {"Job", job.id()},
                                     {"Namespace", job.namespace_()},
                                     {"Task", task}}) {
        if (value.empty()) continue;
        schema::StringPair& pair = *policy->add_target();
        pair.set_key(key);
        pair.set_value(value);
    }
    policy->set_enabled(written.enabled() && !job.stop());
    policy->set_create_index(job.create_index());
    policy->set_modify_index(job.job_modify_index());
    // A policy that was imported from Nomad keeps its ID.
    const auto imported = job.parent_id().empty() ? Uuid::from_text(written.id()) : std::nullopt;
    const Uuid id = imported ? *imported : id_of(*policy);
    policy->set_id(id.text());
    return {id, std::move(policy)};
}

template <class Visit>
void visit_policies(const schema::Job& job, Visit visit) {
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (group.has_scaling()) visit(policy_of(job, group.name(), {}, group.scaling()));
        for (const schema::Task& task : group.tasks()) {
            for (const schema::ScalingPolicy& one : task.scaling_policies()) {
                visit(policy_of(job, group.name(), task.name(), one));
            }
        }
    }
}

template <class Change>
void change_policies(schema::Job& job, Change change) {
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        if (group.has_scaling()) change(group.name(), std::string{}, *group.mutable_scaling());
        for (schema::Task& task : *group.mutable_tasks()) {
            for (schema::ScalingPolicy& one : *task.mutable_scaling_policies())
                change(group.name(), task.name(), one);
        }
    }
}

}  // namespace

bool has_scaling_policies(const schema::Job& job) {
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (group.has_scaling()) return true;
        for (const schema::Task& task : group.tasks()) {
            if (!task.scaling_policies().empty()) return true;
        }
    }
    return false;
}

void add_scaling_policy_ids(schema::Job& job) {
    change_policies(job, [&job](const std::string& group, const std::string& task,
                                schema::ScalingPolicy& policy) {
        const ScalingPolicyPtr listed = policy_of(job, group, task, policy).second;
        policy.set_id(listed->id());
        policy.set_create_index(listed->create_index());
        policy.set_modify_index(listed->modify_index());
    });
}

void remove_scaling_policy_ids(schema::Job& job) {
    change_policies(job, [](const std::string&, const std::string&, schema::ScalingPolicy& policy) {
        policy.clear_id();
        policy.clear_create_index();
        policy.clear_modify_index();
    });
}

void index_job(Derived& derived, const schema::Job* before, const schema::Job* now) {
    // Most changes of a row are of its status.
    if (before != nullptr && now != nullptr && before->version() == now->version() &&
        before->job_modify_index() == now->job_modify_index()) {
        return;
    }
    auto& policies = derived.scaling_policies;
    if (before != nullptr) {
        visit_policies(*before, [&](const auto& policy) { policies.erase(policy.first); });
    }
    if (now == nullptr) return;
    visit_policies(*now,
                   [&](auto policy) { policies.put(policy.first, std::move(policy.second)); });
}

}  // namespace drover::state
