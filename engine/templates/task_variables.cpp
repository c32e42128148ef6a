#include "engine/templates/task_variables.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/client/records/shared_job.hpp"
#include "engine/client/task/interpolation.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"

namespace drover::templates {
namespace {

bool names_secrets(const std::string& path) {
    return path.contains("secrets") || path.contains("NOMAD_SECRETS_DIR");
}

Redaction redaction_of(const client::StartTask& start, const schema::Node& node,
                       const std::string& region) {
    Redaction redaction;
    const auto group = start.job->group(start.allocation->task_group());
    if (!group) return redaction;
    const auto written = std::ranges::find(group->tasks(), start.key.task, &schema::Task::name);
    if (written == group->tasks().end()) return redaction;
    std::optional<client::Interpolation> known;  // built lazily; most tasks use no variable
    redaction.hide_references(*written, [&](const std::string& reference) {
        if (!known) {
            known.emplace(node, region, group->tasks_size());
            known->add_environment({start.environment.begin(), start.environment.end()});
        }
        return known->text(reference);
    });
    return redaction;
}

}  // namespace

InterpolatedTask interpolated_task(const client::StartTask& start, const schema::Node& node,
                                   const std::string& region) {
    return {*start.task,
            {start.environment.begin(), start.environment.end()},
            redaction_of(start, node, region)};
}

// The driver config is interpolated again from the job's original text. A template's variable thus
// overrides one of the same name that the engine has already substituted, and no value is expanded
// twice.
Result<void> add_variables(const client::StartTask& start, const schema::Node& node,
                           const std::string& region, std::map<std::string, std::string> added,
                           InterpolatedTask& prepared) {
    const SecretValues& secrets = prepared.secrets;
    if (added.empty() && secrets.empty()) return {};
    for (const auto& [name, value] : secrets) prepared.redaction.hide_variable(name, value);
    for (const auto& [name, value] : added) prepared.redaction.hide_variable(name, value);
    added.merge(prepared.environment);
    prepared.environment = std::move(added);
    const auto group = start.job->group(start.allocation->task_group());
    if (!group) return {};
    client::Interpolation interpolation{node, region, group->tasks_size()};
    interpolation.add_environment(prepared.environment);
    interpolation.add_environment(secrets);
    for (const schema::Task& written : group->tasks()) {
        if (written.name() != start.key.task) continue;
        // The job refers to its own variables by their original names, which may contain any
        // character.
        for (const auto& pair : written.env()) {
            const auto given = prepared.environment.find(client::variable_name(pair.key()));
            if (given != prepared.environment.end())
                interpolation.add_environment({{pair.key(), given->second}});
        }
        *prepared.task.mutable_config() = written.config();
        for (auto& pair : *prepared.task.mutable_config())
            interpolation.apply(*pair.mutable_value());
        prepared.redaction.hide_references(
            written, [&](const std::string& reference) { return interpolation.text(reference); });
    }
    if (!interpolation.is_exhausted()) return {};
    return fail(Errc::invalid_argument, client::Interpolation::exhausted_text);
}

std::vector<schema::Secret> interpolated_secrets(
    const schema::Task& task, const schema::Node& node, const std::string& region,
    const std::map<std::string, std::string>& environment) {
    std::vector<schema::Secret> secrets{task.secrets().begin(), task.secrets().end()};
    if (secrets.empty()) return secrets;
    client::Interpolation interpolation{node, region};
    interpolation.add_environment(environment);
    for (schema::Secret& secret : secrets) interpolation.apply(secret);
    return secrets;
}

// Only tasks that use secrets get a tmpfs. Each mount slows down the creation of later mount
// namespaces, and jobs from release 0.2.0 may rely on a secrets directory without a size limit.
bool is_given_secrets(const schema::Task& task) {
    const auto as_file = [](const auto& one) { return one.file(); };
    return task.resources().secrets_mb() > 0 || task.has_vault() || task.has_consul() ||
           !task.kind().empty() || !task.secrets().empty() || as_file(task.identity()) ||
           std::ranges::any_of(task.identities(), as_file) ||
           std::ranges::any_of(task.templates(),
                               [](const auto& one) { return names_secrets(one.dest_path()); }) ||
           std::ranges::any_of(task.artifacts(),
                               [](const auto& one) { return names_secrets(one.relative_dest()); });
}

}  // namespace drover::templates
