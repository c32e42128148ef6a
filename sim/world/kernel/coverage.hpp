// Records which inputs, effects and requests of the two engines have occurred in a run, and what
// the checks have judged.
#pragma once

#include <bitset>
#include <set>

#include "sim/world/kernel/tally.hpp"

namespace drover::sim {

struct Coverage {
    // Each bit stands for one alternative of an engine's Input or Effect.
    using Alternatives = std::bitset<64>;
    Alternatives server_inputs, server_effects, client_inputs, client_effects;
    Alternatives integration_inputs, integration_effects;  // of engine/consul_vault
    // These hold the field numbers of the oneofs in schema::Request and schema::Query.
    std::set<int> requests, queries;
    Tally checks;

    void add(const Coverage& other) {
        server_inputs |= other.server_inputs;
        server_effects |= other.server_effects;
        client_inputs |= other.client_inputs;
        client_effects |= other.client_effects;
        integration_inputs |= other.integration_inputs;
        integration_effects |= other.integration_effects;
        requests.insert(other.requests.begin(), other.requests.end());
        queries.insert(other.queries.begin(), other.queries.end());
        checks.add(other.checks);
    }
};

}  // namespace drover::sim
