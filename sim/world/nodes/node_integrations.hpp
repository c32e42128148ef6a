// Hosts the engine of engine/consul_vault on one simulated node. It runs only in scenarios whose
// jobs use Vault or Consul. node_leases.cpp has the checks.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/consul_vault/integrations.hpp"
#include "sim/world/external/external_grant.hpp"

namespace drover::sim {

class World;

class NodeIntegrations {
public:
    using OnSecret = std::function<void(World&, const Result<consul_vault::Secret>&)>;

    explicit NodeIntegrations(std::uint32_t node) : node_{node} {}

    // Call this once the client engine exists.
    void start(World& world);
    // The agent's process has ended. The records and the token files stay.
    void stop(Instant now);
    [[nodiscard]] bool is_running() const { return agent_.engine.has_value(); }

    // Returns false if the task needs no token. Otherwise NodeSetup::end_waiting_step() follows.
    bool log_in(World& world, const client::StartTask& start);
    void check_proxy_start(World& world, const client::StartTask& start);
    void cancel_login(World& world, const client::TaskKey& key);
    void follow(World& world, const client::TaskKey& key, const schema::Task& task);
    void forget(World& world, const client::TaskKey& key);
    void fetch_secret(World& world, const client::TaskKey& key, bool is_first, OnSecret then);
    void read_check(World& world, const client::RunProbe& probe);
    void step(World& world, const consul_vault::Input& input);
    // Call this after each step of the client engine.
    void look_for_ends(World& world);

    // Names a secret that has expired, or a grant of a task that no longer runs; empty if there is
    // neither.
    [[nodiscard]] std::string overdue_work(const World& world) const;

private:
    using RecordKey = std::pair<consul_vault::RecordKind, std::string>;
    struct HeldGrant {
        std::string name;  // for messages
        Product product{};
        const Grant* grant{};
    };

    void finish_step(World& world, const consul_vault::Effects& effects);
    void carry_out(World& world, const consul_vault::Effect& effect);
    void step_later(World& world, consul_vault::Input input) const;
    void send(World& world, const consul_vault::Send& effect) const;
    void sign(World& world, const consul_vault::SignIdentity& effect);
    void save(World& world, const consul_vault::SaveRecord& effect);
    void write_token(World& world, const consul_vault::WriteToken& effect);
    void end_login(World& world, const consul_vault::LoginEnded& effect);

    // ---- node_proxies.cpp
    void bootstrap(World& world, const consul_vault::BootstrapProxy& effect) const;
    void audit_proxies(World& world);
    [[nodiscard]] std::string unregistered_proxy(const World& world) const;

    // ---- node_leases.cpp
    void audit(World& world);
    void note_delays(const World& world);
    [[nodiscard]] bool has_clock_jumped(const World& world);
    void check_token_change(World& world, const client::TaskFilesChanged& change);
    void audit_grants(World& world);
    void audit_secrets(World& world);
    [[nodiscard]] std::vector<HeldGrant> held_grants(const World& world) const;
    [[nodiscard]] std::vector<std::string> secrets_of(const World& world,
                                                      const client::TaskKey& key) const;

    std::uint32_t node_;
    std::map<RecordKey, consul_vault::Json> records_;
    std::map<consul_vault::TaskName, std::string> token_files_;
    struct BootstrapFile {
        std::string proxy_id, token;
        bool is_fresh{};  // no start has read it
    };
    std::map<consul_vault::TaskName, BootstrapFile> bootstrap_files_;
    // An agent died while the disk was too full for a record, so older grants may be unknown.
    std::optional<Instant> lost_records_at_;
    struct Agent {
        std::optional<consul_vault::Integrations> engine;
        Instant started_at;
        std::optional<Instant> wake_at;
        consul_vault::RequestId last_request{};
        std::map<consul_vault::RequestId, client::TaskKey> logins;
        std::map<consul_vault::RequestId, OnSecret> secret_fetches;
        std::map<consul_vault::RequestId, client::ProbeKey> check_reads;
        std::map<consul_vault::EffectId, consul_vault::TaskName> end_watches;
        std::map<consul_vault::EffectId, Instant> signings;
        std::set<RecordKey> unsaved;
        std::map<client::TaskKey, Instant> followed;
        std::map<consul_vault::TaskName, Instant> ended;  // as first seen by audit()
        // The latest time at which something on the node's side may have delayed a renewal.
        Instant disturbed_at;
        Duration clock_error{}, clock_stepped_back{};  // as last seen
        std::set<client::TaskKey> unapplied_changes;   // their tokens have been replaced
    } agent_;
};

}  // namespace drover::sim
