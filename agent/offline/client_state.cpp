// See client_state.hpp.
#include "agent/offline/client_state.hpp"

#include "engine/client/records.hpp"
#include "engine/schema/json.hpp"
#include "io/store.hpp"

namespace drover::agent::offline {
namespace {

using schema::JsonValue;

JsonValue allocation_json(const client::records::StoredAllocation& stored) {
    JsonValue::Object tasks;
    for (const auto& [name, task] : stored.tasks) {
        const JsonValue local =
            JsonValue::Object{{"Stage", schema::ClientTaskRecord::Stage_Name(task.stage())},
                              {"Attempt", task.attempt()},
                              {"Driver", task.driver()}};
        tasks.emplace_back(name,
                           JsonValue::Object{{"LocalState", local},
                                             {"RemoteState", schema::to_json_value(task.state())}});
    }
    const schema::ClientAllocationRecord& record = stored.record;
    return JsonValue::Object{
        {"Alloc", schema::to_json_value(record.allocation())},
        {"DeployStatus", record.has_deployment_status()
                             ? schema::to_json_value(record.deployment_status())
                             : JsonValue{}},
        {"Tasks", std::move(tasks)}};
}

}  // namespace

Result<JsonValue> client_state(const std::filesystem::path& directory) {
    std::error_code error;
    std::filesystem::path place = directory / "client" / "state";
    if (!std::filesystem::is_directory(place, error)) place = directory / "state";
    if (!std::filesystem::is_directory(place, error)) {
        return fail(Errc::not_found,
                    directory.string() + " holds no state of a client; give the agent's data_dir");
    }
    const auto store = io::RocksStore::open_read_only(place);
    if (!store) return tl::unexpected{store.error()};
    std::vector<std::pair<std::string, std::string>> durable;
    schema::ClientAgentRecord owner;
    const auto read = (*store)->for_each("", "", [&](std::string_view key, std::string_view value) {
        durable.emplace_back(key, value);
        // A damaged record is named by records::read.
        if (key == client::records::agent_key()) owner.ParseFromString(durable.back().second);
        return true;
    });
    if (!read) return tl::unexpected{read.error()};
    const auto stored = client::records::read(durable, owner.node_id());
    if (!stored) return tl::unexpected{stored.error()};
    JsonValue::Object allocations;
    for (const auto& [id, one] : stored->allocations)
        allocations.emplace_back(id.text(), allocation_json(one));
    return JsonValue{JsonValue::Object{{"Allocations", std::move(allocations)}}};
}

}  // namespace drover::agent::offline
