// A running agent reads its configuration again.
#include <utility>

#include "agent/config/diff.hpp"
#include "agent/daemon/agent_impl.hpp"
#include "agent/log/log.hpp"

namespace drover::agent {
namespace {

// With the same keys as is_reloaded().
void take_reloaded(Config& config, const Config& wanted) {
    config.log_level = wanted.log_level;
    config.log_json = wanted.log_json;
    config.log_outputs = wanted.log_outputs;
    config.http_api_response_headers = wanted.http_api_response_headers;
    config.written = wanted.written;
}

}  // namespace

// Certificates are read again even where the configuration has an error: theirs is a deadline.
Result<void> Agent::Impl::reload() {
    const std::lock_guard lock{reload_mutex};
    log(LogLevel::info, "agent", "reloading the configuration");
    if (certificate) certificate->reload();
    if (!load_config) return {};
    const Result<Config> wanted = load_config();
    const Result<void> applied =
        wanted ? configure_log(*wanted) : Result<void>{tl::unexpected{wanted.error()}};
    if (!applied) {
        const std::string text =
            "no setting has changed, and the agent would not start with its configuration as it "
            "is now: " +
            applied.error().message;
        log(LogLevel::error, "agent", text);
        return fail(Errc::invalid_argument, text);
    }
    if (wanted->written != config().written) {
        auto next = std::make_unique<Config>(config_);
        take_reloaded(*next, *wanted);
        current_config = reloaded_configs.emplace_back(std::move(next)).get();
    }
    for (const std::string& key : changed_keys(config_.written, wanted->written)) {
        if (!is_reloaded(key))
            log(LogLevel::warn, "agent", key + " has changed; restart the agent to apply it");
    }
    log(LogLevel::info, "agent", "the configuration is reloaded");
    return {};
}

}  // namespace drover::agent
