// Implements client_state.hpp.
#include "agent/offline/client_state.hpp"

#include "agent/offline/parts.hpp"
#include "agent/offline/record_check.hpp"
#include "engine/client/records/records.hpp"
#include "engine/schema/json.hpp"
#include "io/store/store.hpp"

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

using ClientRecords = std::vector<std::pair<std::string, std::string>>;

Result<ClientRecords> read_client_records(const std::filesystem::path& directory) {
    const auto store = io::RocksStore::open_read_only(directory);
    if (!store) return tl::unexpected{store.error()};
    ClientRecords durable;
    const auto read = (*store)->for_each("", "", [&](std::string_view key, std::string_view value) {
        durable.emplace_back(key, value);
        return true;
    });
    if (!read) return tl::unexpected{read.error()};
    return durable;
}

Result<client::records::Stored> read_as_owner(const ClientRecords& durable) {
    schema::ClientAgentRecord owner;
    for (const auto& [key, value] : durable) {
        // Ignore a parse failure here, because records::read reports damaged records.
        if (key == client::records::agent_key()) owner.ParseFromString(value);
    }
    return client::records::read(durable, owner.node_id());
}

// Returns the protobuf type stored under `key`. Returns null for records without text fields, which
// records::read checks.
const google::protobuf::Message* client_record_prototype(const std::string& key) {
    namespace records = client::records;
    if (key.starts_with(records::job_key(""))) return &schema::Job::default_instance();
    const auto id = records::allocation_of(key);
    if (id && key == records::allocation_key(*id))
        return &schema::ClientAllocationRecord::default_instance();
    if (id && key.starts_with(records::task_key(*id, "")))
        return &schema::ClientTaskRecord::default_instance();
    return nullptr;
}

}  // namespace

std::optional<std::filesystem::path> client_state_directory(
    const std::filesystem::path& directory) {
    std::error_code error;
    for (const auto& one : {directory / "client" / "state", directory / "state"}) {
        if (std::filesystem::is_directory(one, error)) return one;
    }
    return std::nullopt;
}

Result<void> examine_client(const std::filesystem::path& state_directory, Examination& examined) {
    const std::string where = "client/state";
    const auto durable = read_client_records(state_directory);
    if (!durable && durable.error().code == Errc::not_found) return {};
    if (!durable && durable.error().code != Errc::corrupt) return tl::unexpected{durable.error()};
    if (!durable) {
        examined.findings.push_back(finding_of(where, durable.error().message));
        return {};
    }
    RecordCheck check;
    for (const auto& [key, value] : *durable) {
        if (const auto* const prototype = client_record_prototype(key))
            check.decode(value, *prototype, "key \"" + key + "\"");
    }
    report_repairs(check, where, examined);
    if (const auto stored = read_as_owner(*durable); !stored) {
        const Finding refusal = finding_of(where, stored.error().message);
        for (const std::string& problem : check.malformed())
            examined.findings.push_back({where, problem, refusal.remedy});
        examined.findings.push_back(
            {where, "the client would refuse to start: " + refusal.problem, refusal.remedy});
    }
    return {};
}

Result<JsonValue> client_state(const std::filesystem::path& directory) {
    const auto state_directory = client_state_directory(directory);
    if (!state_directory) {
        return fail(Errc::not_found,
                    directory.string() + " holds no state of a client; give the agent's data_dir");
    }
    const auto durable = read_client_records(*state_directory);
    if (!durable) return tl::unexpected{durable.error()};
    const auto stored = read_as_owner(*durable);
    if (!stored) return tl::unexpected{stored.error()};
    JsonValue::Object allocations;
    for (const auto& [id, one] : stored->allocations)
        allocations.emplace_back(id.text(), allocation_json(one));
    return JsonValue{JsonValue::Object{{"Allocations", std::move(allocations)}}};
}

}  // namespace drover::agent::offline
