#include "engine/migration/nomad_records.hpp"

#include <algorithm>

#include "engine/base/base64.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/text.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "engine/migration/dropped_fields.hpp"
#include "engine/migration/snappy.hpp"
#include "engine/schema/canonical.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/field_plan.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/value.pb.h"
#include "engine/state/rules/group_index.hpp"

namespace drover::migration {
namespace {

using google::protobuf::FieldDescriptor;

constexpr std::size_t payload_bytes_max = std::size_t{1} << 20,
                      message_bytes_max = std::size_t{256} << 20;

// Go writes a version, the seconds since the year 1, the nanoseconds and a zone.
Json from_go_time(std::string_view bytes) {
    constexpr std::uint64_t year_1970 = 62'135'596'800, second = 1'000'000'000;
    if (bytes.size() < 15) return false;  // the codec refuses it, and names the field
    const std::uint64_t seconds = big_endian(bytes.substr(1, 8));
    if (seconds < year_1970) return {};
    const std::uint64_t time =
        std::min(seconds - year_1970, 9 * second) * second + big_endian(bytes.substr(9, 4));
    return schema::rfc3339_text(static_cast<std::int64_t>(time));
}

void repair_texts(Json& json) {
    if (json.text() != nullptr && !is_utf8(*json.text())) json = repaired_utf8(*json.text());
    if (json.array() != nullptr) std::ranges::for_each(*json.array(), repair_texts);
    if (json.object() == nullptr) return;
    for (auto& [key, value] : *json.object()) {
        if (!is_utf8(key)) key = repaired_utf8(key);
        repair_texts(value);
    }
}

void adapt_message(Json& json, const google::protobuf::Descriptor* type, DroppedFields* dropped);

void adapt_field(Json& json, const schema::FieldPlan& plan, DroppedFields* dropped) {
    const FieldDescriptor& field = *plan.field;
    if (plan.map_key != nullptr && json.object() != nullptr) {
        for (auto& [key, value] : *json.object())
            adapt_message(value,
                          (plan.map_value != nullptr ? *plan.map_value : field).message_type(),
                          dropped);
    } else if (json.array() != nullptr) {
        std::erase(*json.array(), Json{});
        for (Json& item : *json.array()) adapt_message(item, field.message_type(), dropped);
    } else if (field.type() == FieldDescriptor::TYPE_STRING) {
        if (json.integer() != nullptr) json = duration_text(Duration{*json.integer()});
        if (json.boolean() != nullptr && field.containing_type() == schema::Core::descriptor())
            json = *json.boolean() ? "performance" : "efficiency";
    } else if (json.text() == nullptr) {
        adapt_message(json, field.message_type(), dropped);
    } else if (plan.rfc3339) {
        json = from_go_time(*json.text());
    } else if (field.is_repeated()) {  // Go writes a list of small numbers as bytes
        Json::Array numbers;
        for (const char byte : json.text()->substr(0, 256))
            numbers.emplace_back(int{static_cast<unsigned char>(byte)});
        json = std::move(numbers);
    } else if (field.type() == FieldDescriptor::TYPE_BYTES && !plan.uuid) {
        json = base64_encoded(*json.text());
    }
}

void adapt_message(Json& json, const google::protobuf::Descriptor* type, DroppedFields* dropped) {
    if (type == nullptr || type == schema::Value::descriptor() || json.object() == nullptr) return;
    const schema::MessagePlan& plan = schema::plan_of(*type);
    for (auto& [name, value] : *json.object()) {
        if (const schema::FieldPlan* const field = plan.find(name)) {
            adapt_field(value, *field, dropped);
        } else if (dropped != nullptr) {
            note_dropped(type->name(), name, value, *dropped);
        }
    }
}

}  // namespace

Result<void> read_record(Json record, google::protobuf::Message& message, DroppedFields* dropped) {
    adapt_message(record, message.GetDescriptor(), dropped);
    repair_texts(record);
    return schema::from_json_value(record, message, message_bytes_max);
}

Result<state::JobPtr> read_job(Json record, DroppedFields* dropped) {
    auto job = std::make_shared<schema::Job>();
    if (auto read = read_record(std::move(record), *job, dropped); !read)
        return tl::unexpected{read.error()};
    const auto is_empty = [](const schema::TaskGroup& group) { return group.tasks().empty(); };
    if (job->task_groups().empty() || std::ranges::any_of(job->task_groups(), is_empty))
        return fail(Errc::corrupt, "job " + drover::quoted(job->id()) + " has no tasks");
    if (!job->payload().empty()) {
        const auto payload = snappy_decoded(job->payload(), payload_bytes_max);
        if (!payload)
            return fail(Errc::corrupt,
                        "job " + drover::quoted(job->id()) + " has a damaged payload");
        job->set_payload(*payload);
    }
    // Older versions store a policy that they never use, and that newer ones refuse.
    for (schema::TaskGroup& group : *job->mutable_task_groups()) {
        if (runs_on_every_node(*job)) group.clear_reschedule_policy();
    }
    // Before 1.11, a system job without an update block has zeros, and its file gets the defaults.
    if (type_of(*job) == schema::JobType::system && job->update().stagger() == 0 &&
        std::ranges::none_of(job->task_groups(), &schema::TaskGroup::has_update))
        job->clear_update();
    jobspec::canonicalise(*job);
    return state::with_group_index(std::move(job));
}

Result<schema::Allocation> read_allocation(Json record, const state::JobPtr& job,
                                           DroppedFields* dropped) {
    schema::Allocation allocation;
    record.remove("Job");
    if (auto read = read_record(std::move(record), allocation, dropped); !read)
        return tl::unexpected{read.error()};
    allocation.clear_job();
    if (allocation.id().empty() || allocation.node_id().empty() ||
        allocation.job_id() != job->id() || allocation.namespace_() != job->namespace_() ||
        state::indexed_group(job, allocation.task_group()) == nullptr)
        return fail(Errc::corrupt, "allocation " + drover::quoted(allocation.name()) +
                                       " lacks its ID, node or group");
    allocation.set_job_version(job->version());
    allocation.set_job_create_index(job->create_index());
    if (allocation.network_status().ByteSizeLong() == 0) allocation.clear_network_status();
    return allocation;
}

Uuid derived_id(const std::string& scope, const std::string& name) {
    const schema::Hash128 hash = schema::hash128(scope + '\0' + name);
    std::string raw;
    for (const std::uint64_t half : {hash.high, hash.low}) {
        for (unsigned shift = 0; shift < 64; shift += 8) raw += static_cast<char>(half >> shift);
    }
    return state::to_uuid(raw);
}

}  // namespace drover::migration
