#include "engine/server/writes/jobs/admit_connect.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "engine/base/quoted.hpp"
#include "engine/jobspec/connect/expansion.hpp"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/state/features.hpp"

namespace drover::server {
namespace {

// Consul has one configuration entry for each of these.
using GatewayName = std::array<std::string, 5>;

std::set<GatewayName> gateway_names(const schema::Job& job) {
    std::set<GatewayName> names;
    const auto or_default = [](const std::string& name) { return name.empty() ? "default" : name; };
    for (const schema::TaskGroup& group : job.task_groups()) {
        const std::string& space = group.consul().namespace_();
        for (const schema::Service& service : group.services()) {
            const schema::ConsulGateway& gateway = service.connect().gateway();
            if (gateway.has_ingress() || gateway.has_terminating())
                names.insert({service.name(), schema::mesh_role(service.connect()),
                              schema::consul_cluster_of(service, group, nullptr),
                              or_default(space.empty() ? job.consul_namespace() : space),
                              or_default(group.consul().partition())});
        }
    }
    return names;
}

}  // namespace

Result<void> admit_connect(const state::StateView& view, schema::Job& job,
                           std::vector<std::string>& warnings) {
    const bool is_enabled = view.feature_level() >= state::connect_level;
    if (auto done = is_enabled ? jobspec::expand_connect(job) : Result<void>{}; !done) return done;
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        if (std::ranges::none_of(group.services(), &schema::Service::has_connect)) continue;
        const std::string subject = "group " + quoted(group.name()) + ": ";
        if (!is_enabled) {
            const std::string text = subject + "connect has no effect before " +
                                     state::level_text(state::connect_level) +
                                     "; finalize the upgrade, and run the job again";
            if (group.tasks().empty()) return fail(Errc::invalid_argument, text);
            warnings.push_back(text);
            continue;
        }
        const state::JobPtr stored = view.job(state::key_of(job));
        if (stored && std::ranges::any_of(stored->task_groups(), schema::has_idle_connect))
            warnings.push_back(subject + "connect takes effect with this version. " +
                               schema::connect_needs);
    }
    return {};
}

// A job that has the name already keeps it, so that it can still be updated.
Result<void> check_gateway_names(const state::StateView& view, const schema::Job& job) {
    std::set<GatewayName> wanted = gateway_names(job);
    if (wanted.empty()) return {};
    if (const state::JobPtr stored = view.job(state::key_of(job)); stored && !stored->stop()) {
        for (const GatewayName& name : gateway_names(*stored)) wanted.erase(name);
    }
    for (const state::JobPtr& other : view.jobs()) {
        if (other->namespace_() == job.namespace_() || other->stop()) continue;
        for (const GatewayName& name : gateway_names(*other)) {
            if (wanted.contains(name))
                return fail(Errc::invalid_argument,
                            "a job of another namespace has the " + name[1] + " gateway " +
                                quoted(name[0]) +
                                ", whose entry in Consul this job would overwrite; rename the "
                                "service, or use another Consul namespace");
        }
    }
    return {};
}

}  // namespace drover::server
