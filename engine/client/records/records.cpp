#include "engine/client/records/records.hpp"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "engine/schema/wire/decoding.hpp"

namespace drover::client::records {
namespace {

constexpr std::string_view allocation_prefix = "allocation/";
constexpr std::string_view task_infix = "/task/";
constexpr std::string_view job_prefix = "job/";
constexpr std::string_view job_suffix = "/job";
constexpr std::size_t uuid_length = 36;

constexpr const char* remedy =
    "; restore the client's state directory from a copy, or move it away to begin anew";

// No record is stored with text that Protobuf would refuse to read.
std::string storable_bytes(const google::protobuf::Message& message) {
    std::string bytes = message.SerializeAsString();
    if (auto repaired = schema::repaired_wire(bytes, *message.GetDescriptor()))
        bytes = std::move(*repaired);
    return bytes;
}

Written with_part(int field, const std::string& part, const std::string& rest) {
    using Wire = google::protobuf::internal::WireFormatLite;
    using Out = google::protobuf::io::CodedOutputStream;
    const std::size_t size = part.size();
    std::array<std::uint8_t, 16> head{};  // tag and length
    const std::uint8_t* const end = Out::WriteVarint64ToArray(
        size,
        Out::WriteTagToArray(Wire::MakeTag(field, Wire::WIRETYPE_LENGTH_DELIMITED), head.data()));
    std::string bytes;
    bytes.reserve(rest.size() + head.size() + size);
    bytes += rest;
    bytes.append(head.begin(), head.begin() + (end - head.data()));
    const std::size_t at = bytes.size();
    bytes += part;
    auto shared = std::make_shared<const std::string>(std::move(bytes));
    const std::string_view view = std::string_view{*shared}.substr(at);
    return {std::move(shared), view};
}

tl::unexpected<Error> damaged(const std::string& key, const std::string& what) {
    return fail(Errc::corrupt, "client state, key \"" + key + "\": " + what + remedy);
}

Result<void> check_agent(const std::string& value, const std::string& node_id, Stored& stored) {
    schema::ClientAgentRecord& agent = stored.agent;
    if (!agent.ParseFromString(value)) return damaged(agent_key(), "the value is damaged");
    if (agent.format() > format) {
        return fail(Errc::unsupported, "client state has format " + std::to_string(agent.format()) +
                                           " and this release knows formats up to " +
                                           std::to_string(format) +
                                           "; start the release that wrote it");
    }
    if (agent.node_id() != node_id) {
        const auto theirs = Uuid::from_raw(agent.node_id());
        return fail(Errc::conflict, "client state belongs to node " +
                                        (theirs ? theirs->text() : std::string{"(no id)"}) +
                                        "; give this node a state directory of its own");
    }
    stored.empty = false;
    stored.format = agent.format();
    return {};
}

// Each job is kept once, however many allocations brought it along.
void take_job(StoredAllocation& stored, std::map<std::string, SharedJobPtr>& jobs) {
    auto job = std::make_shared<const SharedJob>(stored.record.allocation().job());
    stored.record.mutable_allocation()->clear_job();
    stored.job_name = job->name();
    jobs.try_emplace(stored.job_name, std::move(job));
}

Result<void> read_job(const std::string& key, const std::string& value, Stored& stored) {
    schema::Job job;
    if (!schema::parse_repairing(value, job)) return damaged(key, "the value is damaged");
    const std::string name = key.substr(job_prefix.size());
    stored.jobs.insert_or_assign(name, std::make_shared<const SharedJob>(job, name));
    return {};
}

Result<void> read_allocation(const std::string& key, const std::string& value, Stored& stored) {
    const std::string_view rest = std::string_view{key}.substr(allocation_prefix.size());
    const auto id = Uuid::from_text(rest.substr(0, uuid_length));
    if (!id) return damaged(key, "no allocation id");
    if (rest.size() == uuid_length) {
        StoredAllocation& allocation = stored.allocations[*id];
        if (!schema::parse_repairing(value, allocation.record))
            return damaged(key, "the value is damaged");
        if (allocation.record.allocation().has_job()) take_job(allocation, stored.jobs);
        return {};
    }
    const std::string_view tail = rest.substr(uuid_length);
    if (tail == job_suffix) {
        stored.allocations[*id].job_name = value;
        return {};
    }
    if (tail.substr(0, task_infix.size()) != task_infix) return damaged(key, "unknown key");
    const std::string task{tail.substr(task_infix.size())};
    if (!schema::parse_repairing(value, stored.allocations[*id].tasks[task])) {
        return damaged(key, "the value is damaged");
    }
    return {};
}

}  // namespace

std::string agent_key() { return "agent"; }

std::string allocation_key(const Uuid& id) { return std::string{allocation_prefix} + id.text(); }

std::optional<Uuid> allocation_of(std::string_view key) {
    if (!key.starts_with(allocation_prefix)) return std::nullopt;
    return Uuid::from_text(key.substr(allocation_prefix.size(), uuid_length));
}

std::string job_name_key(const Uuid& id) { return allocation_key(id) + std::string{job_suffix}; }

std::string job_key(const std::string& name) { return std::string{job_prefix} + name; }

std::string task_key(const Uuid& id, const std::string& task) {
    return allocation_key(id) + std::string{task_infix} + task;
}

// One message's bytes after another's are those of both merged.
Written with_allocation(const schema::Allocation& allocation,
                        const schema::ClientAllocationRecord& rest) {
    return with_part(schema::ClientAllocationRecord::kAllocationFieldNumber,
                     storable_bytes(allocation), storable_bytes(rest));
}

Written with_state(const schema::TaskState& state, const schema::ClientTaskRecord& rest) {
    return with_part(schema::ClientTaskRecord::kStateFieldNumber, storable_bytes(state),
                     storable_bytes(rest));
}

Result<Stored> read(const std::vector<std::pair<std::string, std::string>>& durable,
                    const std::string& node_id) {
    Stored stored;
    for (const auto& [key, value] : durable) {
        Result<void> taken;
        if (key == agent_key()) {
            taken = check_agent(value, node_id, stored);
        } else if (std::string_view{key}.starts_with(job_prefix)) {
            taken = read_job(key, value, stored);
        } else if (std::string_view{key}.substr(0, allocation_prefix.size()) == allocation_prefix) {
            taken = read_allocation(key, value, stored);
        } else {
            taken = damaged(key, "unknown key");
        }
        if (!taken) return tl::unexpected<Error>{taken.error()};
    }
    if (stored.empty && !stored.allocations.empty()) {
        return damaged(agent_key(), "it is missing beside stored allocations");
    }
    for (auto& [id, allocation] : stored.allocations) {
        if (!allocation.record.has_allocation()) {
            return damaged(allocation_key(id), "the allocation of stored tasks is missing");
        }
        const auto job = stored.jobs.find(allocation.job_name);
        if (job == stored.jobs.end()) return damaged(allocation_key(id), "its job is missing");
        allocation.job = job->second;
    }
    return stored;
}

}  // namespace drover::client::records
