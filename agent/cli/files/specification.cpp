#include "agent/cli/files/specification.hpp"

#include <map>
#include <optional>

#include "agent/api/json/known_keys.hpp"
#include "agent/api/json/namespaces.hpp"
#include "agent/api/json/quotas.hpp"
#include "agent/cli/files/json_file.hpp"
#include "agent/cli/files/quota_file.hpp"
#include "agent/config/blocks/config_block.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent::cli {
namespace {

using Texts = google::protobuf::RepeatedPtrField<std::string>;

void read_texts(ConfigBlock& block, std::string_view key, Texts& target) {
    std::vector<std::string> values;
    block.read(key, values);
    for (std::string& value : values) *target.Add() = std::move(value);
}

void read_scheduler(ConfigBlock& block, schema::NodePoolSchedulerConfiguration& target) {
    block.read("scheduler_algorithm", *target.mutable_scheduler_algorithm());
    std::optional<bool> oversubscribes;
    block.read("memory_oversubscription_enabled", oversubscribes);
    if (oversubscribes) target.set_memory_oversubscription_enabled(*oversubscribes);
    block.finish();
}

void read_body(ConfigBlock& root, schema::NodePool& pool, std::vector<std::string>& /*idle*/) {
    auto pools = root.labelled("node_pool");
    if (pools.size() != 1) {
        throw ConfigError{"the file must hold one block node_pool \"NAME\" { ... }; it has " +
                          std::to_string(pools.size())};
    }
    auto& [name, block] = pools.front();
    pool.set_name(name);
    block.read("description", *pool.mutable_description());
    read_pairs(block, "meta", *pool.mutable_meta());
    if (auto scheduler = block.block("scheduler_config")) {
        read_scheduler(*scheduler, *pool.mutable_scheduler_configuration());
    }
    block.read("node_identity_ttl", *pool.mutable_node_identity_ttl());
    block.finish();
}

template <class Rules>
void read_rules(ConfigBlock& block, Rules& rules) {
    block.read("default", *rules.mutable_default_());
    read_texts(block, "allowed", *rules.mutable_allowed());
    read_texts(block, "denied", *rules.mutable_denied());
    if (block.has("allowed")) rules.set_allows_only_default(rules.allowed().empty());
    block.finish();
}

void read_body(ConfigBlock& root, schema::Namespace& wanted, std::vector<std::string>& idle) {
    root.read("name", *wanted.mutable_name());
    root.read("description", *wanted.mutable_description());
    read_pairs(root, "meta", *wanted.mutable_meta());
    // Each block is read by itself, so that a later list does not replace an earlier one.
    for (ConfigBlock& block : root.blocks("capabilities")) {
        schema::NamespaceCapabilities& may = *wanted.mutable_capabilities();
        read_texts(block, "enabled_task_drivers", *may.mutable_enabled_task_drivers());
        read_texts(block, "disabled_task_drivers", *may.mutable_disabled_task_drivers());
        read_texts(block, "enabled_network_modes", *may.mutable_enabled_network_modes());
        read_texts(block, "disabled_network_modes", *may.mutable_disabled_network_modes());
        block.finish();
    }
    root.read("quota", *wanted.mutable_quota());
    for (ConfigBlock& block : root.blocks("node_pool_config"))
        read_rules(block, *wanted.mutable_node_pool_configuration());
    for (ConfigBlock& block : root.blocks("vault"))
        read_rules(block, *wanted.mutable_vault_configuration());
    for (ConfigBlock& block : root.blocks("consul"))
        read_rules(block, *wanted.mutable_consul_configuration());
    root.accept({"required_extra_claims", "optional_extra_claims"}, idle);
}

void read_body(ConfigBlock& root, schema::QuotaSpec& quota, std::vector<std::string>& /*idle*/) {
    read_quota_blocks(root, quota);
}

template <class Message>
Result<Message> read_hcl(const SpecificationText& text, std::vector<std::string>& idle) {
    const auto file = hcl::parse(text.text, text.name, hcl::Dialect::config);
    if (!file) return fail(Errc::invalid_argument, hcl::to_text(file.error()));
    const auto values = hcl::to_value(*file);
    if (!values) return fail(Errc::invalid_argument, hcl::to_text(values.error()));
    Message message;
    try {
        const ConfigSource source{text.name, &*file};
        ConfigBlock root{source, {}, hcl::as_one_object(*values).value_or(hcl::Object{})};
        read_body(root, message, idle);
        root.finish();
    } catch (const ConfigError& error) {
        return fail(Errc::invalid_argument, error.message);
    }
    return message;
}

template <class Message>
Result<Message> read_json(const SpecificationText& text, std::vector<std::string>& idle,
                          std::initializer_list<const char*> idle_keys) {
    auto json = parse_json_file(text.name, text.text);
    if (!json) return tl::unexpected{json.error()};
    if (json->object() != nullptr) {
        json->remove("Hash");  // Nomad's servers add it to what they show
        for (const char* key : idle_keys) {
            const schema::JsonValue* value = json->find(key);
            if (value != nullptr && !value->is_null()) idle.emplace_back(key);
            json->remove(key);
        }
    }
    if constexpr (std::is_same_v<Message, schema::QuotaSpec>) adapt_nomad_quota(*json, idle);
    Message message;
    const auto done = check_json_keys(*json, *Message::descriptor(), "").and_then([&] {
        if constexpr (std::is_same_v<Message, schema::Namespace>)
            return namespace_from_json(*json, message);
        else
            return schema::from_json_value(*json, message);
    });
    if (!done) return fail(Errc::invalid_argument, text.name + ": " + done.error().message);
    return message;
}

template <class Message>
Result<Message> read(const SpecificationText& text, std::vector<std::string>& idle,
                     std::initializer_list<const char*> idle_in_json = {}) {
    if (text.text.find_first_not_of(" \t\r\n") == std::string::npos)
        return fail(Errc::invalid_argument, text.name + ": the file is empty");
    const bool is_json = text.json || is_json_file(text.text);
    auto message =
        is_json ? read_json<Message>(text, idle, idle_in_json) : read_hcl<Message>(text, idle);
    if (!message || !message->name().empty()) return message;
    return fail(Errc::invalid_argument,
                text.name + ": the name is missing; set " + (is_json ? "\"Name\"" : "name"));
}

}  // namespace

void read_pairs(ConfigBlock& block, std::string_view key,
                google::protobuf::RepeatedPtrField<schema::StringPair>& out) {
    std::map<std::string, std::string> pairs;
    block.read(key, pairs);
    for (const auto& [name, value] : pairs) {
        schema::StringPair& pair = *out.Add();
        pair.set_key(name);
        pair.set_value(value);
    }
}

Result<schema::NodePool> read_node_pool(const SpecificationText& file) {
    std::vector<std::string> none;
    return read<schema::NodePool>(file, none);
}

Result<schema::QuotaSpec> read_quota(const SpecificationText& file,
                                     std::vector<std::string>& idle) {
    return read<schema::QuotaSpec>(file, idle);
}

Result<schema::Namespace> read_namespace(const SpecificationText& file,
                                         std::vector<std::string>& idle) {
    return read<schema::Namespace>(file, idle, {"RequiredExtraClaims", "OptionalExtraClaims"});
}

}  // namespace drover::agent::cli
