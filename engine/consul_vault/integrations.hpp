// The engine for all that a node does in Consul and Vault. It is a copyable value without a clock
// or I/O. See boundary.hpp for its inputs and effects.
#pragma once

#include <optional>

#include "engine/base/invariant.hpp"
#include "engine/consul_vault/parts.hpp"

namespace drover::consul_vault {

class Integrations {
public:
    explicit Integrations(Settings settings) : settings_{std::move(settings)} {}

    // Call this once, before step().
    void start(Instant now, WallTime wall, SavedRecords records, Effects& effects);
    // Effects are appended in the order in which the host must begin them.
    void step(Instant now, WallTime wall, const Input& input, Effects& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const { return agenda_.next_deadline(); }

    [[nodiscard]] const Settings& settings() const { return settings_; }
    [[nodiscard]] const Fingerprinter& fingerprint() const { return parts_.fingerprinter; }
    [[nodiscard]] std::optional<Token> token_of(const TaskName& task, Product product) const {
        return parts_.tokens.token_of(task, product);
    }
    [[nodiscard]] std::optional<Token> mesh_token_of(const TaskName& task) const {
        return parts_.tokens.mesh_token_of(task);
    }
    // Returns true if no service is registered and no revocation is open.
    [[nodiscard]] bool has_left() const;

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    // Returns null if the cluster is not configured on this node.
    [[nodiscard]] ConsulServices* services_in(const std::string& cluster, std::string space);
    [[nodiscard]] ConsulServices* services_of(const client::CheckTarget& target);
    void announce(Turn& turn, const client::AnnounceServices& all);
    void read_check(Turn& turn, const ReadCheck& input);
    void withdraw_all_but(Turn& turn, const std::set<std::string>& allocations);

    Settings settings_;
    Agenda agenda_;
    Parts parts_;
};

}  // namespace drover::consul_vault
