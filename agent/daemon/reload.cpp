// Reloads the configuration of a running agent.
#include <utility>

#include "agent/config/diff.hpp"
#include "agent/daemon/agent_impl.hpp"
#include "agent/log/log.hpp"

namespace drover::agent {
namespace {

// Copies the reloadable settings. They must match the keys of is_reloaded().
void take_reloaded(Config& config, const Config& loaded) {
    config.log_level = loaded.log_level;
    config.log_json = loaded.log_json;
    config.log_outputs = loaded.log_outputs;
    config.http_api_response_headers = loaded.http_api_response_headers;
    config.written = loaded.written;
}

}  // namespace

// Certificates are reloaded even if the configuration has an error, because the old ones may be
// about to expire.
Result<void> Agent::Impl::reload() {
    const std::lock_guard lock{reload_mutex};
    log(LogLevel::info, "agent", "reloading the configuration");
    if (certificate) certificate->reload();
    if (client) client->node().reload_plugin_programs();
    if (!load_config) return {};
    const Result<Config> loaded = load_config();
    const Result<void> applied =
        loaded ? configure_log(*loaded) : Result<void>{tl::unexpected{loaded.error()}};
    if (!applied) {
        const std::string text =
            "no setting has changed, and the agent would not start with its current "
            "configuration: " +
            applied.error().message;
        log(LogLevel::error, "agent", text);
        return fail(Errc::invalid_argument, text);
    }
    if (loaded->written != config().written) {
        auto next = std::make_unique<Config>(config_);
        take_reloaded(*next, *loaded);
        current_config = reloaded_configs.emplace_back(std::move(next)).get();
    }
    for (const std::string& key : changed_keys(config_.written, loaded->written)) {
        if (!is_reloaded(key))
            log(LogLevel::warn, "agent", key + " has changed; restart the agent to apply it");
    }
    log(LogLevel::info, "agent", "the configuration is reloaded");
    return {};
}

}  // namespace drover::agent
