#include "agent/client/templates/task_origin.hpp"

#include <fstream>
#include <utility>

#include "engine/consul_vault/json.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/json/json_members.hpp"
#include "engine/schema/json_value.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

constexpr std::size_t origin_note_bytes_max = 16UL << 20U;

}  // namespace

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
    TaskOrigin origin{text_member(*note, "Namespace"), text_member(*note, "Job"),
                      text_member(*note, "Group")};
    // release 0.3.0 did not write this member
    const JsonValue& tasks = consul_vault::member(*note, "TasksWithServices");
    for (const JsonValue& name : consul_vault::items_of(tasks)) {
        if (name.text() != nullptr) origin.tasks_with_services.push_back(*name.text());
    }
    for (const auto& [variable, names] : *env->object()) {
        for (const JsonValue& name : consul_vault::items_of(names)) {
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
