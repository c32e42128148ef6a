#include "agent/api/json/shapes.hpp"

#include <initializer_list>
#include <string_view>

#include "agent/api/json/page_token.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/json_printer.hpp"
#include "engine/state/rules/scaling_policies.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

// Appends the named members of the message, and no others: a list holds thousands of objects, and a
// stub is a small part of each.
void add_members(JsonValue::Object& stub, const google::protobuf::Message& message,
                 std::initializer_list<std::string_view> names) {
    for (const auto name : names) {
        stub.emplace_back(std::string{name}, schema::to_json_member(message, name));
    }
}

JsonValue legacy_resources(std::int64_t cpu, std::int64_t cores, std::int64_t memory,
                           std::int64_t disk, const JsonValue& networks) {
    return JsonValue::Object{{"CPU", cpu},           {"Cores", cores},        {"MemoryMB", memory},
                             {"MemoryMaxMB", 0},     {"DiskMB", disk},        {"IOPS", 0},
                             {"Networks", networks}, {"Devices", JsonValue{}}};
}

JsonValue networks_of(const google::protobuf::RepeatedPtrField<schema::NetworkResource>& networks) {
    return null_if_empty(json_list(networks));
}

}  // namespace

JsonValue null_if_empty(JsonValue::Array list) {
    return list.empty() ? JsonValue{} : JsonValue{std::move(list)};
}

std::string id_text(const std::string& raw) {
    const auto id = Uuid::from_raw(raw);
    return id ? id->text() : std::string{};
}

JsonValue stored_job_json(const schema::Job& job) {
    if (!state::has_scaling_policies(job)) return schema::to_json_value(job);
    schema::Job with_ids = job;
    state::add_scaling_policy_ids(with_ids);
    return schema::to_json_value(with_ids);
}

std::string stored_job_text(const schema::Job& job) {
    if (state::has_scaling_policies(job)) return schema::print_json(stored_job_json(job));
    return schema::JsonPrinter{}.message(job).take();
}

JsonValue whole_allocation(const schema::Allocation& allocation, const schema::Job* job) {
    JsonValue whole = schema::to_json_value(allocation);
    if (allocation.has_job()) {
        if (state::has_scaling_policies(allocation.job()))
            whole.set("Job", stored_job_json(allocation.job()));
    } else if (job != nullptr) {
        whole.set("Job", stored_job_json(*job));
    }
    // Clients read its members without looking; on the host's network they are empty.
    whole.set("NetworkStatus", schema::to_json_value(allocation.network_status()));
    std::int64_t cpu = 0, cores = 0, memory = 0;
    JsonValue::Object tasks;
    google::protobuf::RepeatedPtrField<schema::NetworkResource> networks;
    for (const auto& task : allocation.allocated_resources().tasks()) {
        networks.MergeFrom(task.networks());
        cpu += task.cpu().cpu_shares();
        cores += task.cpu().reserved_cores_size();
        memory += task.memory().memory_mb();
        tasks.emplace_back(
            task.task(),
            legacy_resources(task.cpu().cpu_shares(), task.cpu().reserved_cores_size(),
                             task.memory().memory_mb(), 0, networks_of(task.networks())));
    }
    const auto& shared = allocation.allocated_resources().shared();
    networks.MergeFrom(shared.networks());
    whole.set("Resources",
              legacy_resources(cpu, cores, memory, shared.disk_mb(), networks_of(networks)));
    whole.set("SharedResources",
              legacy_resources(0, 0, 0, shared.disk_mb(), networks_of(shared.networks())));
    whole.set("TaskResources", std::move(tasks));
    return whole;
}

JsonValue node_stub(const schema::Node& node, bool resources, bool os) {
    JsonValue::Object stub;
    stub.emplace_back("Address", node.http_addr().substr(0, node.http_addr().rfind(':')));
    stub.emplace_back("ID", id_text(node.id()));
    if (os) {
        JsonValue::Object attributes;
        for (const auto& pair : node.attributes()) {
            if (pair.key() == "os.name") attributes.emplace_back("os.name", pair.value());
        }
        stub.emplace_back("Attributes", std::move(attributes));
    }
    add_members(stub, node, {"Datacenter", "Name", "NodeClass", "NodePool"});
    std::string version;
    for (const auto& pair : node.attributes()) {
        if (pair.key() == "nomad.version") version = pair.value();
    }
    stub.emplace_back("Version", version);
    stub.emplace_back("Drain", node.has_drain_strategy());
    add_members(stub, node,
                {"SchedulingEligibility", "Status", "StatusDescription", "Drivers", "HostVolumes"});
    if (resources) add_members(stub, node, {"NodeResources", "ReservedResources"});
    add_members(stub, node, {"LastDrain", "CreateIndex", "ModifyIndex"});
    return stub;
}

JsonValue whole_node(const schema::Node& node) {
    JsonValue whole = schema::to_json_value(node);
    const auto& resources = node.node_resources();
    whole.set("Drain", node.has_drain_strategy());
    whole.set("IdentitySigningKeyID", "");  // servers do not record a node's identity
    if (node.csi_controller_plugins().empty())
        whole.set("CSIControllerPlugins", JsonValue::Object{});
    if (node.csi_node_plugins().empty()) whole.set("CSINodePlugins", JsonValue::Object{});
    whole.set("Resources",
              legacy_resources(resources.cpu().cpu_shares(), 0, resources.memory().memory_mb(),
                               resources.disk().disk_mb(), networks_of(resources.networks())));
    const auto& reserved = node.reserved_resources();
    whole.set("Reserved",
              legacy_resources(static_cast<std::int64_t>(reserved.cpu().cpu_shares()), 0,
                               static_cast<std::int64_t>(reserved.memory().memory_mb()),
                               static_cast<std::int64_t>(reserved.disk().disk_mb()), JsonValue{}));
    return whole;
}

JsonValue job_written(const schema::Response& response) {
    const auto& written = response.job_written();
    JsonValue json = JsonValue::Object{{"EvalID", id_text(written.evaluation_id())},
                                       {"EvalCreateIndex", written.evaluation_create_index()},
                                       {"JobModifyIndex", written.job_modify_index()},
                                       {"Warnings", written.warnings()}};
    add_query_meta(json, response);
    return json;
}

void add_query_meta(JsonValue& object, const schema::Response& response) {
    object.set("Index", response.index());
    object.set("LastContact", response.last_contact_ns());
    object.set("KnownLeader", response.known_leader());
    object.set("NextToken", public_page_token(response.next_token()));
}

}  // namespace drover::agent
