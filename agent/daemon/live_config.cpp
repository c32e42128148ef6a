#include "agent/daemon/live_config.hpp"

#include "agent/config/diff.hpp"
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

Result<void> LiveConfig::reload(const std::function<void()>& reload_files) {
    const std::lock_guard lock{mutex_};
    log(LogLevel::info, "agent", "reloading the configuration");
    reload_files();
    if (!load_) return {};
    const Result<Config> loaded = load_();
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
    if (loaded->written != current().written) {
        auto next = std::make_unique<Config>(at_startup_);
        take_reloaded(*next, *loaded);
        current_ = reloaded_.emplace_back(std::move(next)).get();
    }
    for (const std::string& key : changed_keys(at_startup_.written, loaded->written)) {
        if (!is_reloaded(key))
            log(LogLevel::warn, "agent", key + " has changed; restart the agent to apply it");
    }
    log(LogLevel::info, "agent", "the configuration is reloaded");
    return {};
}

}  // namespace drover::agent
