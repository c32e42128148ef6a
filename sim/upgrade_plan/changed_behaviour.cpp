// See changed_behaviour.hpp.
#include "sim/upgrade_plan/changed_behaviour.hpp"

#include <algorithm>
#include <set>

#include "engine/schema/csi.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/csi_fencing.hpp"
#include "engine/schema/objects/disconnect.hpp"
#include "engine/schema/objects/mesh.hpp"

namespace drover::sim {
namespace {

struct TaskInJob {
    const schema::Job& job;
    const schema::TaskGroup& group;
    const schema::Task& task;
};

struct TaskRule {
    bool (*applies)(const TaskInJob&);
    const char* change;
};

bool has_static_port(const schema::NetworkResource& network) {
    return !network.reserved_ports().empty();
}

// Any task may be slow to stop, but only these settings let a stop take more than a few seconds.
bool may_stop_slowly(const TaskInJob& in) {
    return in.group.shutdown_delay() > 0 || in.task.shutdown_delay() > 0 ||
           Duration{in.task.kill_timeout()} > std::chrono::seconds{5} ||
           in.task.lifecycle().hook() == "poststop";
}

bool migrates_data(const TaskInJob& in) { return in.group.ephemeral_disk().migrate(); }

bool reads_pem_bundle(const schema::Template& block) {
    const std::string& text = block.embedded_tmpl();
    return text.find("pkiCert") != std::string::npos &&
           text.find("pem_bundle") != std::string::npos;
}

bool has_no_path(const schema::TaskArtifact& artifact) {
    return artifact.getter_source().starts_with("http") &&
           std::ranges::count(artifact.getter_source(), '/') == 2;
}

constexpr TaskRule task_rules[]{
    {[](auto& in) { return in.job.type() == "service" && in.group.count() == 1; },
     "A replacement on another node waits until the old instance has ended, so a drain or an "
     "update interrupts the service for that time."},
    {may_stop_slowly,
     "Its replacements, and other jobs that need its ports, devices or memory, wait until a "
     "stopping allocation has ended."},
    {[](auto& in) { return schema::stop_on_client_after(in.group).has_value(); },
     "Every replacement of a cut-off allocation waits for stop_on_client_after and all stages of "
     "the stop. `drover node fence` ends the wait."},
    {[](auto& in) {
         return in.job.type() == "system" || (in.job.type() == "service" && in.group.count() > 1);
     },
     "Deployments, drains and rolling restarts wait for one disruption budget. While a rollout is "
     "halted, a replacement keeps its version."},
    {[](auto& in) { return in.job.type().ends_with("batch"); },
     "Work that a drain's deadline stops is failed, and runs again by its reschedule policy."},
    {[](auto& in) { return in.group.max_run_duration() > 0; },
     "max_run_duration counts from the start of the first task."},
    {[](auto& in) { return std::ranges::any_of(in.group.networks(), has_static_port); },
     "A node with IPv4 and IPv6, or several default addresses, offers a static port only once."},
    {migrates_data,
     "A node keeps the data until the replacement has fetched it, even on a full disk."},
    {[](auto& in) {
         return in.job.type() == "service" && in.job.spreads_size() + in.group.spreads_size() > 0;
     },
     "Canaries and scaling down keep the spread, so an allocation's index may exceed the count."},
    {[](auto& in) {
         return in.task.lifecycle().sidecar() || (in.task.leader() && in.group.tasks_size() > 1);
     },
     "Tasks that restart together end in the order of a stop."},
    {[](auto& in) { return in.job.type() == "system"; },
     "An update leaves the allocation on an ineligible node running."},
    {[](auto& in) { return std::ranges::any_of(in.task.templates(), reads_pem_bundle); },
     "The .Cert of pkiCert no longer holds the key and the chain. The template renders "
     "differently, and its change_mode applies when the node is upgraded."},
    {[](auto& in) { return std::ranges::any_of(in.task.artifacts(), has_no_path); },
     "An artifact URL without a path is saved as its destination."},
};

std::vector<std::string> jobs_where(const state::StateView& view,
                                    bool (*applies)(const TaskInJob&)) {
    std::vector<std::string> names;
    for (const auto& job : view.jobs()) {
        const auto has_such_task = [&](const schema::TaskGroup& group) {
            return group.count() > 0 && std::ranges::any_of(group.tasks(), [&](const auto& task) {
                       return applies({*job, group, task});
                   });
        };
        if (!job->stop() && job->status() != "dead" && job->parent_id().empty() &&
            std::ranges::any_of(job->task_groups(), has_such_task))
            names.push_back(job->namespace_() + "/" + job->id());
    }
    return names;
}

// Returns the volumes that may have an exclusive writer, and whose plugin is not known to fence.
std::vector<std::string> unfenced_volumes(const state::StateView& view) {
    std::set<std::string> fencing;
    for (const auto& node : view.tables().of<state::CsiNodes>().all()) {
        for (const schema::CsiInfo& one : node->plugins()) {
            if (one.controller_info().detach_fences() || schema::is_known_to_fence(one.provider()))
                fencing.insert(one.plugin_id());
        }
    }
    const auto is_exclusive = [](const schema::CsiCapability& one) {
        return one.access_mode().ends_with("writer") &&
               one.access_mode() != "multi-node-multi-writer";
    };
    std::vector<std::string> names;
    for (const auto& volume : view.tables().of<state::CsiVolumes>().all()) {
        if (!fencing.contains(volume->plugin_id()) &&
            std::ranges::any_of(volume->requested_capabilities(), is_exclusive))
            names.push_back(volume->namespace_() + "/" + volume->id());
    }
    return names;
}

}  // namespace

std::vector<ChangedBehaviour> changed_behaviour(const state::StateView& view) {
    std::vector<ChangedBehaviour> all;
    for (const TaskRule& rule : task_rules)
        all.push_back({"job", jobs_where(view, rule.applies), rule.change});
    all.push_back(
        {"job",
         jobs_where(view, [](const TaskInJob& in) { return schema::has_idle_connect(in.group); }),
         std::string{"It keeps running as it is. Its connect blocks take effect when it is "
                     "submitted after finalizing. "} +
             schema::connect_needs});
    all.push_back({"volume", unfenced_volumes(view),
                   "Its plugin is not known to fence, so after finalizing, the writer of a lost "
                   "node is replaced only after `drover node fence`. Set csi_plugin.detach_fences "
                   "if a detach ends a running node's access."});
    if (!jobs_where(view, migrates_data).empty())
        all.push_back({"configuration key",
                       {"client.drain_on_shutdown"},
                       "If it is set, the agent stays until its ephemeral disks have been "
                       "migrated, or until the deadline."});
    std::erase_if(all, [](const auto& one) { return one.names.empty(); });
    return all;
}

std::vector<std::string> jobs_with_templates(const state::StateView& view) {
    return jobs_where(view, [](const TaskInJob& in) { return !in.task.templates().empty(); });
}

}  // namespace drover::sim
