// See changed_behaviour.hpp.
#include "sim/upgrade_plan/changed_behaviour.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "engine/jobspec/bounds.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/disconnect.hpp"
#include "engine/schema/job.pb.h"

namespace drover::sim {
namespace {

struct TaskInJob {
    const schema::Job& job;
    const schema::TaskGroup& group;
    const schema::Task& task;

    [[nodiscard]] bool renders(const RE2& pattern) const {
        return std::ranges::any_of(task.templates(), [&](const auto& one) {
            return RE2::PartialMatch(one.embedded_tmpl(), pattern);
        });
    }
};

struct TaskRule {
    bool (*applies)(const TaskInJob&);
    const char* change;
};

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"  // RE2 asks for the pattern alone
constexpr LazyRE2 own_service_lookup{"nomadService"};
constexpr LazyRE2 consul_lookup{R"(\b(key|keyExists|keyOrDefault|ls|tree|service|connect) +["($])"};
constexpr LazyRE2 git_source{R"(^git(::|@|hub\.com|lab\.com))"};
#pragma GCC diagnostic pop

constexpr TaskRule task_rules[]{
    {[](auto& in) { return in.job.has_multiregion(); },
     "If another region has joined, the next run of the job follows its multiregion block."},
    {[](auto& in) { return in.task.restart_policy().delay() < 1'000'000'000; },
     "A restart delay is at least 1 s."},
    {[](auto& in) { return in.job.type() == "batch" && schema::stop_on_client_after(in.group); },
     "A batch allocation that stop_on_client_after stops is failed and rescheduled."},
    {[](auto& in) { return !in.task.templates().empty(); },
     "Template functions return Nomad's results, so a file can change and restart its task."},
    {[](auto& in) { return in.renders(*own_service_lookup); },
     "nomadService lists all instances if none is passing, and all of the task's own group."},
    {[](auto& in) { return in.renders(*consul_lookup); },
     "Any Consul server may answer a template's query."},
    {[](auto& in) { return !in.task.secrets().empty(); },
     "A task with a secret block gets a tmpfs for its secrets directory."},
    {[](auto& in) {
         return !in.task.services().empty() &&
                std::ranges::any_of(in.task.templates(), &schema::Template::envvars);
     },
     "A task's services interpolate the variables of its env templates."},
    {[](auto& in) {
         return std::ranges::any_of(in.task.artifacts(), [](const auto& one) {
             return RE2::PartialMatch(one.getter_source(), *git_source);
         });
     },
     "Git over ssh needs a known host key, and a checksum on a repository fails the task."},
    {[](auto& in) { return !in.task.artifacts().empty(); },
     "Downloads decode gzip and follow HTTP_PROXY, and an empty archive fails the task."},
    {[](auto& in) {
         return !in.group.networks().empty() && in.group.networks(0).mode() == "bridge";
     },
     "Other machines reach bridge ports even if the FORWARD policy is DROP."},
    {[](auto& in) { return in.task.driver() == "docker"; },
     "A new container's log grows to the size in the logs block, instead of 4 MB."},
    {[](auto& in) {
         return std::ranges::any_of(in.task.config(),
                                    [](const auto& one) { return one.key().starts_with("mount"); });
     },
     "A bind mount fails the task's start if its source is missing."},
    {[](auto& in) {
         return in.task.driver() == "exec" ||
                (in.task.driver() == "raw_exec" && !in.task.user().empty());
     },
     "The task gets its user's HOME, USER and LOGNAME."},
    {[](auto& in) { return in.task.has_csi_plugin_config(); },
     "The task becomes a CSI plugin at its next start, and its job needs csi-register-plugin."},
    {[](auto& in) {
         return std::ranges::any_of(in.task.volume_mounts(),
                                    [](const auto& one) { return !one.selinux_label().empty(); });
     },
     "selinux_label takes effect."},
};

constexpr std::pair<const char*, const char*> changed_keys[]{
    {"server.authoritative_region",
     "After finalizing, the authority's policies, roles and global tokens replace this region's."},
    {"plugin_dir", "The agent runs each program there that has a plugin block."},
    {"ui", "The block takes effect, and /ui is served unless ui.enabled is false."},
    {"client.template.max_stale", "Set it to \"0s\" to read only from Consul's leader, as before."},
    {"server.job_max_source_size", "A job file's variables count towards it."},
    {"key_file", "The servers replace the root keys that are older than the file; back it up."},
    {"bind_addr, addresses, advertise",
     "In address templates, attr \"network\", include \"size\" and sort give other results."},
};

template <class Matches>
std::vector<std::string> jobs_where(const state::StateView& view, Matches matches) {
    std::vector<std::string> names;
    for (const auto& job : view.jobs()) {
        if (!job->stop() && job->parent_id().empty() && matches(*job))
            names.push_back(job->namespace_() + "/" + job->id());
    }
    return names;
}

}  // namespace

std::vector<ChangedBehaviour> changed_behaviour(const state::StateView& view) {
    const auto is_too_large = [](const schema::Job& job) {
        return !jobspec::check_bounds(job) || !jobspec::check_workload(job);
    };
    std::vector<ChangedBehaviour> all{
        {"job", jobs_where(view, is_too_large),
         "The job exceeds a new size limit. It keeps running, but cannot be registered again."}};
    for (const TaskRule& rule : task_rules) {
        const auto has_such_task = [&](const schema::Job& job) {
            return std::ranges::any_of(job.task_groups(), [&](const auto& group) {
                return std::ranges::any_of(group.tasks(), [&](const auto& task) {
                    return rule.applies({job, group, task});
                });
            });
        };
        all.push_back({"job", jobs_where(view, has_such_task), rule.change});
    }
    all.push_back({"policy", {}, "deny for a namespace also blocks its variables."});
    for (const auto& policy : view.tables().of<state::AclPolicies>().all()) {
        if (policy->rules().find("\"deny\"") != std::string::npos)
            all.back().names.push_back(policy->name());
    }
    all.push_back({"auth method", {}, "A claim in the user info overrides that in the ID token."});
    for (const auto& method : view.tables().of<state::AuthMethods>().all()) {
        if (method->type() == "OIDC") all.back().names.push_back(method->name());
    }
    for (const auto& [key, change] : changed_keys)
        all.push_back({"configuration key", {key}, change});
    std::erase_if(all, [](const auto& one) { return one.names.empty(); });
    return all;
}

}  // namespace drover::sim
