#include "sim/model/placement/placer.hpp"

#include <algorithm>
#include <charconv>
#include <map>

#include "engine/schema/network.pb.h"
#include "sim/model/placement/conditions.hpp"
#include "sim/model/placement/quotas.hpp"
#include "sim/model/placement/resources.hpp"
#include "sim/model/placement/volumes.hpp"

namespace drover::sim::model {
namespace {

template <class Visit>
void for_each_constraint(const schema::Job& job, const schema::TaskGroup& group, Visit visit) {
    for (const schema::Constraint& one : job.constraints()) visit(one, true);
    for (const schema::Constraint& one : group.constraints()) visit(one, false);
    for (const schema::Task& task : group.tasks()) {
        for (const schema::Constraint& one : task.constraints()) visit(one, false);
    }
}

bool has_driver(const schema::Node& node, const std::string& name) {
    for (const schema::DriverInfo& driver : node.drivers()) {
        if (driver.name() == name) return driver.detected() && driver.healthy();
    }
    const Property flag = property_of(node, "${attr.driver." + name + "}");
    return flag == "1" || flag == "true";
}

bool has_network(const schema::NodeResources& node, const std::string& mode) {
    const auto is_it = [&](const auto& network) { return network.mode() == mode; };
    return mode.empty() || mode == "host" || mode == "none" ||
           std::ranges::any_of(node.node_networks(), is_it) ||
           std::ranges::any_of(node.networks(), is_it);
}

template <class Owner>
bool can_register(const Owner& owner, const schema::Node& node) {
    return std::ranges::count(owner.services(), "nomad", &schema::Service::provider) == 0 ||
           property_of(node, "${attr.nomad.service_discovery}") != "false";
}

}  // namespace

Fit suits(const schema::Node& node, const schema::Job& job, const schema::TaskGroup& group) {
    Fit fit;
    fit.need(is_in_reach(job, node), "node pool or datacenter");
    for_each_constraint(job, group, [&](const schema::Constraint& one, bool) {
        if (!one.operand().starts_with("distinct_")) fit.limit(holds_on(node, one), one.l_target());
    });
    for (const auto& network : group.networks())
        fit.need(has_network(node.node_resources(), network.mode()), "network mode");
    fit.need(can_register(group, node), "service discovery");
    for (const schema::Task& task : group.tasks()) {
        fit.need(has_driver(node, task.driver()), "driver");
        fit.need(can_register(task, node), "service discovery");
        fit.need(task.user().empty() || property_of(node, "${attr.kernel.name}") != "windows",
                 "user");
        for (const auto& secret : task.secrets())
            fit.need(property_of(node, "${attr.plugins.secrets." + secret.provider() + ".version}")
                         .has_value(),
                     "secrets provider");
    }
    return fit;
}

std::int32_t count_on(const Host& host, const PlacementRequest& request, bool is_job_wide) {
    return static_cast<std::int32_t>(std::ranges::count_if(host.live, [&](const Instance& one) {
        return is_same_job(*one.job, request.job) &&
               (is_job_wide || one->task_group() == request.group.name());
    }));
}

std::map<std::string, std::int32_t> counts_by(const Fleet& fleet, const std::string& target,
                                              const PlacementRequest& request, bool is_job_wide) {
    std::map<std::string, std::int32_t> counts;
    for (const Host& host : fleet.hosts) {
        const std::int32_t count = count_on(host, request, is_job_wide);
        if (count == 0) continue;
        if (const Property value = property_of(*host.node, target)) counts[*value] += count;
    }
    return counts;
}

Fit is_distinct(const Fleet& fleet, const Host& host, const PlacementRequest& request) {
    Fit fit;
    for_each_constraint(
        request.job, request.group, [&](const schema::Constraint& one, bool is_job_wide) {
            const std::string& value = one.r_target();
            if (one.operand() == "distinct_hosts" && value != "false" && !is_per_node(request.job))
                fit.need(count_on(host, request, is_job_wide) == 0, one.operand());
            if (one.operand() != "distinct_property") return;
            std::int64_t allowed = 1;
            std::from_chars(value.data(), value.data() + value.size(), allowed);
            const Property own = property_of(*host.node, one.l_target());
            fit.need(own && counts_by(fleet, one.l_target(), request, is_job_wide)[*own] < allowed,
                     one.operand());
        });
    return fit;
}

Fit fits_on(const Fleet& fleet, const Host& host, const PlacementRequest& request) {
    if (!takes_work(*host.node)) return {Fit::no, "node status or eligibility"};
    Fit fit = suits(*host.node, request.job, request.group);
    for (const schema::Task& task : request.group.tasks())
        fit.need(task.resources().cores() == 0 || fleet.feature_level >= 2,
                 "cores at feature level 1");
    if (fit.answer == Fit::no) return fit;
    if (!host.is_read) return {Fit::unknown, "a node outside the sample"};
    const auto refuses = [&](const Fit& more) {
        fit.limit(more.answer, more.obstacle);
        return fit.answer == Fit::no;
    };
    if (!refuses(is_distinct(fleet, host, request)) &&
        !refuses(volumes_fit(fleet, host, request)) && !refuses(resources_fit(host, request.group)))
        refuses(quota_fits(fleet, host, request));
    return fit;
}

Fit fits_anywhere(const Fleet& fleet, const PlacementRequest& request) {
    Fit best{Fit::no, "no eligible node"};
    for (const Host& host : fleet.hosts) {
        if (!takes_work(*host.node)) continue;
        Fit fit = fits_on(fleet, host, request);
        if (fit.answer == Fit::yes) return fit;
        if (fit.answer >= best.answer) best = std::move(fit);
    }
    return best;
}

}  // namespace drover::sim::model
