#include "engine/consul_vault/consul_registration.hpp"

#include <algorithm>
#include <charconv>

#include "engine/base/duration.hpp"
#include "engine/base/text.hpp"
#include "engine/client/service_instance.hpp"

namespace drover::consul_vault {
namespace {

using Outcome = client::ProbeResult::Outcome;

// The TTL of a script check is its interval plus this margin, so that the check survives an agent
// restart.
constexpr Duration script_ttl_margin = std::chrono::seconds{31};
constexpr std::size_t check_output_max = 3072;

Json json_list(const google::protobuf::RepeatedPtrField<std::string>& texts) {
    return Json::Array(texts.begin(), texts.end());
}

void set_unless_empty(Json& object, const char* name, const std::string& text) {
    if (!text.empty()) object.set(name, text);
}

void add_http_check(const schema::ServiceCheck& check, const std::string& endpoint, Json& json) {
    const std::string& path = check.path();
    json.set("HTTP", (check.protocol().empty() ? "http" : check.protocol()) + "://" + endpoint +
                         (path.starts_with('/') ? "" : "/") + path);
    set_unless_empty(json, "Method", check.method());
    set_unless_empty(json, "Body", check.body());
    Json headers = Json::Object{};
    for (const auto& header : check.header()) headers.set(header.key(), json_list(header.value()));
    if (!check.header().empty()) json.set("Header", std::move(headers));
}

Json check_registration(const client::CheckTarget& target) {
    const schema::ServiceCheck& check = target.check;
    Json json = Json::Object{{"CheckID", consul_check_id(target)},
                             {"Name", check.name()},
                             {"Timeout", duration_text(Duration{check.timeout()})}};
    set_unless_empty(json, "Status", check.initial_status());
    set_unless_empty(json, "Notes", check.notes());
    for (const auto& [name, count] :
         {std::pair{"SuccessBeforePassing", check.success_before_passing()},
          std::pair{"FailuresBeforeCritical", check.failures_before_critical()},
          std::pair{"FailuresBeforeWarning", check.failures_before_warning()}}) {
        if (count > 0) json.set(name, count);
    }
    if (check.type() == "script") {
        const Duration interval =
            std::min<Duration>(Duration{check.interval()}, Duration::max() - script_ttl_margin);
        json.set("TTL", duration_text(interval + script_ttl_margin));
        return json;
    }
    json.set("Interval", duration_text(Duration{check.interval()}));
    const bool is_ipv6 = target.address.contains(':');
    const std::string endpoint =
        (is_ipv6 ? "[" + target.address + "]" : target.address) + ":" + std::to_string(target.port);
    if (check.type() == "tcp") {
        json.set("TCP", endpoint);
        return json;
    }
    if (check.type() == "grpc") {
        json.set("GRPC", endpoint + "/" + check.grpc_service());
        if (check.grpc_use_tls()) json.set("GRPCUseTLS", true);
    } else {
        add_http_check(check, endpoint, json);
    }
    set_unless_empty(json, "TLSServerName", check.tls_server_name());
    if (check.tls_skip_verify()) json.set("TLSSkipVerify", true);
    return json;
}

// Parses "host", "host:port" or "[host]:port".
Json tagged_address(std::string text, int port) {
    const std::size_t colon = text.rfind(':');
    if (colon != std::string::npos && (text.find(':') == colon || text[colon - 1] == ']')) {
        (void)std::from_chars(text.data() + colon + 1, text.data() + text.size(), port);
        text.erase(colon);
    }
    std::erase_if(text, [](char c) { return c == '[' || c == ']'; });
    return Json::Object{{"Address", text}, {"Port", port}};
}

// Returns true if `listed` contains `expected`. Objects in `listed` may have extra members, in any
// order.
bool includes_json(const Json& listed, const Json& expected) {
    if (expected.object() == nullptr) return listed == expected;
    return std::ranges::all_of(*expected.object(), [&](const Json::Member& one) {
        return includes_json(member(listed, one.first), one.second);
    });
}

}  // namespace

std::string consul_check_id(const client::CheckTarget& target) {
    return target.is_of_sidecar ? sidecar_check_id(target.instance_id)
                                : "_nomad-check-" + target.id;
}

Json registration_of(const client::ServiceInstance& instance) {
    const schema::Service& service = instance.service;
    Json json = Json::Object{{"ID", instance.id}, {"Name", service.name()}};
    set_unless_empty(json, "Kind", service.kind());
    set_unless_empty(json, "Address", instance.address);
    if (instance.port != 0) json.set("Port", instance.port);
    if (!service.tags().empty()) json.set("Tags", json_list(service.tags()));
    if (service.enable_tag_override()) json.set("EnableTagOverride", true);
    Json meta = Json::Object{};
    for (const auto& pair : service.meta()) meta.set(pair.key(), pair.value());
    meta.set("external-source", "nomad");
    json.set("Meta", std::move(meta));
    Json tagged = Json::Object{};
    for (const auto& pair : service.tagged_addresses())
        tagged.set(pair.key(), tagged_address(pair.value(), instance.port));
    if (!service.tagged_addresses().empty()) json.set("TaggedAddresses", std::move(tagged));
    if (service.has_weights()) {
        json.set("Weights", Json::Object{{"Passing", std::max(service.weights().passing(), 1)},
                                         {"Warning", std::max(service.weights().warning(), 1)}});
    }
    Json::Array checks;
    for (const auto& target : instance.checks) {
        if (!target->is_of_sidecar) checks.push_back(check_registration(*target));
    }
    json.set("Checks", std::move(checks));
    add_mesh_registration(instance, json);
    return json;
}

bool is_registered_as(const Json& listed, const Json& registration) {
    const bool may_differ_in_tags = truth_in(registration, "EnableTagOverride");
    const auto has_same = [&](const char* name) {
        const Json& expected = member(registration, name);
        return expected.is_null() || includes_json(member(listed, name), expected);
    };
    const Json& weights = member(listed, "Weights");
    const bool has_usual_weights =
        number_in(weights, "Passing") <= 1 && number_in(weights, "Warning") <= 1;
    return text_in(listed, "Service") == text_in(registration, "Name") &&
           text_in(listed, "Address") == text_in(registration, "Address") &&
           number_in(listed, "Port") == number_in(registration, "Port") &&
           truth_in(listed, "EnableTagOverride") == may_differ_in_tags &&
           (may_differ_in_tags ||
            items_of(member(listed, "Tags")) == items_of(member(registration, "Tags"))) &&
           members_of(member(listed, "Meta")).size() ==
               members_of(member(registration, "Meta")).size() &&
           has_same("Meta") && has_same("TaggedAddresses") && has_same("Weights") &&
           (registration.find("Weights") != nullptr || has_usual_weights);
}

client::ProbeResult result_of_check(const Json& listed) {
    if (listed.is_null()) return {Outcome::refused, 0, "the check is not registered in Consul yet"};
    const std::string status = text_in(listed, "Status");
    const std::string output = clean_text(text_in(listed, "Output"), check_output_max);
    if (status == "passing") return {Outcome::passing, 0, output};
    if (status == "warning") return {Outcome::warning, 0, output};
    if (output.empty()) return {Outcome::refused, 0, "Consul has not run the check yet"};
    return {Outcome::critical, 0, output};
}

Json check_update(const client::ProbeResult& result) {
    const char* status = result.outcome == Outcome::warning ? "warning" : "critical";
    if (result.outcome == Outcome::passing) status = "passing";
    return Json::Object{{"Status", status}, {"Output", result.output}};
}

}  // namespace drover::consul_vault
