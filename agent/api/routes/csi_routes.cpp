// The routes of CSI volumes, snapshots and plugins.
#include <deque>
#include <sstream>

#include "agent/api/json/shapes.hpp"
#include "agent/api/json/stubs.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/api/routes/volume_routes.hpp"
#include "engine/base/text.hpp"
#include "engine/jobspec/csi_volume.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {
namespace {

using schema::CsiRequest;
using schema::JsonValue;

// The controller's node gives a request up before this time.
constexpr Duration csi_operation_wait = std::chrono::minutes{5};
constexpr std::size_t csi_batch_max = 1000;
constexpr int csi_header_secrets_max = 256;

JsonValue::Array csi_allocation_stubs(const schema::Response& response) {
    JsonValue::Array stubs;
    for (const auto& one : response.csi().allocations())
        stubs.push_back(allocation_stub(one, true));
    return stubs;
}

// Nomad puts as many nulls before the topologies that a plugin has reported, and programs such as
// Terraform's provider address them by their position.
bool has_reported_topologies(const schema::CsiVolume& volume) {
    const auto bytes = [](const schema::CsiTopology& one) { return one.SerializeAsString(); };
    return !std::ranges::equal(volume.topologies(), volume.requested_topologies().required(), {},
                               bytes, bytes);
}

JsonValue without_null_topologies(JsonValue volume) {
    const JsonValue* const given = volume.find("Topologies");
    if (given == nullptr || given->array() == nullptr) return volume;
    JsonValue::Array topologies = *given->array();
    std::erase(topologies, JsonValue{});
    volume.set("Topologies", std::move(topologies));
    return volume;
}

JsonValue csi_volume_json(const schema::CsiVolume& volume, const schema::Response& response) {
    JsonValue json = schema::to_json_value(volume);
    JsonValue::Object readers, writers;
    for (const schema::CsiClaimStatus& claim : volume.claims()) {
        if (claim.state() != "waiting")
            (claim.writes() ? writers : readers)
                .emplace_back(id_text(claim.alloc_id()), JsonValue{});
    }
    if (has_reported_topologies(volume)) {
        JsonValue::Array topologies(static_cast<std::size_t>(volume.topologies_size()));
        for (const auto& one : volume.topologies())
            topologies.push_back(schema::to_json_value(one));
        json.set("Topologies", std::move(topologies));
    }
    json.set("ReadAllocs", std::move(readers));
    json.set("WriteAllocs", std::move(writers));
    json.set("Allocations", csi_allocation_stubs(response));
    return json;
}

// Sends requests one after the other, and answers when the plugins have carried out all of them or
// one has failed. An operation goes on if the caller leaves.
class CsiBatch : public std::enable_shared_from_this<CsiBatch> {
public:
    // `member` names the list in the response. Without one the response is empty.
    CsiBatch(std::deque<CsiRequest> requests, schema::CsiVolume common, std::string member)
        : requests_{std::move(requests)}, common_{std::move(common)}, member_{std::move(member)} {}

    void send_next(Exchange& exchange) {
        auto request = exchange.envelope();
        *request->mutable_csi() = requests_.front();
        seen_index_ = 0;
        request->mutable_csi()->mutable_volume()->MergeFrom(common_);
        send(exchange, std::move(request));
    }

private:
    void send(Exchange& exchange, std::shared_ptr<schema::Request> request) {
        if (const std::string& own = requests_.front().volume().namespace_(); !own.empty())
            request->set_namespace_(own);
        exchange.consult(std::move(request),
                         std::bind_front(&CsiBatch::on_response, shared_from_this()));
    }

    void on_response(Exchange& exchange, const schema::Response& response) {
        if (response.has_failure()) return refuse_volume_change(exchange, response);
        const schema::CsiOperation& operation = response.csi().operation();
        if (!operation.has_result()) return await(exchange, operation);
        if (!operation.result().error().empty())
            return exchange.fail(500, operation.result().error());
        collect(response);
        requests_.pop_front();
        if (!requests_.empty()) return send_next(exchange);
        if (member_.empty()) return exchange.answer_empty(&response);
        exchange.answer(JsonValue::Object{{member_, std::move(results_)},
                                          {"NextToken", operation.result().next_token()},
                                          {"Warnings", warnings_},
                                          {"Index", response.index()},
                                          {"KnownLeader", true},
                                          {"LastContact", 0}},
                        &response);
    }

    void await(Exchange& exchange, const schema::CsiOperation& operation) {
        if (std::exchange(seen_index_, operation.modify_index()) == operation.modify_index())
            return exchange.fail(500,
                                 "the controller plugin has not reported yet; the request "
                                 "continues, see `drover volume status`");
        auto request = exchange.envelope();
        request->mutable_query()->set_csi_operation(operation.id());
        request->mutable_query()->set_min_index(operation.modify_index());
        request->mutable_query()->set_wait_ns(csi_operation_wait.count());
        send(exchange, std::move(request));
    }

    void warn(const std::string& warning) {
        if (!warning.empty()) warnings_ += (warnings_.empty() ? "" : "\n") + warning;
    }

    void collect(const schema::Response& response) {
        const CsiRequest& request = requests_.front();
        const schema::CsiObjects& found = response.csi();
        warn(found.operation().result().warning());
        for (schema::CsiSnapshot snapshot : found.operation().result().snapshots()) {
            snapshot.set_name(request.snapshot().name());
            snapshot.set_source_volume_id(request.volume().id());
            snapshot.set_plugin_id(
                (found.volumes().empty() ? request.volume() : found.volumes(0)).plugin_id());
            results_.push_back(schema::to_json_value(snapshot));
        }
        if (request.kind() == CsiRequest::LIST_VOLUMES) {
            for (const auto& one : found.operation().result().volumes())
                results_.push_back(schema::to_json_value(one));
        } else if (request.kind() != CsiRequest::CREATE_SNAPSHOT) {
            for (const auto& one : found.volumes()) {
                results_.push_back(csi_volume_json(one, response));
                warn(jobspec::csi_request_warning(request, one));
            }
        }
    }

    std::deque<CsiRequest> requests_;
    schema::CsiVolume common_;  // is added to each request when it is sent
    std::string member_;
    JsonValue::Array results_;
    std::string warnings_;
    std::uint64_t seen_index_{};
};

// Adds the secrets of the header to each request.
void run_csi_requests(Exchange& exchange, std::deque<CsiRequest> requests,
                      const std::string& member = "") {
    const std::string* const header =
        io::find_header(exchange.request().headers, "X-Nomad-CSI-Secrets");
    std::istringstream items{header != nullptr ? *header : ""};
    schema::CsiVolume common;
    for (std::string item; std::getline(items, item, ',');) {
        const std::size_t equals = item.find('=');
        if (equals == std::string::npos || !is_utf8(item))
            return exchange.fail(
                400, "X-Nomad-CSI-Secrets must be UTF-8 of the form key=value,key=value");
        schema::StringPair& secret = *common.add_secrets();
        secret.set_key(item.substr(0, equals));
        secret.set_value(item.substr(equals + 1));
        if (common.secrets_size() > csi_header_secrets_max)
            return exchange.fail(400, "X-Nomad-CSI-Secrets has more than 256 secrets; send fewer");
    }
    std::make_shared<CsiBatch>(std::move(requests), std::move(common), member)->send_next(exchange);
}

// An empty list becomes one empty request, so that the servers check the caller before they refuse
// it.
template <CsiRequest::Kind kind>
void run_csi_body(const ExchangePtr& exchange) {
    const bool is_snapshot = kind == CsiRequest::CREATE_SNAPSHOT;
    const std::string member = is_snapshot ? "Snapshots" : "Volumes";
    const auto body = exchange->body();
    if (!body) return;
    const JsonValue* const list = body->find(member);
    JsonValue::Array items =
        list != nullptr && list->array() != nullptr ? *list->array() : JsonValue::Array{};
    if (items.size() > csi_batch_max)
        return exchange->fail(400,
                              member + " has more than 1000 items; send them in several requests");
    if (items.empty()) items.emplace_back(JsonValue::Object{});
    std::deque<CsiRequest> requests;
    for (const JsonValue& item : items) {
        CsiRequest& request = requests.emplace_back();
        request.set_kind(kind);
        const auto read = is_snapshot ? schema::from_json_value(item, *request.mutable_snapshot())
                                      : schema::from_json_value(without_null_topologies(item),
                                                                *request.mutable_volume());
        if (!read) return exchange->fail(400, member + " cannot be read: " + read.error().message);
        if (is_snapshot) request.mutable_volume()->set_id(request.snapshot().source_volume_id());
    }
    run_csi_requests(*exchange, std::move(requests), member);
}

void ask_csi_plugin(Exchange& exchange, CsiRequest::Kind kind, const std::string& member) {
    const auto per_page = exchange.integer("per_page", 0);
    if (!per_page) return;
    if (*per_page < 0)
        return exchange.fail(
            400, "per_page is " + std::to_string(*per_page) + "; it must not be negative");
    CsiRequest request;
    request.set_kind(kind);
    request.mutable_volume()->set_plugin_id(exchange.text("plugin_id"));
    if (kind == CsiRequest::DELETE_SNAPSHOT)
        request.mutable_snapshot()->set_id(exchange.text("snapshot_id"));
    request.set_per_page(static_cast<std::int32_t>(std::min<std::int64_t>(*per_page, INT32_MAX)));
    request.set_next_token(exchange.text("next_token"));
    run_csi_requests(exchange, {request}, member);
}

void list_external_volumes(const ExchangePtr& exchange) {
    ask_csi_plugin(*exchange, CsiRequest::LIST_VOLUMES, "Volumes");
}

void list_csi_snapshots(const ExchangePtr& exchange) {
    ask_csi_plugin(*exchange, CsiRequest::LIST_SNAPSHOTS, "Snapshots");
}

void delete_csi_snapshot(const ExchangePtr& exchange) {
    ask_csi_plugin(*exchange, CsiRequest::DELETE_SNAPSHOT, "");
}

template <CsiRequest::Kind kind>
void remove_csi_volume(const ExchangePtr& exchange, const std::string& id) {
    CsiRequest request;
    request.set_kind(kind);
    request.mutable_volume()->set_id(id);
    if (kind == CsiRequest::DETACH) {
        if (exchange->text("node").empty()) return exchange->fail(400, "detach requires node ID");
        request.set_node_id(raw_id_or_nil(exchange->text("node")));
    } else if (kind == CsiRequest::DEREGISTER) {
        const auto force = exchange->truth("force");
        if (!force) return;
        request.set_force(*force);
    }
    run_csi_requests(*exchange, {request});
}

void answer_csi_list(Exchange& exchange, const schema::Response& response) {
    auto list = json_list(response.csi().volumes());
    for (const auto& one : response.csi().plugins()) list.push_back(schema::to_json_value(one));
    for (JsonValue& stub : list) {
        for (const char* name :
             {"Secrets", "Parameters", "Context", "MountOptions", "Controllers", "Nodes"})
            stub.remove(name);
    }
    exchange.answer(std::move(list), &response);
}

void answer_csi_volume(Exchange& one, const schema::Response& response) {
    one.answer(csi_volume_json(response.csi().volumes(0), response), &response);
}

void answer_csi_plugin(Exchange& one, const schema::Response& response) {
    JsonValue json = schema::to_json_value(response.csi().plugins(0));
    json.set("Allocations", csi_allocation_stubs(response));
    one.answer(json, &response);
}

}  // namespace

void list_csi_volumes(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    schema::ListCsiVolumes& only = *request->mutable_query()->mutable_list_csi_volumes();
    only.set_plugin_id(exchange->text("plugin_id"));
    if (const std::string node = exchange->text("node_id"); !node.empty())
        only.set_node_id(raw_id_or_nil(node));
    exchange->query(std::move(request), answer_csi_list);
}

void list_csi_plugins(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_csi_plugins();
    exchange->query(std::move(request), answer_csi_list);
}

Routes csi_routes() {
    const RouteBody volumes = small_body(in_member("Volumes", array_of<schema::CsiVolume>()));
    const Content snapshots = in_member("Snapshots", array_of<schema::CsiSnapshot>());
    return {
        {on_write, "/v1/volumes", run_csi_body<CsiRequest::REGISTER>, "csi-write-volume", free_form,
         volumes},
        {on_get, "/v1/volume/csi/{id}",
         read_one<&schema::Query::mutable_csi_volume, answer_csi_volume>, "csi-read-volume",
         object_of<schema::CsiVolume>("Topologies ReadAllocs WriteAllocs Allocations")},
        {on_write, "/v1/volume/csi/{id}", run_csi_body<CsiRequest::REGISTER>, "csi-write-volume",
         free_form, volumes},
        {on_delete, "/v1/volume/csi/{id}", remove_csi_volume<CsiRequest::DEREGISTER>,
         "csi-write-volume", no_content},
        {on_write, "/v1/volume/csi/{id}/create", run_csi_body<CsiRequest::CREATE>,
         "csi-write-volume", free_form, volumes},
        {on_delete, "/v1/volume/csi/{id}/delete", remove_csi_volume<CsiRequest::DELETE>,
         "csi-write-volume", no_content},
        {on_delete, "/v1/volume/csi/{id}/detach", remove_csi_volume<CsiRequest::DETACH>,
         "csi-mount-volume", no_content},
        {on_get, "/v1/volumes/external", list_external_volumes, "csi-list-volume",
         in_member("Volumes", array_of<schema::CsiExternalVolume>())},
        {on_get, "/v1/volumes/snapshot", list_csi_snapshots, "csi-list-volume", snapshots},
        {on_write, "/v1/volumes/snapshot", run_csi_body<CsiRequest::CREATE_SNAPSHOT>,
         "csi-write-volume", snapshots, small_body(snapshots)},
        {on_delete, "/v1/volumes/snapshot", delete_csi_snapshot, "csi-write-volume", no_content},
        {on_get, "/v1/plugin/csi/{id}/*",
         read_one<&schema::Query::mutable_csi_plugin, answer_csi_plugin>, "plugin:read",
         object_of<schema::CsiPlugin>("Allocations")},
    };
}

}  // namespace drover::agent
