// Caches the facts of a world for conditions that are evaluated after every event. A fact is
// recomputed only when its source has changed; most events change no state.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "sim/scenario/predicate.hpp"

namespace drover::sim {

class World;

class FactCache : public Facts {
public:
    explicit FactCache(const World& world) : world_{&world} {}

    // Call this only between two events. `name` and `argument` must outlive the cache, as the
    // strings in a scenario's conditions do.
    [[nodiscard]] std::int64_t fact(std::string_view name,
                                    std::string_view argument) const override;

private:
    enum class Source : std::uint8_t { counters, servers, state, state_and_tasks };
    using Version = std::array<std::uint64_t, 3>;
    struct Entry {
        Source source{};
        std::optional<Version> version{};
        std::int64_t value{};
    };
    [[nodiscard]] static Source source_of(std::string_view name);
    [[nodiscard]] Version version_of(Source source) const;

    const World* world_;
    mutable std::map<std::pair<std::string_view, std::string_view>, Entry> entries_;
    // `applied_` is the highest applied index plus one, or 0 while no server runs.
    // `applied_read_at_` is the value of Census::server_changes when `applied_` was read.
    mutable std::uint64_t applied_{};
    mutable std::uint64_t applied_read_at_{};
};

}  // namespace drover::sim
