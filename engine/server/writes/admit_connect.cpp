// See admit_connect.hpp.
#include "engine/server/writes/admit_connect.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/jobspec/connect/expansion.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/state/features.hpp"

namespace drover::server {
namespace {

// An older agent would start a proxy without its bootstrap file.
void avoid_older_nodes(const state::StateView& view, schema::TaskGroup& group) {
    constexpr const char* target = "${attr.drover.version}";
    if (std::ranges::count(group.constraints(), target, &schema::Constraint::l_target) != 0) return;
    for (const state::NodePtr& node : view.nodes()) {
        const std::string version{schema::attribute_of(*node, schema::release_attribute)};
        if (!version.starts_with("0.3.") && !version.starts_with("0.4."))
            continue;  // earlier ones lack Consul
        schema::Constraint& constraint = *group.add_constraints();
        constraint.set_l_target(target);
        constraint.set_operand("semver");
        constraint.set_r_target(">= 0.5.0");
        return;
    }
}

}  // namespace

Result<void> admit_connect(const state::StateView& view, schema::Job& job,
                           std::vector<std::string>& warnings) {
    const bool is_enabled = view.feature_level() >= state::connect_level;
    if (is_enabled) jobspec::expand_connect(job);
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
        avoid_older_nodes(view, group);
        const state::JobPtr stored = view.job(state::key_of(job));
        if (stored && std::ranges::any_of(stored->task_groups(), schema::has_idle_connect))
            warnings.push_back(subject + "connect takes effect with this version. " +
                               schema::connect_needs);
    }
    return {};
}

}  // namespace drover::server
