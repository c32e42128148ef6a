// The client's interface to Consul and Vault. All methods are thread-safe. If no cluster is
// configured, the class sends no request.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stop_token>
#include <string>

#include "agent/client/task_dir/hook.hpp"
#include "agent/config/blocks/task_files.hpp"
#include "agent/config/config.hpp"
#include "agent/rpc/ask_server.hpp"
#include "agent/streams/file_stream.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

struct TemplateSources;
namespace external {
class EngineHost;
}

class ConsulVault {
public:
    using Variables = std::map<std::string, std::string>;
    using OnResult = std::function<void(client::ProbeResult)>;
    // The hooks are called on the HTTP loop's strand, until stop().
    struct Hooks {
        std::function<void(const Variables& attributes)> on_attributes;
        // See ClientEngine::watch_end().
        std::function<HasEnded(const Uuid&, const std::string&, std::function<void()>)> watch_end;
        OnChange act;
    };

    [[nodiscard]] static Result<std::unique_ptr<ConsulVault>> start(const Config& config,
                                                                    const schema::Node& node,
                                                                    AskServer ask);
    ~ConsulVault();

    // Returns the node attributes that can be fingerprinted within two seconds.
    [[nodiscard]] Variables first_attributes();
    // Call this once the client engine exists. Leftovers of allocations that are not in
    // `allocations` are removed.
    void begin(Hooks hooks, std::set<std::string> allocations);
    // Deregisters all services and revokes all tokens, waiting at most two seconds.
    void leave();
    void stop();

    void announce(client::AnnounceServices services);
    void ask_status(client::CheckTargetPtr target, OnResult then);
    void report_script_result(client::CheckTargetPtr target, client::ProbeResult result);

    [[nodiscard]] bool needs_tokens(const client::StartTask& start) const;
    // log_in() returns immediately, and retries while Consul or Vault is unreachable. `then` is
    // called once, from any thread, unless stop() comes first. It must not block.
    using OnLoggedIn = std::function<void(const std::optional<SetupFailure>&)>;
    void log_in(const client::StartTask& start, std::function<void(std::string)> on_progress,
                const std::stop_token& given_up, OnLoggedIn then);
    // Writes the task's token files and returns its environment variables. Call this after
    // log_in(). For `is_root`, see resolve_safe_path().
    [[nodiscard]] Result<Variables> give_tokens(const client::StartTask& start, bool is_root);
    // Records that the task runs, and returns the same variables as give_tokens().
    Variables runs(const client::TaskKey& key, const schema::Task& task, bool is_root);
    // Call this once the engine knows that the task runs.
    void follow(const client::TaskKey& key);
    void ended(const client::TaskKey& key);
    void add_sources(const client::TaskKey& key, const schema::Task& task,
                     TemplateSources& sources) const;

private:
    ConsulVault(std::unique_ptr<external::EngineHost> host, TemplateRules templates);

    const std::unique_ptr<external::EngineHost> host_;
    const TemplateRules templates_;
};

}  // namespace drover::agent
