#include "engine/client/node/node_meta.hpp"

#include <cctype>
#include <utility>

#include "engine/schema/node.pb.h"
#include "engine/schema/pairs.hpp"

namespace drover::client {
namespace {

using schema::JsonValue;

// Every Nomad node has these keys. Job files interpolate them, and Nomad's API clients expect them.
std::map<std::string, std::string> usual_meta() {
    const std::string envoy = "docker.io/envoyproxy/envoy:v${NOMAD_envoy_version}";
    return {{"connect.gateway_image", envoy},
            {"connect.log_level", "info"},
            {"connect.proxy_concurrency", "1"},
            {"connect.sidecar_image", envoy},
            {"connect.transparent_proxy.default_outbound_port", "15001"},
            {"connect.transparent_proxy.default_uid", "101"}};
}

bool is_dotted_identifier(const std::string& key) {
    bool begins = true;
    for (const char c : key) {
        const auto byte = static_cast<unsigned char>(c);
        const bool is_letter = std::isalpha(byte) != 0 || c == '_' || byte >= 0x80;
        if (!is_letter && (begins || (std::isdigit(byte) == 0 && c != '-' && c != '.')))
            return false;
        begins = c == '.';
    }
    return !begins;
}

template <class Pairs>
JsonValue meta_json(const Pairs& pairs) {
    JsonValue::Object members;
    for (const auto& [key, received] : pairs) {
        const std::optional<std::string> value = received;
        members.emplace_back(key, value ? JsonValue{*value} : JsonValue{});
    }
    return members;
}

}  // namespace

NodeMeta::NodeMeta(std::map<std::string, std::string> configured) : static_{std::move(configured)} {
    static_.merge(usual_meta());
}

std::string NodeMeta::dynamic_text() const { return schema::print_json(meta_json(dynamic_)); }

Result<NodeMeta> NodeMeta::changed(const std::string& changes) const {
    const auto json = schema::parse_json(changes);
    if (!json || json->object() == nullptr || json->object()->empty())
        return fail(Errc::invalid_argument, "missing required Meta object");
    NodeMeta next = *this;
    auto& dynamic = next.dynamic_;
    for (const auto& [key, value] : *json->object()) {
        if (key.empty()) return fail(Errc::invalid_argument, "metadata keys must not be empty");
        if (!is_dotted_identifier(key)) {
            return fail(Errc::invalid_argument,
                        schema::print_json(key) +
                            " is invalid; metadata keys must be valid dotted hcl identifiers");
        }
        if (value.text() != nullptr) {
            dynamic[key] = *value.text();
        } else if (!value.is_null()) {
            return fail(Errc::invalid_argument,
                        "Meta." + key + ": expected a string or null, not " + value.kind());
        } else if (static_.contains(key)) {
            dynamic[key].reset();
        } else {
            dynamic.erase(key);
        }
    }
    if (next.dynamic_text().size() > dynamic_bytes_max) {
        return fail(Errc::invalid_argument,
                    "Meta: the dynamic metadata of a node may take 256 KiB; unset some keys first");
    }
    return next;
}

std::map<std::string, std::string> NodeMeta::merged() const {
    std::map<std::string, std::string> all = static_;
    for (const auto& [key, value] : dynamic_) {
        if (value) all[key] = *value;
        if (!value) all.erase(key);
    }
    return all;
}

void NodeMeta::fill(schema::Node& node) const {
    node.clear_meta();
    schema::add_pairs(*node.mutable_meta(), merged());
}

JsonValue NodeMeta::json() const {
    return JsonValue::Object{{"Dynamic", meta_json(dynamic_)},
                             {"Meta", meta_json(merged())},
                             {"Static", meta_json(static_)}};
}

}  // namespace drover::client
