#include "engine/client/task/interpolation.hpp"

#include <algorithm>
#include <cctype>

#include "engine/base/uuid.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/pairs.hpp"

namespace drover::client {

namespace {

constexpr std::string_view quoted_begin = "env[\"";
constexpr std::string_view quoted_end = "\"]";

// Variables have three names: NAME, env.NAME and env["NAME"].
std::string_view variable_in(std::string_view name) {
    if (name.starts_with(quoted_begin) && name.ends_with(quoted_end) &&
        name.size() >= quoted_begin.size() + quoted_end.size()) {
        return name.substr(quoted_begin.size(),
                           name.size() - quoted_begin.size() - quoted_end.size());
    }
    return name.starts_with("env.") ? name.substr(4) : name;
}

// Consul names the newest Envoy that it supports, except for its first releases of 1.8.
std::string envoy_version(const schema::Node& node) {
    std::string version = "1.11.2";
    for (const auto& pair : node.attributes()) {
        if (pair.key().starts_with("consul.") && pair.key().ends_with(".envoy_version"))
            version = pair.value();
    }
    return schema::value_of_key(node.attributes(), "consul.envoy_version").value_or(version);
}

std::optional<std::string> meta_value(const schema::Node& node, std::string_view key) {
    constexpr std::string_view placeholder = "${NOMAD_envoy_version}";
    auto value = schema::value_of_key(node.meta(), key);
    if (value && value->find(placeholder) != std::string::npos)
        value->replace(value->find(placeholder), placeholder.size(), envoy_version(node));
    return value;
}

}  // namespace

std::string variable_name(std::string_view name) {
    std::string cleaned{name};
    for (char& letter : cleaned) {
        if (std::isalnum(static_cast<unsigned char>(letter)) == 0 && letter != '.') letter = '_';
    }
    return cleaned;
}

Interpolation::Interpolation(const schema::Node& node, std::string_view region, int tasks)
    : node_{&node},
      region_{region},
      bytes_max_{std::min(inserted_bytes_max,
                          allocation_bytes_max / static_cast<std::size_t>(std::max(tasks, 1)))} {}

void Interpolation::add_environment(const Variables& environment) {
    auto next = environment_.begin();
    for (const auto& [name, value] : environment)
        next = std::next(environment_.insert_or_assign(next, name, value));
}

std::optional<std::string> Interpolation::find(std::string_view name) const {
    const std::string_view plain = variable_in(name);
    const std::string own = plain.starts_with("NOMAD_") ? variable_name(plain) : std::string{plain};
    for (const std::string& candidate : {std::string{name}, std::string{plain}, own}) {
        const auto variable = environment_.find(candidate);
        if (variable != environment_.end()) return variable->second;
    }
    if (name.starts_with("attr.")) return schema::value_of_key(node_->attributes(), name.substr(5));
    if (name.starts_with("meta.")) return meta_value(*node_, name.substr(5));
    if (name == "NOMAD_envoy_version") return envoy_version(*node_);
    if (name == "node.unique.id") {
        const auto id = Uuid::from_raw(node_->id());
        return id ? std::optional{id->text()} : std::nullopt;
    }
    if (name == "node.unique.name") return node_->name();
    if (name == "node.datacenter") return node_->datacenter();
    if (name == "node.region") return region_;
    if (name == "node.class") return node_->node_class();
    if (name == "node.pool") return node_->node_pool();
    return std::nullopt;
}

std::string Interpolation::text(std::string_view source) const {
    std::string result;
    while (!source.empty()) {
        const auto open = source.find("${");
        if (open == std::string_view::npos) break;
        if (open > 0 && source[open - 1] == '$') {
            result += source.substr(0, open - 1);
            result += "${";
            source.remove_prefix(open + 2);
            continue;
        }
        const auto close = source.find('}', open + 2);
        if (close == std::string_view::npos) break;
        result += source.substr(0, open);
        std::string_view name = source.substr(open + 2, close - open - 2);
        while (!name.empty() && name.front() == ' ') name.remove_prefix(1);
        while (!name.empty() && name.back() == ' ') name.remove_suffix(1);
        if (const auto known = is_exhausted() ? std::nullopt : find(name)) {
            inserted_bytes_ += known->size();
            result += *known;
        } else {
            result += source.substr(open, close + 1 - open);
        }
        source.remove_prefix(close + 1);
    }
    result += source;
    return result;
}

void Interpolation::apply(schema::Value& value) const {
    switch (value.kind_case()) {
        case schema::Value::kText:
            value.set_text(text(value.text()));
            return;
        case schema::Value::kList:
            for (auto& item : *value.mutable_list()->mutable_items()) apply(item);
            return;
        case schema::Value::kObject:
            for (auto& field : *value.mutable_object()->mutable_fields()) {
                apply(*field.mutable_value());
            }
            return;
        case schema::Value::kNull:
        case schema::Value::kBoolean:
        case schema::Value::kInteger:
        case schema::Value::kReal:
        case schema::Value::KIND_NOT_SET:
            return;
    }
}

void Interpolation::apply(schema::Task& task) const {
    task.set_user(text(task.user()));
    for (auto& pair : *task.mutable_config()) apply(*pair.mutable_value());
    for (auto& one : *task.mutable_templates()) {
        one.set_source_path(text(one.source_path()));
        one.set_dest_path(text(one.dest_path()));
    }
    for (auto& one : *task.mutable_artifacts()) {
        one.set_getter_source(text(one.getter_source()));
        one.set_relative_dest(text(one.relative_dest()));
        for (auto& pair : *one.mutable_getter_options()) pair.set_value(text(pair.value()));
        for (auto& pair : *one.mutable_getter_headers()) pair.set_value(text(pair.value()));
    }
    for (auto& one : *task.mutable_volume_mounts()) one.set_destination(text(one.destination()));
    // The host interpolates these later, with more variables. They draw on the budget here.
    for (schema::Secret one : task.secrets()) apply(one);
}

void Interpolation::apply(schema::Secret& secret) const {
    secret.set_path(text(secret.path()));
    for (auto& pair : *secret.mutable_env()) pair.set_value(text(pair.value()));
    for (auto& pair : *secret.mutable_config()) apply(*pair.mutable_value());
}

}  // namespace drover::client
