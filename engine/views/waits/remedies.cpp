#include "engine/views/waits/remedies.hpp"

#include <algorithm>
#include <initializer_list>

#include "engine/scheduler/reconcile/changes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::views {
namespace {

std::string command_line(std::string_view verb, std::string_view namespace_,
                         std::initializer_list<std::string_view> arguments) {
    std::string line = "drover " + std::string{verb};
    if (!namespace_.empty() && namespace_ != "default")
        line += " -namespace=" + shell_word(namespace_);
    if (std::ranges::any_of(arguments, [](auto one) { return one.starts_with('-'); }))
        line += " --";
    for (const std::string_view argument : arguments) line += " " + shell_word(argument);
    return line;
}

std::string on_allocation(std::string_view verb, const state::AllocationRow& row) {
    return command_line(verb, row.body.namespace_(), {row.id.text()});
}

std::string on_job(std::string_view verb, const schema::Job& job) {
    return command_line(verb, job.namespace_(), {job.id()});
}

state::JobPtr earlier_stable_version(const state::StateView& view, const schema::Job& job) {
    state::JobPtr stable;
    for (const state::JobPtr& version : view.job_versions(state::key_of(job))) {
        if (version->stable() && !version->stop() && version->version() < job.version() &&
            (!stable || version->version() > stable->version()))
            stable = version;
    }
    return stable;
}

// A revert to the same specification creates no version, so it would change nothing.
std::optional<Remedy> revert_to_stable(const state::StateView& view, const schema::Job& job) {
    const state::JobPtr stable = earlier_stable_version(view, job);
    if (!stable || state::same_specification(*stable, job)) return std::nullopt;
    const std::string number = std::to_string(stable->version());
    return Remedy{command_line("job revert", job.namespace_(), {job.id(), number}),
                  "returns to the stable version " + number};
}

// Canaries and surges fill no vacancy.
bool is_extra(const state::AllocationRow& row) {
    return state::is_surge(row) || row.body.deployment_status().canary();
}

// What a group's live allocations will need room for after a remedy.
struct GroupCensus {
    std::int64_t extras{};
    bool has_outdated{};
    bool reverts{};      // failing the deployment would begin another one
    bool moves_again{};  // a failed deployment would still leave a revert or a drain to do
};

GroupCensus census_of(const state::StateView& view, const schema::Job& job,
                      const schema::TaskGroup& group) {
    const bool reverts = std::ranges::any_of(
        job.task_groups(), [](const auto& one) { return one.update().auto_revert(); });
    const state::JobPtr stable = reverts ? earlier_stable_version(view, job) : nullptr;
    GroupCensus census{.reverts = stable != nullptr};
    for (const state::AllocationPtr& row : view.allocations_of(state::key_of(job))) {
        if (row->terminal() || row->body.task_group() != group.name()) continue;
        if (is_extra(*row)) {
            ++census.extras;
            continue;
        }
        census.has_outdated |= row->job->version() != job.version();
        census.moves_again |= state::is_on_draining_node(view, *row) ||
                              (stable && row->job->version() != stable->version());
    }
    return census;
}

// A revert would wait in the same way if it has to place a missing instance, a canary or a surge.
bool revert_needs_room(const state::StateView& view, const schema::Job& job,
                       const std::string& name) {
    const state::JobPtr stable = earlier_stable_version(view, job);
    const schema::TaskGroup* const group = stable ? state::indexed_group(stable, name) : nullptr;
    if (group == nullptr) return false;
    const bool adds_first = group->update().canary() > 0 || group->update().max_surge() > 0;
    std::int64_t kept = 0;
    for (const state::AllocationPtr& row : view.allocations_of(state::key_of(job))) {
        if (row->terminal() || row->body.task_group() != name || is_extra(*row)) continue;
        if (adds_first && scheduler::needs_replacement(row->job, stable, name)) return true;
        ++kept;
    }
    return kept < group->count();
}

}  // namespace

std::string shell_word(std::string_view text) {
    const auto is_plain = [](char one) {
        return (one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z') ||
               (one >= '0' && one <= '9') || std::string_view{"-_./:=@%+,"}.contains(one);
    };
    if (!text.empty() && std::ranges::all_of(text, is_plain)) return std::string{text};
    std::string word = "'";
    for (const char one : text) word += one == '\'' ? std::string{"'\\''"} : std::string(1, one);
    return word + "'";
}

namespace remedies {

Remedy force_stop(const state::AllocationRow& row) {
    return {on_allocation("alloc stop -force", row),
            "kills the tasks of that allocation, and skips its poststop tasks"};
}

Remedy replace(const state::AllocationRow& row, std::string effect) {
    return {on_allocation("alloc stop", row), std::move(effect)};
}

Remedy try_again(const state::AllocationRow& row) {
    return replace(row, "replaces the allocation, and the new one may wait in the same way");
}

Remedy resume_task(const state::AllocationRow& row, std::string_view task) {
    return {on_allocation("alloc pause -state=run -task=" + shell_word(task), row),
            "runs the task whatever its schedule says"};
}

Remedy put_variable(std::string_view namespace_, std::string_view path) {
    return {command_line("var put", namespace_, {path, "KEY=VALUE"}),
            "creates the variable; write the items that the template reads"};
}

Remedy fence_node(const Uuid& node) {
    return {command_line("node fence", {}, {node.text()}),
            "declares that nothing runs there; switch the machine off first"};
}

Remedy force_drain(const Uuid& node) {
    return {command_line("node drain -enable -force -yes", {}, {node.text()}),
            "orders all allocations on the node to stop, without the budget"};
}

Remedy detach_volume(const state::JobKey& volume, const Uuid& node) {
    return {command_line("volume detach", volume.namespace_, {volume.id, node.text()}),
            "takes the volume from that node; switch the machine off first"};
}

Remedy reschedule(const schema::Job& job) {
    return {on_job("job eval -force-reschedule", job), "replaces the failed allocations now"};
}

Remedy on_deployment(const schema::Deployment& deployment, std::string_view action,
                     std::string effect) {
    return {command_line("deployment " + std::string{action}, deployment.namespace_(),
                         {state::to_uuid(deployment.id()).text()}),
            std::move(effect)};
}

Remedy leave_failed_version(const state::StateView& view, const schema::Job& job) {
    return revert_to_stable(view, job).value_or(
        Remedy{on_job("job stop", job) + " && " + on_job("job start", job),
               "takes the job down and deploys this version again; other jobs may take its room"});
}

Remedy give_up_placements(const state::StateView& view, const schema::Job& job,
                          const schema::TaskGroup& group, std::int64_t placed) {
    const state::DeploymentPtr deployment = view.latest_deployment(state::key_of(job));
    const bool deploys =
        !state::owned(view.tables().derived.active_deployments, state::key_of(job)).empty();
    const GroupCensus census = census_of(view, job, group);
    placed = std::max<std::int64_t>(placed - census.extras, 0);
    // The group is complete, so what lacks room belongs to the new version.
    if (deploys && placed >= group.count() && !census.moves_again)
        return on_deployment(*deployment, "fail", "gives up the new version");
    const bool is_in_range = !group.has_scaling() || placed >= group.scaling().min();
    // A scaled job would go on to replace its outdated allocations, and lack room for that.
    const bool can_scale = is_in_range && !census.has_outdated && !(deploys && census.reverts);
    if (type_of(job) != schema::JobType::service || placed >= group.count() || !can_scale) {
        // What serves should stay, so a version that has not proved itself goes first.
        const bool can_revert = !job.stable() && !runs_to_completion(job) &&
                                !revert_needs_room(view, job, group.name());
        Remedy remedy = (can_revert ? revert_to_stable(view, job) : std::nullopt)
                            .value_or(Remedy{on_job("job stop", job), "stops the whole job"});
        remedy.effect += "; adding a node gives up nothing";
        return remedy;
    }
    // A job cannot be scaled during a deployment. The monitor would exit with 2 for lack of room.
    const std::string first =
        deploys ? on_deployment(*deployment, "fail -detach", {}).command + " && " : "";
    return {first + command_line("job scale", job.namespace_(),
                                 {job.id(), group.name(), std::to_string(placed)}),
            "gives up the missing instances; adding a node gives up nothing"};
}

}  // namespace remedies
}  // namespace drover::views
