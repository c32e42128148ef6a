// Adapts the client engine of another release to the current release's inputs and effects.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/client/client.hpp"
#include "sim/world/releases/engine_handle.hpp"

namespace drover::sim {

class ReleasedClient {
public:
    [[nodiscard]] static Result<ReleasedClient> create(
        const drover_engine_table& table, const client::Config& config,
        const std::vector<std::pair<std::string, std::string>>& durable, Instant now,
        std::uint64_t seed);

    void step(Instant now, WallTime wall, const std::vector<client::Input>& inputs,
              std::vector<client::Effect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const { return engine_.next_deadline(); }
    [[nodiscard]] std::vector<client::AllocationSummary> allocations() const;

private:
    explicit ReleasedClient(EngineHandle engine) : engine_{std::move(engine)} {}

    EngineHandle engine_;
};

}  // namespace drover::sim
