#include "agent/client/network/cni_chain.hpp"

#include <algorithm>
#include <utility>

namespace drover::network {
namespace {

using schema::JsonValue;

std::string text_in(const JsonValue& object, std::string_view name) {
    const JsonValue* const member = object.find(name);
    const std::string* const text = member == nullptr ? nullptr : member->text();
    return text == nullptr ? std::string{} : *text;
}

bool is_set(const JsonValue& object, std::string_view name) {
    const JsonValue* const member = object.find(name);
    const bool* const truth = member == nullptr ? nullptr : member->boolean();
    return truth != nullptr && *truth;
}

const JsonValue::Array& plugins_of(const Chain& chain) {
    static const JsonValue::Array none;
    const JsonValue* const plugins = chain.list.find("plugins");
    const auto* const array = plugins == nullptr ? nullptr : plugins->array();
    return array == nullptr ? none : *array;
}

// CNI versions before 0.4.0 have no CHECK command, and pass no prevResult to DEL.
bool is_old(const Chain& chain) {
    const std::string version = text_in(chain.list, "cniVersion");
    return version.empty() || version.starts_with("0.1") || version.starts_with("0.2") ||
           version.starts_with("0.3");
}

JsonValue configuration(const Chain& chain, const JsonValue& plugin, bool with_result) {
    JsonValue made = plugin;
    made.set("name", text_in(chain.list, "name"));
    made.set("cniVersion", text_in(chain.list, "cniVersion"));
    JsonValue::Object runtime_config;
    const JsonValue* const capabilities = plugin.find("capabilities");
    if (capabilities != nullptr && chain.runtime.object() != nullptr) {
        for (const auto& [name, value] : *chain.runtime.object()) {
            if (is_set(*capabilities, name)) runtime_config.emplace_back(name, value);
        }
    }
    if (!runtime_config.empty()) made.set("runtimeConfig", std::move(runtime_config));
    if (with_result && !chain.result.is_null()) made.set("prevResult", chain.result);
    return made;
}

bool has_ipv6(const JsonValue& result) {
    const JsonValue* const addresses = result.find("ips");
    if (addresses == nullptr || addresses->array() == nullptr) return false;
    return std::ranges::any_of(*addresses->array(), [](const JsonValue& one) {
        return text_in(one, "address").find(':') != std::string::npos;
    });
}

// The portmap plugin's CHECK looks for IPv6 rules even if the network has no IPv6 address. That
// error is harmless, because the plugin has already verified the IPv4 rules.
bool is_false_alarm(const Chain& chain, const JsonValue& plugin, const Error& error) {
    return text_in(plugin, "type") == "portmap" && !has_ipv6(chain.result) &&
           error.message.find("ipv6") != std::string::npos;
}

}  // namespace

Result<JsonValue> read_plugin_list(std::string_view text) {
    auto list = schema::parse_json(text);
    if (!list) return list;
    if (list->object() == nullptr) return fail(Errc::corrupt, "it must be a JSON object");
    if (text_in(*list, "name").empty()) return fail(Errc::corrupt, "\"name\" is missing");
    if (list->find("plugins") == nullptr) {
        JsonValue::Object whole{{"cniVersion", text_in(*list, "cniVersion")},
                                {"name", text_in(*list, "name")}};
        whole.emplace_back("plugins", JsonValue::Array{std::move(*list)});
        *list = JsonValue{std::move(whole)};
    }
    const auto* const plugins = list->find("plugins")->array();
    if (plugins == nullptr || plugins->empty())
        return fail(Errc::corrupt, "\"plugins\" must be a list with at least one plugin");
    for (const JsonValue& plugin : *plugins) {
        if (plugin.object() == nullptr || text_in(plugin, "type").empty())
            return fail(Errc::corrupt, "each of \"plugins\" needs a \"type\"");
    }
    return list;
}

Result<void> add(Chain& chain, const Folders& folders, const Call& call,
                 const std::function<Result<void>()>& on_step) {
    const auto& plugins = plugins_of(chain);
    while (chain.begun < plugins.size()) {
        const JsonValue& plugin = plugins[chain.begun++];
        if (auto noted = on_step(); !noted) return noted;
        auto result = call_plugin(folders, text_in(plugin, "type"), "ADD", call,
                                  configuration(chain, plugin, true));
        if (!result) return tl::unexpected{result.error()};
        if (!result->is_null()) chain.result = std::move(*result);
    }
    return on_step();
}

Result<void> add_rules_again(const Chain& chain, const Folders& folders, const Call& call) {
    const auto& plugins = plugins_of(chain);
    for (std::size_t at = 1; at < plugins.size(); ++at) {
        const auto added = call_plugin(folders, text_in(plugins[at], "type"), "ADD", call,
                                       configuration(chain, plugins[at], true));
        if (!added) return tl::unexpected{added.error()};
    }
    return {};
}

Result<void> remove(Chain& chain, const Folders& folders, const Call& call) {
    Result<void> removed;
    const auto& plugins = plugins_of(chain);
    for (std::size_t at = std::min(chain.begun, plugins.size()); at > 0; --at) {
        const JsonValue& plugin = plugins[at - 1];
        const auto done = call_plugin(folders, text_in(plugin, "type"), "DEL", call,
                                      configuration(chain, plugin, !is_old(chain)));
        if (!done && removed) removed = tl::unexpected{done.error()};
    }
    if (!removed) return removed;
    chain.begun = 0;
    chain.result = {};
    return removed;
}

Result<void> check(const Chain& chain, const Folders& folders, const Call& call) {
    if (is_old(chain) || is_set(chain.list, "disableCheck")) return {};
    for (const JsonValue& plugin : plugins_of(chain)) {
        const auto fine = call_plugin(folders, text_in(plugin, "type"), "CHECK", call,
                                      configuration(chain, plugin, true));
        if (!fine && !is_false_alarm(chain, plugin, fine.error()))
            return tl::unexpected{fine.error()};
    }
    return {};
}

}  // namespace drover::network
