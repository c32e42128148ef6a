// Converts events to Nomad's JSON. See events.hpp.
#include "agent/api/json/events.hpp"

#include <utility>

#include "agent/api/json/acl.hpp"
#include "agent/api/json/login.hpp"
#include "agent/api/json/shapes.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {
namespace {

using schema::Event;
using schema::JsonValue;

JsonValue::Object payload_of(const Event& event) {
    switch (event.payload_case()) {
        case Event::kJob:
            if (!event.is_removal()) return {{"Job", stored_job_json(event.job())}};
            return {{"Job", stored_job_json(event.job())}, {"Deleted", true}};
        case Event::kEvaluation:
            return {{"Evaluation", schema::to_json_value(event.evaluation())}};
        case Event::kAllocation:
            return {{"Allocation", whole_allocation(event.allocation(), nullptr)}};
        case Event::kDeployment:
            return {{"Deployment", schema::to_json_value(event.deployment())}};
        case Event::kNode:
            return {{"Node", whole_node(event.node())}};
        case Event::kNodePool:
            return {{"NodePool", schema::to_json_value(event.node_pool())}};
        case Event::kService:
            return {{"Service", schema::to_json_value(event.service())}};
        case Event::kToken:
            return {{"ACLToken", token_json(event.token())}};
        case Event::kPolicy:
            return {{"ACLPolicy", policy_json(event.policy())}};
        case Event::kRole:
            return {{"ACLRole", role_json(event.role())}};
        case Event::kAuthMethod:
            return {{"AuthMethod", auth_method_json(event.auth_method())}};
        case Event::kBindingRule:
            return {{"ACLBindingRule", binding_rule_json(event.binding_rule())}};
        case Event::kCsiVolume:
            return {{"Volume", schema::to_json_value(event.csi_volume())}};
        case Event::kCsiNode:
            return {{"NodePlugins", schema::to_json_value(event.csi_node())}};
        case Event::kHostVolume:
            return {{"Volume", schema::to_json_value(event.host_volume())}};
        case Event::kVariable:
            return {{"Metadata", schema::to_json_value(event.variable())},
                    {"Deleted", event.is_removal()}};
        case Event::PAYLOAD_NOT_SET:
            break;
    }
    return {};
}

JsonValue event_json(const Event& event) {
    const JsonValue::Array filter_keys(event.filter_keys().begin(), event.filter_keys().end());
    JsonValue json = JsonValue::Object{{"Topic", event.topic()},
                                       {"Type", event.type()},
                                       {"Key", event.key()},
                                       {"Namespace", event.namespace_()},
                                       {"FilterKeys", null_if_empty(filter_keys)},
                                       {"Index", event.index()}};
    json.set("Payload", payload_of(event));
    return json;
}

}  // namespace

std::string event_lines(const schema::EventList& list) {
    constexpr std::string_view closing = "]}\n";
    std::string lines;
    std::uint64_t index = 0;
    for (const Event& event : list.events()) {
        if (event.index() == index) {
            lines += ',';
        } else {
            if (!lines.empty()) lines += closing;
            index = event.index();
            lines += R"({"Index":)" + std::to_string(index) + R"(,"Events":[)";
        }
        lines += schema::print_json(event_json(event));
    }
    if (!lines.empty()) lines += closing;
    return lines;
}

}  // namespace drover::agent
