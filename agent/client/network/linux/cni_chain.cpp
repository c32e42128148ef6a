#include "agent/client/network/cni_chain.hpp"

#include <algorithm>
#include <utility>

#include "engine/consul_vault/json.hpp"

namespace drover::network {
namespace {

using consul_vault::items_of;
using consul_vault::member;
using consul_vault::members_of;
using consul_vault::text_in;
using consul_vault::truth_in;
using schema::JsonValue;

const JsonValue::Array& plugins_of(const Chain& chain) {
    return items_of(member(chain.list, "plugins"));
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
    for (const auto& [name, value] : members_of(chain.runtime)) {
        if (truth_in(member(plugin, "capabilities"), name))
            runtime_config.emplace_back(name, value);
    }
    if (!runtime_config.empty()) made.set("runtimeConfig", std::move(runtime_config));
    if (with_result && !chain.result.is_null()) made.set("prevResult", chain.result);
    return made;
}

bool has_ipv6(const JsonValue& result) {
    return std::ranges::any_of(items_of(member(result, "ips")), [](const JsonValue& one) {
        return text_in(one, "address").contains(':');
    });
}

// The portmap plugin's CHECK looks for IPv6 rules even if the network has no IPv6 address. That
// error is harmless, because the plugin has already verified the IPv4 rules.
bool is_false_alarm(const Chain& chain, const JsonValue& plugin, const Error& error) {
    return text_in(plugin, "type") == "portmap" && !has_ipv6(chain.result) &&
           error.message.contains("ipv6");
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
    const JsonValue::Array& plugins = items_of(member(*list, "plugins"));
    if (plugins.empty())
        return fail(Errc::corrupt, "\"plugins\" must be a list with at least one plugin");
    for (const JsonValue& plugin : plugins) {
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
    if (is_old(chain) || truth_in(chain.list, "disableCheck")) return {};
    for (const JsonValue& plugin : plugins_of(chain)) {
        const auto fine = call_plugin(folders, text_in(plugin, "type"), "CHECK", call,
                                      configuration(chain, plugin, true));
        if (!fine && !is_false_alarm(chain, plugin, fine.error()))
            return tl::unexpected{fine.error()};
    }
    return {};
}

}  // namespace drover::network
