// Consul and Vault, as the rest of a node's agent sees them. All functions may be called from any
// thread. A node without a cluster starts no thread and makes no call.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stop_token>
#include <string>

#include "agent/config/config.hpp"
#include "agent/rpc/ask_server.hpp"
#include "agent/streams/file_stream.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

struct SetupFailure;
struct TemplateSources;
struct TemplateWish;

class External {
public:
    using Variables = std::map<std::string, std::string>;
    using OnResult = std::function<void(client::ProbeResult)>;
    // They are called from a thread of External's own, until stop().
    struct Hooks {
        std::function<void(const Variables& attributes)> on_attributes;
        std::function<HasEnded(const Uuid& allocation, const std::string& task)> watch_end;
        std::function<void(const client::TaskKey&, const TemplateWish&)> act;
    };

    [[nodiscard]] static Result<std::unique_ptr<External>> start(const Config& config,
                                                                 const schema::Node& node,
                                                                 AskServer ask);
    ~External();

    // The node's attributes, as far as they are known within a moment.
    [[nodiscard]] Variables first_attributes();
    // Once the node's engine exists. What other allocations than these have left is removed.
    void begin(Hooks hooks, std::set<std::string> allocations);
    // Removes every service and revokes every token, as far as that is done within a moment.
    void leave();
    void stop();

    void announce(client::AnnounceServices services);
    void ask_status(client::CheckTargetPtr target, OnResult then);
    void tell_script_result(client::CheckTargetPtr target, client::ProbeResult result);

    [[nodiscard]] bool needs_tokens(const client::StartTask& start) const;
    // It returns at once, and goes on while Consul or Vault is away. `then` is called once, from
    // any thread, unless External stops before; it must not block.
    using OnLoggedIn = std::function<void(const std::optional<SetupFailure>&)>;
    void log_in(const client::StartTask& start, std::function<void(std::string)> on_progress,
                const std::stop_token& given_up, OnLoggedIn then);
    // After log_in(): writes the task's token files and returns its variables. `is_root` as for
    // find_place().
    [[nodiscard]] Result<Variables> give_tokens(const client::StartTask& start, bool is_root);
    // Returns the variables that give_tokens() gave.
    Variables runs(const client::TaskKey& key, const schema::Task& task, bool is_root);
    // The engine has been told that it runs.
    void follow(const client::TaskKey& key);
    void ended(const client::TaskKey& key);
    void add_sources(const client::TaskKey& key, const schema::Task& task,
                     TemplateSources& sources) const;

private:
    struct Parts;
    explicit External(std::unique_ptr<Parts> parts);

    std::unique_ptr<Parts> parts_;
};

}  // namespace drover::agent
