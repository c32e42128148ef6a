#include "sim/tools/real/support.hpp"

#include "engine/base/strings.hpp"
#include "engine/schema/request.pb.h"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/reader/step_keys.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/script/workloads/job_builder.hpp"

namespace drover::sim {
namespace {

constexpr std::uint64_t real_machines_max = 100, real_allocations_max = 1000;

constexpr std::string_view real_marks =
    "task.started task.completed task.failed task.stopped raft.leader.elected server.crashed "
    "server.restarted server.upgraded server.downgraded node.lost node.drained node.undrained "
    "node.eligible node.ineligible network.cut network.cut.one_way allocation.evicted "
    "job.registered job.stopped job.scaled job.reverted job.dispatched job.launched jobs.rejected "
    "jobs.accepted evaluations.paused evaluations.resumed upgrade.finalized deployment.promoted "
    "deployment.failed deployment.paused deployment.resumed garbage.collected pool.created "
    "pool.deleted namespace.created namespace.deleted register.read register.written";

constexpr std::string_view simulated_facts =
    "servers.of_release nodes.of_release server.removed service.stale";

bool lists(std::string_view list, std::string_view word) {
    return std::ranges::count(split(list, ' ', EmptyParts::skip), word) > 0;
}

class SupportCheck {
public:
    RealSupport result;

    void refuse_if(bool is_used, const std::string& what) {
        if (is_used) result.obstacles.insert(what);
    }
    void replace_if(bool is_used, const std::string& what) {
        if (is_used) result.replaced.insert(what);
    }

    void add(const Predicate& condition) {
        condition.each_fact([&](const FactForm& form, std::string_view mark) {
            refuse_if(lists(simulated_facts, form.name), "the fact " + std::string{form.name});
            if (form.about != FactArgument::mark || mark.starts_with(step_mark)) return;
            const std::size_t suffix = mark.ends_with(refusal) ? refusal.size() : 0;
            refuse_if(!lists(real_marks, mark.substr(0, mark.size() - suffix)),
                      "the mark " + std::string{mark});
        });
    }

    void add(const Step& step) {
        refuse_if(step.verb->real == nullptr, "the verb " + std::string{step.verb->form.name});
        refuse_if(step[shape_key] != PartitionShape::split, "a partition's shape");
        refuse_if(step[acl_key].has_value(), "ACLs");
        replace_if(step[persist_key] == Persist::none, "persist: none");
        replace_if(step[exclusive_key] == false, "exclusive: false");
        replace_if(!step[StepKey<read_text>{"change"}].empty(), "the change of register-job");
        if (step.when) add(*step.when);
    }

    void add(const schema::TaskGroup& group) {
        const auto add_services = [&](const auto& owner) {
            for (const schema::Service& service : owner.services()) {
                refuse_if(service.provider() != "nomad", "Consul");
                refuse_if(!service.checks().empty(), "service checks");
            }
        };
        add_services(group);
        refuse_if(!group.volumes().empty(), "volumes");
        for (const auto& network : group.networks())
            refuse_if(!network.mode().empty() && network.mode() != "host", "group networks");
        for (const schema::Task& task : group.tasks()) {
            add_services(task);
            refuse_if(task.has_vault() || !task.secrets().empty(), "Vault and secrets");
            refuse_if(!task.templates().empty(), "templates");
            refuse_if(!variable_of(task, "SIM_STOP_NS").empty(), "stop_time");
            refuse_if(!task.artifacts().empty(), "artifacts");
            refuse_if(task.resources().cores() > 0, "reserved cores");
        }
    }

    void add(const Cluster& cluster) {
        std::uint64_t machines = cluster.servers;
        for (const NodeClass& nodes : cluster.nodes) {
            machines += nodes.count;
            refuse_if(nodes.devices + nodes.sick_devices > 0, "devices");
            refuse_if(!nodes.attributes.empty(), "node attributes");
            refuse_if(nodes.memory_nodes > 0, "memory_nodes");
        }
        refuse_if(machines > real_machines_max, "more than 100 machines");
        refuse_if(cluster.state != nullptr, "an imported state");
        refuse_if(cluster.joins_names, "retry_join: names");
        Knobs rest = cluster.knobs;
        refuse_if(rest.acl.value_or(false), "ACLs");
        rest.heartbeat_ttl.reset();
        rest.snapshot_entries = rest.trailing_entries = rest.schedulers = std::nullopt;
        replace_if(rest != Knobs{},
                   "the knobs other than heartbeat_ttl, snapshot_entries, "
                   "trailing_entries and schedulers");
    }
};

}  // namespace

RealSupport real_support(const Scenario& scenario) {
    SupportCheck check;
    check.add(scenario.cluster);
    check.refuse_if(scenario.regions != nullptr, "regions");
    check.refuse_if(scenario.swarm.enabled, "a swarm");
    check.refuse_if(!scenario.releases().empty(), "other releases");
    check.refuse_if(!scenario.phases.later_rounds.empty(), "the phase rest");
    check.refuse_if(scenario.phases.core_is_quorum, "core: random-quorum");
    check.refuse_if(scenario.expect.verdict != Class::pass, "an expected failure");
    check.refuse_if(scenario.world.tasks != TaskOptions{}, "world.tasks");
    check.refuse_if(scenario.world.clock != ClockOptions{}, "world.clock");
    check.replace_if(scenario.world != WorldOptions{}, "the section world");
    for (const Step& step : scenario.timeline) check.add(step);
    for (const ClientLoad& client : scenario.clients) {
        check.refuse_if(client.kind != "cas-register", "the client " + client.kind);
        check.result.replaced.insert("the clients' count and rate");
    }
    std::uint64_t allocations = 0;
    for (const JobLoad& load : scenario.jobs) {
        const auto request = register_request({}, load, load.count, 1);
        for (const auto& group : request->register_job().job().task_groups()) {
            check.add(group);
            allocations += static_cast<std::uint64_t>(group.count());
        }
        for (const auto& later : load.later_specs) {
            for (const auto& group : later->task_groups()) check.add(group);
            check.refuse_if(desired_count(*later) > real_allocations_max,
                            "more than 1000 allocations");
        }
    }
    check.refuse_if(allocations > real_allocations_max, "more than 1000 allocations");
    const Checks& checks = scenario.checks;
    for (const auto* const list : {&checks.always, &checks.sometimes, &checks.eventually}) {
        for (const Assertion& one : *list) {
            if (one.premise) check.add(*one.premise);
            check.add(one.conclusion);
        }
    }
    return check.result;
}

}  // namespace drover::sim
