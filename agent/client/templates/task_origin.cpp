// See task_origin.hpp.
#include "agent/client/templates/task_origin.hpp"

#include <fstream>
#include <utility>

#include "agent/client/templates/task_secrets.hpp"
#include "drivers/shared/os/posix.hpp"
#include "engine/client/interpolation.hpp"
#include "engine/client/shared_job.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/json_members.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

constexpr std::size_t origin_note_bytes_max = 16UL << 20U;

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

std::filesystem::path OriginNotes::file_of(const client::TaskKey& key) const {
    return folder_ / key.allocation.text() / (key.task + ".json");
}

// The file is not synced, because no task survives a reboot. If the file is lost, the task merely
// stops sharing lookups with other allocations.
void OriginNotes::save(const client::TaskKey& key, const TaskOrigin& origin) const {
    JsonValue::Object env;
    for (const auto& [variable, names] : origin.secrets_in_env)
        env.emplace_back(variable, JsonValue::Array(names.begin(), names.end()));
    JsonValue::Array tasks(origin.tasks_with_services.begin(), origin.tasks_with_services.end());
    std::error_code ignored;
    std::filesystem::create_directories(file_of(key).parent_path(), ignored);
    std::ofstream{file_of(key)} << schema::print_json(
        JsonValue::Object{{"Namespace", origin.namespace_},
                          {"Job", origin.job},
                          {"Group", origin.group},
                          {"TasksWithServices", std::move(tasks)},
                          {"Env", std::move(env)}});
}

TaskOrigin OriginNotes::load(const client::RecoverTask& task) const {
    const auto note =
        drivers::read_file(file_of(task.key).string(), origin_note_bytes_max)
            .and_then([](const std::string& text) { return schema::parse_json(text); });
    const JsonValue* const env = note ? note->find("Env") : nullptr;
    if (env == nullptr || env->object() == nullptr) {
        // matches no job, as job ids are never empty
        TaskOrigin alone{"default", {}, task.key.allocation.text()};
        for (const auto& pair : task.task->env()) {
            if (pair.key() == "NOMAD_NAMESPACE") alone.namespace_ = pair.value();
        }
        return alone;
    }
    TaskOrigin origin{secrets::text_member(*note, "Namespace"), secrets::text_member(*note, "Job"),
                      secrets::text_member(*note, "Group")};
    // release 0.3.0 did not write this member
    const JsonValue* const tasks = note->find("TasksWithServices");
    if (tasks != nullptr && tasks->array() != nullptr) {
        for (const JsonValue& name : *tasks->array()) {
            if (name.text() != nullptr) origin.tasks_with_services.push_back(*name.text());
        }
    }
    for (const auto& [variable, names] : *env->object()) {
        if (names.array() == nullptr) continue;
        for (const JsonValue& name : *names.array()) {
            if (name.text() != nullptr) origin.secrets_in_env[variable].insert(*name.text());
        }
    }
    return origin;
}

void OriginNotes::remove_allocation(const std::string& allocation) const {
    std::error_code ignored;  // most allocations have no such directory
    std::filesystem::remove_all(folder_ / allocation, ignored);
}

}  // namespace drover::agent
