#include "engine/templates/secret_references.hpp"

#include <string_view>
#include <utility>

#include "engine/client/records/shared_job.hpp"
#include "engine/client/task/interpolation.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"

namespace drover::templates {
namespace {

// Calls `visit` with the name, start and end of each ${secret...} reference in `text`.
template <class Visit>
void visit_secret_names(std::string_view text, Visit visit) {
    for (std::size_t open = text.find("${"); open != std::string_view::npos;
         open = text.find("${", open + 2)) {
        const std::size_t begin = text.find_first_not_of(' ', open + 2);
        if (begin == std::string_view::npos || !text.substr(begin).starts_with("secret.") ||
            (open > 0 && text[open - 1] == '$'))
            continue;
        const std::size_t close = text.find('}', begin);
        if (close == std::string_view::npos) return;
        const std::size_t last = text.find_last_not_of(' ', close - 1);
        visit(std::string{text.substr(begin, last + 1 - begin)}, open, close + 1);
        open = close - 1;
    }
}

std::set<std::string> secret_names_in(std::string_view text) {
    std::set<std::string> names;
    visit_secret_names(
        text, [&](std::string name, std::size_t, std::size_t) { names.insert(std::move(name)); });
    return names;
}

void add_secret_names(const schema::Value& value, std::set<std::string>& names) {
    names.merge(secret_names_in(value.text()));
    for (const auto& item : value.list().items()) add_secret_names(item, names);
    for (const auto& field : value.object().fields()) add_secret_names(field.value(), names);
}

}  // namespace

// Secret names are taken only from the job's original text, so that the caller of a dispatch cannot
// read a secret by naming it in meta.
TaskOrigin origin_of(const client::StartTask& start) {
    const schema::Allocation& allocation = *start.allocation;
    TaskOrigin origin{allocation.namespace_(), allocation.job_id(), allocation.task_group()};
    const auto group = start.job->group(origin.group).value_or(schema::TaskGroup{});
    for (const schema::Task& written : group.tasks()) {
        if (!written.services().empty()) origin.tasks_with_services.push_back(written.name());
        if (written.name() != start.key.task || written.secrets().empty()) continue;
        for (const auto& pair : written.env()) {
            if (auto names = secret_names_in(pair.value()); !names.empty())
                origin.secrets_in_env[client::variable_name(pair.key())] = std::move(names);
        }
        for (const auto& pair : written.config())
            add_secret_names(pair.value(), origin.secrets_in_config);
    }
    return origin;
}

Result<void> check_secret_names(const TaskOrigin& origin, const SecretValues& values) {
    std::set<std::string> names = origin.secrets_in_config;
    for (const auto& [variable, own] : origin.secrets_in_env) names.insert(own.begin(), own.end());
    for (const std::string& name : names) {
        if (values.contains(name)) continue;
        return fail(Errc::not_found, "${" + name +
                                         "} has no value: check the name of the secret block, "
                                         "and that the secret has this key");
    }
    return {};
}

Result<std::map<std::string, std::string>> variables_with_secrets(
    const std::map<std::string, std::string>& environment, const TaskOrigin& origin,
    const SecretValues& values) {
    std::map<std::string, std::string> changed;
    std::size_t inserted = 0;
    for (const auto& written : origin.secrets_in_env) {
        const auto variable = environment.find(written.first);
        if (variable == environment.end()) continue;
        const std::string& text = variable->second;
        std::string& out = changed[written.first];
        std::size_t done = 0;
        visit_secret_names(text, [&](const std::string& name, std::size_t begin, std::size_t end) {
            const auto value = values.find(name);
            if (value == values.end() || !written.second.contains(name)) return;
            inserted += value->second.size();
            if (inserted > client::Interpolation::inserted_bytes_max) return;
            out.append(text, done, begin - done).append(value->second);
            done = end;
        });
        out.append(text, done);
    }
    if (inserted > client::Interpolation::inserted_bytes_max)
        return fail(Errc::invalid_argument, client::Interpolation::exhausted_text);
    return changed;
}

Result<void> refuse_secrets_in_artifacts(const schema::Task& task) {
    if (task.secrets().empty()) return {};
    for (const auto& artifact : task.artifacts()) {
        std::string texts = artifact.getter_source();
        for (const auto& pair : artifact.getter_options()) texts += " " + pair.value();
        for (const auto& pair : artifact.getter_headers()) texts += " " + pair.value();
        const auto names = secret_names_in(texts);
        if (names.empty()) continue;
        return fail(Errc::unsupported, "an artifact cannot use ${" + *names.begin() +
                                           "}: secrets reach env and config only; fetch the file "
                                           "in a prestart task");
    }
    return {};
}

}  // namespace drover::templates
