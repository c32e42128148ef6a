// The invariants of a node's work in Consul and Vault. See base/invariant.hpp.
#include "engine/consul_vault/integrations.hpp"

namespace drover::consul_vault {

BrokenInvariant Agenda::broken_invariant() const {
    if (!is_queue_of(timers_, due_))
        return "the timers for Consul and Vault differ from their index";
    return std::nullopt;
}

BrokenInvariant TaskTokens::broken_invariant(const Agenda& agenda) const {
    for (const auto& [name, holder] : holders_) {
        const bool awaits_end = agenda.is_open(holder.end_watch);
        if (has_begun_ && !holder.process && !awaits_end)
            return "nothing will revoke the tokens of task " + key_of_task(name);
        if (holder.process && awaits_end)
            return "the tokens of task " + key_of_task(name) + " may be revoked while it runs";
        if (holder.is_followed && !holder.process)
            return "tokens would be delivered to the ended task " + key_of_task(name);
    }
    return std::nullopt;
}

BrokenInvariant Integrations::broken_invariant() const {
    if (auto broken = agenda_.broken_invariant()) return broken;
    return parts_.tokens.broken_invariant(agenda_);
}

}  // namespace drover::consul_vault
