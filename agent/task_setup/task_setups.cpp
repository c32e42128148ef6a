// See task_setups.hpp.
#include "agent/task_setup/task_setups.hpp"

#include <algorithm>
#include <utility>

#include "agent/log.hpp"
#include "agent/task_setup/env_file.hpp"
#include "agent/task_setup/volumes.hpp"
#include "drivers/task_file.hpp"
#include "engine/client/shared_job.hpp"
#include "engine/schema/node.pb.h"
#include "io/clock.hpp"

namespace drover::agent {
namespace {

bool names_secrets(const std::string& path) {
    return path.find("secrets") != std::string::npos ||
           path.find("NOMAD_SECRETS_DIR") != std::string::npos;
}

// Other tasks get no mount: each one slows down every later task's mount namespace, and jobs of
// release 0.2.0 may rely on a folder without a limit.
bool is_given_secrets(const schema::Task& task) {
    const auto as_file = [](const auto& one) { return one.file(); };
    return task.resources().secrets_mb() > 0 || as_file(task.identity()) ||
           std::ranges::any_of(task.identities(), as_file) ||
           std::ranges::any_of(task.templates(),
                               [](const auto& one) { return names_secrets(one.dest_path()); }) ||
           std::ranges::any_of(task.artifacts(),
                               [](const auto& one) { return names_secrets(one.relative_dest()); });
}

}  // namespace

TaskSetups::TaskSetups(SetupRules rules, CurrentNode node, std::string region,
                       TemplateWatch::Act act, CallServer call)
    : rules_{std::move(rules)},
      node_{std::move(node)},
      region_{std::move(region)},
      artifacts_{rules_.artifacts, rules_.fetch_dir},
      watch_{act},
      identities_{rules_.alloc_dir, rules_.client_dir, std::move(call), std::move(act)} {}

tl::expected<PreparedTask, SetupFailure> TaskSetups::prepare(
    const client::StartTask& start, const std::function<void(std::string)>& on_progress,
    const std::stop_token& given_up) {
    const schema::Task& task = *start.task;
    const drivers::AllocDir directory{rules_.alloc_dir, start.key.allocation.text()};
    PreparedTask prepared{task, {start.environment.begin(), start.environment.end()}, {}};
    auto done = mount_secrets(task, directory);
    if (done) done = put_payload(start);
    if (done) done = find_volumes(start, prepared);
    if (done)
        done = fetch_artifacts(
            task, directory, isolation_of(task) == "chroot", artifacts_,
            [&] { on_progress("Downloading Artifacts"); }, given_up);
    // After downloads, which may take longer than an identity lives; templates may use it.
    if (done) done = give_identities(start, prepared, on_progress, given_up);
    if (done) done = fill_templates(start, prepared);
    if (!done) return tl::unexpected{done.error()};
    return prepared;
}

// Root in a container may lack the right to mount. Its tasks still start, as under another user.
TaskSetups::Step TaskSetups::mount_secrets(const schema::Task& task,
                                           const drivers::AllocDir& directory) {
    // Only what is used costs memory, so this is more than Nomad's 1 MiB.
    constexpr int usual_mebibytes = 16;
    if (!rules_.mounts_secrets || !is_given_secrets(task)) return {};
    const int asked = task.resources().secrets_mb();
    const auto mounted = directory.mount_secrets(task.name(), asked > 0 ? asked : usual_mebibytes);
    if (!mounted && !has_warned_of_disk_.exchange(true)) {
        log(LogLevel::warn, "client.alloc_dir",
            "the secrets of tasks stay on the disk: " + mounted.error().message);
    }
    if (!mounted || !*mounted) return {};
    const auto forgotten = forget_artifacts_in_secrets(
        task, directory, isolation_of(task) == "chroot", artifacts_.rules());
    if (forgotten) return {};
    return tl::unexpected{SetupFailure{forgotten.error().message, true}};
}

TaskSetups::Step TaskSetups::put_payload(const client::StartTask& start) {
    if (!start.payload) return {};
    const drivers::AllocDir directory{rules_.alloc_dir, start.key.allocation.text()};
    const auto written = drivers::write_task_file(
        directory.local(start.key.task), start.task->dispatch_payload().file(), *start.payload);
    if (written) return {};
    return tl::unexpected{SetupFailure{"the dispatch payload: " + written.error().message, true}};
}

TaskSetups::Step TaskSetups::find_volumes(const client::StartTask& start,
                                          PreparedTask& prepared) const {
    if (start.task->volume_mounts().empty()) return {};
    const auto group = start.job->group(start.allocation->task_group());
    const auto index = prepared.environment.find("NOMAD_ALLOC_INDEX");
    auto mounts = mounts_of(*start.task, group.value_or(schema::TaskGroup{}),
                            index == prepared.environment.end() ? "0" : index->second,
                            rules_.host_volumes, isolation_of(*start.task) != "none");
    if (!mounts) return tl::unexpected{SetupFailure{mounts.error().message, false}};
    prepared.mounts = std::move(*mounts);
    return {};
}

TaskSetups::Step TaskSetups::give_identities(const client::StartTask& start, PreparedTask& prepared,
                                             const std::function<void(std::string)>& on_progress,
                                             const std::stop_token& given_up) {
    auto added = identities_.prepare(
        {start.key, *start.task, isolation_of(*start.task) == "chroot"}, on_progress, given_up);
    if (!added) return tl::unexpected{added.error()};
    if (!added->empty()) add_variables(start, std::move(*added), prepared);
    return {};
}

std::string_view TaskSetups::isolation_of(const schema::Task& task) const {
    const auto found = rules_.isolations.find(task.driver());
    if (found == rules_.isolations.end()) return "none";
    return found->second;
}

TemplateView TaskSetups::view_of(const client::TaskKey& key, const schema::Task& task,
                                 std::map<std::string, std::string> environment) const {
    // The text comes back as it is where nobody knows the name.
    const auto of_node = [current = node_,
                          region = region_](const std::string& name) -> std::optional<std::string> {
        const std::string asked = "${" + name + "}";
        const auto node = current();
        std::string known = client::Interpolation{*node, region}.text(asked);
        return known == asked ? std::nullopt : std::optional{std::move(known)};
    };
    return {drivers::AllocDir{rules_.alloc_dir, key.allocation.text()},
            key.task,
            std::move(environment),
            of_node,
            rules_.templates,
            isolation_of(task) == "chroot"};
}

TaskSetups::Step TaskSetups::fill_templates(const client::StartTask& start,
                                            PreparedTask& prepared) {
    if (start.task->templates().empty()) return {};
    const TemplateView view = view_of(start.key, *start.task, prepared.environment);
    std::vector<TemplateWatch::Watched> watched;
    std::map<std::string, std::string> added;
    for (const schema::Template& block : start.task->templates()) {
        const auto refuse = [&](const std::string& why, bool recoverable) {
            return tl::unexpected{
                SetupFailure{"template \"" + block.dest_path() + "\": " + why, recoverable}};
        };
        auto filled = fill_in(block, view, io::wall_now());
        // A file that is not there yet may come, as from a task that prepares it.
        if (!filled)
            return refuse(filled.error().message, filled.error().code != Errc::unsupported);
        // The task may have edited the file. One that follows other files is kept up to date, and
        // so is one of variables: they reach the driver's config, which no task may choose.
        const bool keeps = start.keeps_templates && filled->files.empty() && !block.envvars();
        if (auto there = keeps ? find_filled_in(block, view) : fail(Errc::not_found, "")) {
            filled = std::move(there);
        } else if (const auto put = put_in_place(block, view, *filled); !put) {
            return refuse(put.error().message, put.error().code != Errc::invalid_argument);
        } else if (block.change_script().run_on_first_render()) {
            prepared.scripts.push_back(
                std::make_shared<schema::ChangeScript>(block.change_script()));
        }
        if (block.envvars()) {
            auto variables = parse_env(filled->text);
            if (!variables) return refuse(variables.error().message, true);
            for (auto& [name, value] : *variables) added.insert_or_assign(name, std::move(value));
        }
        watched.push_back({block, std::move(*filled)});
    }
    watch_.keep(start.key, view, std::move(watched));
    if (!added.empty()) add_variables(start, std::move(added), prepared);
    return {};
}

// The config is interpolated anew from the job's own text: a template's variable wins over one of
// the same name that the engine has put in already, and no value is expanded twice.
void TaskSetups::add_variables(const client::StartTask& start,
                               std::map<std::string, std::string> added,
                               PreparedTask& prepared) const {
    added.merge(prepared.environment);
    prepared.environment = std::move(added);
    const auto node = node_();
    client::Interpolation interpolation{*node, region_};
    interpolation.add_environment(prepared.environment);
    const auto group = start.job->group(start.allocation->task_group());
    if (!group) return;
    for (const schema::Task& written : group->tasks()) {
        if (written.name() != start.key.task) continue;
        // The job names its own variables as it wrote them, with any characters.
        for (const auto& pair : written.env()) {
            const auto given = prepared.environment.find(client::variable_name(pair.key()));
            if (given != prepared.environment.end())
                interpolation.add_environment({{pair.key(), given->second}});
        }
        *prepared.task.mutable_config() = written.config();
        for (auto& pair : *prepared.task.mutable_config())
            interpolation.apply(*pair.mutable_value());
    }
}

void TaskSetups::started(const client::StartTask& start) {
    watch_.started(start.key);
    identities_.runs({start.key, *start.task, isolation_of(*start.task) == "chroot"});
}

void TaskSetups::recovered(const client::RecoverTask& task) {
    auto environment =
        identities_.runs({task.key, *task.task, isolation_of(*task.task) == "chroot"});
    if (task.task->templates().empty()) return;
    for (const auto& pair : task.task->env()) environment.emplace(pair.key(), pair.value());
    const TemplateView view = view_of(task.key, *task.task, std::move(environment));
    std::vector<TemplateWatch::Watched> watched;
    for (const schema::Template& block : task.task->templates()) {
        // What the task was started with, or was told of last, is what stands there. Where it would
        // be another text now, at the same time, the file counts as changed.
        auto there = find_filled_in(block, view);
        auto filled = fill_in(block, view, there ? there->at : io::wall_now());
        if (!filled || filled->files.empty()) continue;
        if (!there || there->text != filled->text) {
            for (auto& [path, trace] : filled->files) trace.clear();
            filled->text = there ? std::move(there->text) : std::string{};
        }
        watched.push_back({block, std::move(*filled)});
    }
    watch_.keep(task.key, view, std::move(watched));
    watch_.started(task.key);
}

void TaskSetups::ended(const client::TaskKey& key) {
    watch_.forget(key);
    identities_.forget(key);
}

void TaskSetups::stop() {
    watch_.stop();
    identities_.stop();
    artifacts_.stop();
}

}  // namespace drover::agent
