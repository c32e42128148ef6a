#include "agent/client/secret_plugins.hpp"

#include <atomic>
#include <filesystem>

#include "agent/client/code_loaders.hpp"
#include "agent/client/volumes/program_plugin.hpp"
#include "agent/log/log.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json/json_members.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;
using PluginVariables = std::map<std::string, std::string>;

constexpr Duration secret_fingerprint_timeout = std::chrono::seconds{5};
constexpr std::size_t secret_version_bytes_max = 64;

bool is_built_in_provider(const std::string& name) { return name == "nomad" || name == "vault"; }

std::string provider_attribute(const std::string& name) {
    return "plugins.secrets." + name + ".version";
}

Result<void> check_variable(const SecretPlugins& plugins, const schema::StringPair& pair) {
    const auto refuse = [&](const std::string& reason) {
        return fail(Errc::invalid_argument, "env " + drover::quoted(pair.key()) + reason);
    };
    if ((pair.key() + pair.value()).contains('\0')) return refuse(" has a NUL byte: remove it");
    if (pair.key().contains('=') || (!plugins.allowed_env && loads_code(pair.key())))
        return refuse(" could change the plugin's code: remove it");
    if (plugins.allowed_env && std::ranges::count(*plugins.allowed_env, pair.key()) == 0)
        return refuse(" is not in this node's client.secret_plugin_env_allowlist: remove it");
    return {};
}

Result<std::string> secret_plugin_version(const std::filesystem::path& file) {
    if (is_built_in_provider(file.filename().string()))
        return fail(Errc::conflict, "a built-in provider has this name; rename the file");
    auto output =
        volumes::output_of({file.string(), "fingerprint"}, {{"CPI_OPERATION", "fingerprint"}},
                           secret_fingerprint_timeout);
    if (!output) return output;
    const JsonValue json = schema::parse_json(*output).value_or(JsonValue{});
    const std::string version = schema::text_member(json, "version");
    if (schema::text_member(json, "type") != "secrets" || version.empty() ||
        version.size() > secret_version_bytes_max)
        return fail(Errc::corrupt, R"(it must print {"type": "secrets", "version": "1.0.0"})");
    return version;
}

// An error never quotes the plugin's output, which may hold the secret.
Result<JsonValue> fetch_from_plugin(const SecretPlugins& plugins, const schema::Secret& block,
                                    PluginVariables variables) {
    if (block.provider().contains('/'))
        return fail(Errc::invalid_argument, "the name of a provider has no slash");
    if (!block.config().empty())
        return fail(Errc::invalid_argument, "a plugin takes no config block: use env");
    if (block.path().contains('\0'))
        return fail(Errc::invalid_argument, "the path has a NUL byte: remove it");
    variables["CPI_OPERATION"] = "fetch";
    for (const schema::StringPair& pair : block.env()) {
        if (auto allowed = check_variable(plugins, pair); !allowed)
            return tl::unexpected{allowed.error()};
        variables.try_emplace(pair.key(), pair.value());
    }
    const auto output = volumes::output_of(
        {plugins.directory + "/" + block.provider(), "fetch", block.path()}, variables);
    if (!output) return tl::unexpected{output.error()};
    const JsonValue json = schema::parse_json(*output).value_or(JsonValue{});
    if (const std::string error = schema::text_member(json, "error"); !error.empty())
        return fail(Errc::internal, "the plugin reports: " + error);
    const JsonValue* const result = json.find("result");
    if (result == nullptr || result->object() == nullptr)
        return fail(Errc::corrupt, R"(the plugin must print {"result": {"KEY": "VALUE"}})");
    return *result;
}

// Each result has its own key, so that no other start shares it.
lookups::Lookup constant_lookup(const schema::Secret& block, const JsonValue& value) {
    static std::atomic<std::uint64_t> count;
    return {"secret plugin " + std::to_string(++count),
            block.provider() + "(" + block.path() + ")",
            {},
            [value](std::uint64_t after, const std::stop_token&, const lookups::OnFetched& done) {
                lookups::Fetched fetched{.index = 1};
                fetched.value = value;
                if (after == 0) done(std::move(fetched));
            }};
}

}  // namespace

SecretPlugins secret_plugins_of(const Config& config) {
    const std::string& given = config.client.common_plugin_dir;
    return {(given.empty() ? config.data_dir + "/common_plugins" : given) + "/secrets",
            config.client.secret_plugin_env_allowlist};
}

std::map<std::string, std::string> fingerprint_secret_providers(const Config& config) {
    std::map<std::string, std::string> attributes{{provider_attribute("nomad"), "1.0.0"},
                                                  {provider_attribute("vault"), "1.0.0"}};
    std::error_code error;
    for (std::filesystem::directory_iterator file{secret_plugins_of(config).directory, error};
         !error && file != std::filesystem::directory_iterator{}; file.increment(error)) {
        const std::string name = file->path().filename().string();
        if (const auto version = secret_plugin_version(file->path())) {
            attributes[provider_attribute(name)] = *version;
        } else {
            log(LogLevel::warn, "client.secrets",
                "the plugin " + drover::quoted(name) +
                    " is not offered: " + version.error().message);
        }
    }
    return attributes;
}

Result<void> fetch_plugin_secrets(const SecretPlugins& plugins,
                                  const std::vector<schema::Secret>& blocks,
                                  const PluginVariables& variables, TemplateSources& sources) {
    const auto results = std::make_shared<std::map<std::string, lookups::Lookup>>();
    for (const schema::Secret& block : blocks) {
        if (is_built_in_provider(block.provider())) continue;
        const auto value = fetch_from_plugin(plugins, block, variables);
        if (!value)
            return fail(value.error().code,
                        "secret " + drover::quoted(block.name()) + ": " + value.error().message);
        results->emplace(block.name(), constant_lookup(block, *value));
        sources.secret_providers[block.provider()] = [results](const schema::Secret& one) {
            return results->at(one.name());
        };
    }
    return {};
}

}  // namespace drover::agent
