// The routes of dynamic host volumes and their claims.
#include "agent/api/json/shapes.hpp"
#include "agent/api/json/stubs.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/api/routes/volume_routes.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

// A task that still uses the volume must stop, and then the plugin may take a minute.
constexpr Duration volume_operation_wait = std::chrono::minutes{3};

void answer_volume_change(const Exchange& exchange, const schema::Response& response) {
    JsonValue json = JsonValue::Object{};
    json.set("Index", response.index());
    if (!exchange.is_delete()) {
        json.set("Volume", schema::to_json_value(response.host_volumes().volumes(0)));
        json.set("Warnings", "");
    }
    exchange.answer(json, &response);
}

// The response waits for the node's result. The operation does not depend on this request.
void await_volume_operation(Exchange& exchange, const schema::HostVolume& before) {
    auto request = exchange.envelope();
    request->set_namespace_(before.namespace_());
    request->mutable_query()->set_host_volume(before.id());
    request->mutable_query()->set_min_index(before.modify_index());
    request->mutable_query()->set_wait_ns(volume_operation_wait.count());
    exchange.consult(std::move(request), [before](Exchange& one, const schema::Response& response) {
        const auto refuse = [&](const std::string& why) {
            one.fail(500, "volume " + drover::quoted(before.name()) + " (" + id_text(before.id()) +
                              "): " + why);
        };
        const std::string continues = "; the operation continues, see `drover volume status`";
        if (schema::has_failed_with(response, Errc::not_found))
            return one.is_delete() ? answer_volume_change(one, response)
                                   : refuse("it was deleted meanwhile");
        // A caller may have the right to delete without the right to read.
        if (one.is_delete() && schema::has_failed_with(response, Errc::permission_denied))
            return answer_volume_change(one, response);
        if (response.host_volumes().volumes().empty())
            return refuse(response.failure().message() + continues);
        const schema::HostVolume& now = response.host_volumes().volumes(0);
        if (now.operation().id() != before.operation().id())
            return refuse("another request has changed it meanwhile");
        if (!now.operation().error().empty()) return refuse(now.operation().error());
        if (now.operation().is_done()) return answer_volume_change(one, response);
        if (now.state() != "pending") return refuse(now.state_description() + continues);
        if (now.modify_index() == before.modify_index())
            return refuse("its node has not reported yet" + continues);
        await_volume_operation(one, now);
    });
}

void on_volume_change(Exchange& exchange, const schema::Response& response) {
    if (response.has_failure()) return refuse_volume_change(exchange, response);
    if (!response.host_volumes().volumes().empty())
        return await_volume_operation(exchange, response.host_volumes().volumes(0));
    exchange.is_delete() ? answer_volume_change(exchange, response)
                         : exchange.fail(500, "the volume was deleted meanwhile");
}

template <schema::HostVolume* (schema::Request::*operation)()>
void put_host_volume(const ExchangePtr& exchange) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    schema::HostVolume& volume = *((*request).*operation)();
    if (const JsonValue* const given = body->find("Volume");
        given != nullptr && !given->is_null()) {
        if (auto read = schema::from_json_value(*given, volume); !read)
            return exchange->fail(400, "the volume cannot be read: " + read.error().message);
    }
    if (!volume.namespace_().empty()) request->set_namespace_(volume.namespace_());
    exchange->consult(std::move(request), on_volume_change);
}

void answer_host_volume(Exchange& exchange, const schema::Response& response) {
    JsonValue json = schema::to_json_value(response.host_volumes().volumes(0));
    JsonValue::Array users;
    for (const auto& user : response.host_volumes().users())
        users.push_back(allocation_stub(user, true));
    if (!users.empty()) json.set("Allocations", std::move(users));
    exchange.answer(json, &response);
}

void answer_volume_list(Exchange& exchange, const schema::Response& response) {
    auto list = json_list(response.host_volumes().claims());
    for (const auto& volume : response.host_volumes().volumes()) {
        JsonValue& stub = list.emplace_back(schema::to_json_value(volume));
        for (const char* name : {"Constraints", "Parameters", "HostPath", "RequestedCapabilities",
                                 "RequestedCapacityMinBytes", "RequestedCapacityMaxBytes"})
            stub.remove(name);
    }
    exchange.answer(std::move(list), &response);
}

void show_host_volume(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_query()->set_host_volume(raw_id_or_nil(id));
    exchange->query(std::move(request), answer_host_volume);
}

void delete_host_volume(const ExchangePtr& exchange, const std::string& id) {
    const auto force = exchange->truth("force");
    if (!force) return;
    auto request = exchange->envelope();
    request->mutable_delete_host_volume()->set_volume_id(raw_id_or_nil(id));
    request->mutable_delete_host_volume()->set_force(*force);
    exchange->consult(std::move(request), on_volume_change);
}

void list_volume_claims(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    schema::ListHostVolumeClaims& only = *request->mutable_query()->mutable_list_volume_claims();
    only.set_job_id(exchange->text("job_id"));
    only.set_task_group(exchange->text("task_group"));
    only.set_volume_name(exchange->text("volume_name"));
    exchange->query(std::move(request), answer_volume_list);
}

void delete_volume_claim(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->set_delete_volume_claim(raw_id_or_nil(id));
    exchange->ask(std::move(request), answer_without_body);
}

}  // namespace

void refuse_volume_change(const Exchange& exchange, const schema::Response& response) {
    const Error error = schema::error_in(response);
    if (error.code == Errc::invalid_argument || error.code == Errc::conflict ||
        (error.code == Errc::not_found && !exchange.is_delete()))
        return exchange.fail(500, error.message);
    exchange.fail(response);
}

void list_host_volumes(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    schema::ListHostVolumes& only = *request->mutable_query()->mutable_list_host_volumes();
    if (const std::string node = exchange->text("node_id"); !node.empty())
        only.set_node_id(raw_id_or_nil(node));
    only.set_node_pool(exchange->text("node_pool"));
    exchange->query(std::move(request), answer_volume_list);
}

Routes host_volume_routes() {
    const Content volume = in_member("Volume", object_of<schema::HostVolume>());
    return {
        {on_write, "/v1/volume/host/create/*",
         put_host_volume<&schema::Request::mutable_create_host_volume>, "host-volume-create",
         volume, small_body(volume)},
        {on_write, "/v1/volume/host/register/*",
         put_host_volume<&schema::Request::mutable_register_host_volume>, "host-volume-register",
         volume, small_body(volume)},
        // With another method, these words are an ID that no volume has.
        {on_any, "/v1/volume/host/create/*", NextPattern{}},
        {on_any, "/v1/volume/host/register/*", NextPattern{}},
        {on_get, "/v1/volume/host/{id}/*", show_host_volume, "host-volume-read",
         object_of<schema::HostVolume>("Allocations")},
        {on_delete, "/v1/volume/host/{id}/*", delete_host_volume, "host-volume-delete"},
        {on_get, "/v1/volumes/claims", list_volume_claims, "host-volume-read",
         array_of<schema::HostVolumeClaim>()},
        {on_delete, "/v1/volumes/claim/{id}", delete_volume_claim, "host-volume-write", no_content},
    };
}

}  // namespace drover::agent
