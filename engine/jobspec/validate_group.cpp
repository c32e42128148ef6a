// Rules of a group: its policies, its networks and ports, its volumes.
#include <algorithm>
#include <limits>
#include <utility>

#include "engine/base/saturating.hpp"
#include "engine/jobspec/canonicalise.hpp"
#include "engine/jobspec/validator.hpp"
#include "engine/schema/objects/restart_delay.hpp"
#include "engine/schema/objects/surge.hpp"

namespace drover::jobspec {
namespace {

using namespace time_unit;

// Nomad does not check the block of a task, so there a broken rule is a warning with its effect.
void validate_restart(const schema::RestartPolicy& policy, Level level, Findings findings) {
    const auto require = [&](bool holds, const std::string& rule, const char* effect) {
        if (holds) return;
        if (level == Level::task) return findings.warning(rule + "; " + effect);
        findings.error(rule);
    };
    require(is_one_of(policy.mode(), {"fail", "delay"}),
            "mode " + quoted(policy.mode()) + " is not known: it must be fail or delay",
            "it counts as fail");
    if (policy.attempts() < 0)
        findings.warning("attempts must not be negative; the task never restarts");
    require(policy.mode() != "delay" || policy.attempts() != 0,
            "mode delay needs attempts to be more than 0", "the task never restarts");
    require(policy.delay() >= 0, "delay must not be negative", "a restart waits the minimum");
    if (policy.attempts() > 0 && policy.delay() >= 0 &&
        Duration{policy.delay()} < schema::restart_delay_min) {
        const std::string floor = duration_text(schema::restart_delay_min);
        findings.warning("delay " + duration_text(Duration{policy.delay()}) +
                         " is below the minimum of " + floor + ", so a restart waits " + floor);
    }
    if (policy.attempts() == 0 && policy.interval() == 0) return;  // it never restarts
    const std::string interval = duration_text(Duration{policy.interval()});
    const char* const endless = "the task may restart without end";
    if (policy.interval() < 5 * second)
        return require(false, "interval " + interval + " must be at least 5s", endless);
    require(policy.attempts() <= 0 ||
                policy.delay() <= policy.interval() / std::max(policy.attempts(), 1),
            std::to_string(policy.attempts()) + " attempts with a delay of " +
                duration_text(Duration{policy.delay()}) + " do not fit in the interval of " +
                interval,
            endless);
}

// The interval in which so many attempts have room, with delays that grow as far as they may.
std::int64_t time_of_attempts(const schema::ReschedulePolicy& policy, std::int32_t attempts) {
    if (policy.delay_function() == "constant") return saturating_mul(attempts, policy.delay());
    const bool doubles = policy.delay_function() == "exponential";
    const std::int64_t longest = std::max(policy.max_delay(), policy.delay());
    std::int64_t before = 0;
    std::int64_t last = policy.delay();
    for (std::int32_t made = 1; made < attempts; ++made) {
        const std::int64_t next = saturating_add(last, doubles ? last : before);
        if (next > longest || next == std::numeric_limits<std::int64_t>::max()) {
            return saturating_add(doubles ? last : 0, saturating_mul(attempts - made, longest));
        }
        before = std::exchange(last, next);
    }
    return last;
}

// With a shorter interval the first attempts are forgotten before the last one is made: the limit
// would never be reached.
void validate_attempts(const schema::ReschedulePolicy& policy, Findings findings) {
    constexpr std::int32_t attempts_max = 100'000;
    if (policy.attempts() > attempts_max) {
        return findings.error("attempts " + std::to_string(policy.attempts()) +
                              " must be at most 100000; use unlimited = true for more");
    }
    const std::int64_t needed = time_of_attempts(policy, policy.attempts());
    if (needed <= policy.interval()) return;
    std::int32_t possible = 0;
    for (std::int32_t too_many = policy.attempts(); too_many - possible > 1;) {
        const std::int32_t middle = (possible + too_many) / 2;
        (time_of_attempts(policy, middle) <= policy.interval() ? possible : too_many) = middle;
    }
    findings.error(std::to_string(policy.attempts()) + " attempts with a delay of " +
                   duration_text(Duration{policy.delay()}) + " (" + policy.delay_function() +
                   ") need an interval of at least " + duration_text(Duration{needed}) + ", and " +
                   duration_text(Duration{policy.interval()}) + " has room for " +
                   std::to_string(possible));
}

void validate_reschedule(const schema::ReschedulePolicy& policy, Findings findings) {
    findings.require(policy.attempts() >= 0, "attempts must not be negative");
    if (policy.attempts() == 0 && !policy.unlimited()) return;
    findings.require(policy.attempts() == 0 || !policy.unlimited(),
                     "attempts and unlimited exclude each other");
    findings.require(is_one_of(policy.delay_function(), {"constant", "exponential", "fibonacci"}),
                     "delay_function " + quoted(policy.delay_function()) +
                         " is not known: it must be constant, exponential or fibonacci");
    findings.require(policy.delay() >= 5 * second,
                     "delay " + duration_text(Duration{policy.delay()}) + " must be at least 5s");
    findings.require(policy.attempts() == 0 || policy.interval() >= 15 * second,
                     "interval " + duration_text(Duration{policy.interval()}) +
                         " must be at least 15s when attempts are limited");
    if (!policy.unlimited() && policy.attempts() > 0 && policy.delay() >= 5 * second) {
        validate_attempts(policy, findings);
    }
    if (policy.delay_function() == "constant") return;
    findings.require(policy.max_delay() >= 5 * second && policy.max_delay() >= policy.delay(),
                     "max_delay " + duration_text(Duration{policy.max_delay()}) +
                         " must be at least 5s and at least the delay");
}

void validate_surge(const schema::Job& job, const schema::TaskGroup& group, std::int32_t max_surge,
                    Findings findings) {
    const std::string setting = "max_surge " + std::to_string(max_surge);
    findings.require(max_surge >= 0, setting + " must not be negative");
    if (max_surge <= 0) return;
    findings.require(job.type() == "service", setting + " is for service jobs only");
    const std::string obstacle = schema::overlap_obstacle(group);
    findings.require(obstacle.empty(), setting +
                                           " runs two allocations of one name together, but " +
                                           obstacle + "; set it to 0 for this group");
}

void validate_overlap(const schema::TaskGroup& group, Findings findings) {
    const std::string obstacle = group.allow_overlap() ? schema::overlap_obstacle(group) : "";
    findings.require(obstacle.empty(), "allow_overlap runs two allocations of one name together, "
                                       "but " + obstacle + "; remove it from this group");
}

void validate_policies(const schema::Job& job, const schema::TaskGroup& group, Findings findings) {
    const bool system = is_one_of(job.type(), {"system", "sysbatch"});
    validate_restart(group.restart_policy(), Level::group, findings.at("restart"));
    findings.require(!system || !group.has_reschedule_policy(),
                     "system jobs cannot have a reschedule policy");
    findings.require(system || group.has_reschedule_policy(), "reschedule is missing");
    if (!system) validate_reschedule(group.reschedule_policy(), findings.at("reschedule"));
    if (group.has_update()) {
        findings.require(is_one_of(job.type(), {"service", "system"}),
                         "update is for service and system jobs only");
        validate_update(group.update(), findings.at("update"));
        findings.at("update").require(!system || group.update().canary() <= 100,
                                      "canary " + std::to_string(group.update().canary()) +
                                          ": of a system job it is a percentage of the nodes, so "
                                          "it can be 0 to 100");
        // What a system job may replace at a time is a number of nodes.
        if (!system && group.update().max_parallel() > group.count() && group.count() > 0) {
            findings.warning("update.max_parallel " +
                             std::to_string(group.update().max_parallel()) +
                             " is more than the count of " + std::to_string(group.count()));
        }
    }
    findings.require(!group.has_migrate() || job.type() == "service",
                     "migrate is for service jobs only");
    findings.require(!group.has_migrate() || group.migrate().max_parallel() >= 0,
                     "migrate.max_parallel must not be negative");
    validate_overlap(group, findings);
    validate_surge(job, group, group.migrate().max_surge(), findings.at("migrate"));
    validate_surge(job, group, group.update().max_surge(), findings.at("update"));
    findings.require(group.update().max_surge() <= 0 || group.update().max_parallel() > 0,
                     "update.max_surge needs a deployment; set max_parallel to at least 1");
}

void validate_disconnect(const schema::Job& job, const schema::TaskGroup& group,
                         Findings findings) {
    const schema::DisconnectStrategy& disconnect = group.disconnect();
    findings.require(disconnect.lost_after() >= 0, "lost_after must not be negative");
    findings.require(disconnect.stop_on_client_after() >= 0,
                     "stop_on_client_after must not be negative");
    findings.require(disconnect.lost_after() == 0 || !disconnect.has_stop_on_client_after(),
                     "lost_after and stop_on_client_after exclude each other");
    findings.require(
        !disconnect.has_stop_on_client_after() || is_one_of(job.type(), {"service", "batch"}),
        "stop_on_client_after is for service and batch jobs only");
    findings.require(is_one_of(disconnect.reconcile(), {"", "best_score", "longest_running",
                                                        "keep_original", "keep_replacement"}),
                     "reconcile " + quoted(disconnect.reconcile()) + " is not known");
}

void warn_of_old_ways(const schema::TaskGroup& group, Findings findings) {
    if (group.has_max_client_disconnect()) {
        findings.warning("max_client_disconnect is deprecated: use disconnect.lost_after");
    }
    if (group.has_stop_after_client_disconnect()) {
        findings.warning(
            "stop_after_client_disconnect is deprecated: use disconnect.stop_on_client_after");
    }
    if (group.prevent_reschedule_on_lost()) {
        findings.warning("prevent_reschedule_on_lost is deprecated: use disconnect.replace");
    }
}

void validate_scaling(const schema::TaskGroup& group, Findings findings) {
    const schema::ScalingPolicy& scaling = group.scaling();
    findings.require(scaling.type() == "horizontal",
                     "type " + quoted(scaling.type()) + " must be horizontal for a group");
    findings.require(scaling.has_max() && scaling.max() >= 0, "max is missing or negative");
    findings.require(scaling.min() >= 0, "min must not be negative");
    findings.require(scaling.min() <= scaling.max(), "min " + std::to_string(scaling.min()) +
                                                         " is more than max " +
                                                         std::to_string(scaling.max()));
    // Nomad's clients look for the words after the colon.
    findings.require(group.count() >= scaling.min() && group.count() <= scaling.max(),
                     "the count " + std::to_string(group.count()) +
                         " of the group is not between min and max: it must not be " +
                         (group.count() < scaling.min() ? "less than minimum count"
                                                        : "greater than maximum count"));
}

void validate_volumes(const schema::Job& job, const schema::TaskGroup& group,
                      const Findings& findings) {
    const bool system = is_one_of(job.type(), {"system", "sysbatch"});
    for (const schema::VolumeRequest& volume : group.volumes()) {
        Findings of_one = findings.at("volume " + quoted(volume.name()));
        of_one.require(is_one_of(volume.type(), {"host", "csi"}),
                       "type " + quoted(volume.type()) + " is not known: it must be host or csi");
        of_one.require(!volume.source().empty(), "source is missing");
        of_one.require(!volume.per_alloc() || group.update().canary() == 0,
                       "per_alloc cannot be combined with canaries");
        of_one.require(!volume.per_alloc() || !system,
                       "per_alloc is not for system and sysbatch jobs");
        if (volume.type() != "csi") continue;
        of_one.require(!volume.access_mode().empty() && !volume.attachment_mode().empty(),
                       "access_mode and attachment_mode are needed for csi");
        const bool single = volume.access_mode() == "single-node-writer" && !volume.read_only();
        of_one.require(!single || volume.per_alloc() || group.count() <= 1,
                       "a volume for a single writer cannot serve a count of " +
                           std::to_string(group.count()));
    }
}

void validate_tasks(const schema::Job& job, const schema::TaskGroup& group,
                    const schema::DeclaredPorts& ports, Findings findings) {
    std::set<std::string> names;
    int leaders = 0;
    bool main_task = false;
    for (const schema::Task& task : group.tasks()) {
        Findings of_task = findings.at("task " + quoted(task.name()));
        of_task.require(names.insert(task.name()).second,
                        "another task of the group has the same name: names must be unique");
        leaders += task.leader() ? 1 : 0;
        main_task = main_task || !task.has_lifecycle();
        // What a task leaves out it has from its group, whose rules were checked already.
        const schema::RestartPolicy& restart = task.restart_policy();
        if (restart.SerializeAsString() != group.restart_policy().SerializeAsString()) {
            validate_restart(restart, Level::task, of_task.at("restart"));
        }
        validate_task(job, group, task, ports, of_task);
    }
    findings.require(leaders <= 1, "only one task can be the leader");
    const bool is_gateway = std::ranges::any_of(
        group.services(), [](const auto& service) { return service.connect().has_gateway(); });
    findings.require(is_gateway || !group.tasks().empty(), "the group has no task");
    if (!main_task && !group.tasks().empty()) {
        findings.warning(
            "every task has a lifecycle block, so there is no main task: sidecars are stopped as "
            "soon as the other tasks have ended. Remove the block from the main task");
    }
}

}  // namespace

void validate_group(const schema::Job& job, const schema::TaskGroup& group, Findings findings) {
    const auto names_partition = [](const auto& one) { return !one.consul().partition().empty(); };
    if (names_partition(group) || std::ranges::any_of(group.tasks(), names_partition)) {
        findings.at("consul").warning(
            "partition has no effect: constrain the group by ${attr.consul.partition}");
    }
    const bool batch = is_one_of(job.type(), {"batch", "sysbatch"});
    const bool system = is_one_of(job.type(), {"system", "sysbatch"});
    findings.require(!group.name().empty() && group.name().find('\0') == std::string::npos,
                     "name is missing or contains a NUL byte");
    findings.require(group.count() >= 0,
                     "count " + std::to_string(group.count()) + " must not be negative");
    findings.require(!system || group.count() <= 1,
                     "count " + std::to_string(group.count()) +
                         ": a system job runs once on each node, so it can be 0 or 1 only");
    findings.require(group.shutdown_delay() >= 0, "shutdown_delay must not be negative");
    if (group.has_max_run_duration()) {
        findings.require(batch, "max_run_duration is for batch and sysbatch jobs only");
        findings.require(group.max_run_duration() > 0, "max_run_duration must be more than 0");
    }
    findings.require(group.ephemeral_disk().size_mb() >= 10,
                     "ephemeral_disk.size " + std::to_string(group.ephemeral_disk().size_mb()) +
                         " must be at least 10 MB");
    findings.require(!system || (group.affinities().empty() && group.spreads().empty()),
                     "system jobs cannot have affinities or spreads");
    validate_constraints(group.constraints(), Level::group, findings);
    validate_affinities(group.affinities(), findings);
    validate_spreads(group.spreads(), findings);
    validate_policies(job, group, findings);
    if (group.has_disconnect()) validate_disconnect(job, group, findings.at("disconnect"));
    if (group.has_scaling()) validate_scaling(group, findings.at("scaling"));
    warn_of_old_ways(group, findings);
    validate_volumes(job, group, findings);
    validate_networks(group, findings);
    const schema::DeclaredPorts ports = schema::ports_of(group);
    validate_services(group, nullptr, ports, findings);
    validate_tasks(job, group, ports, findings);
}

}  // namespace drover::jobspec
