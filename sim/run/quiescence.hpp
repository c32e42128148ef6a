// A cluster at rest does no work. When nothing happens, nothing is written and so nothing is
// evaluated, placed or moved; all that passes are heartbeats.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/time.hpp"
#include "engine/raft/types.hpp"

namespace drover::sim {

class World;

class Rest {
public:
    // It begins now.
    explicit Rest(const World& world);

    // What was written since then without need; empty: nothing.
    [[nodiscard]] std::string work_done(const World& world) const;

private:
    // What may rightly lead to work.
    struct Happenings {
        raft::Term term;  // of the leader
        std::uint64_t tasks_started{};
        std::uint64_t tasks_running{};
        friend bool operator==(const Happenings&, const Happenings&) = default;
    };
    static Happenings happened_in(const World& world);

    Happenings before_;
    std::optional<WallTime> due_;  // when the first evaluation that is put off is to be looked at
    std::uint64_t applied_{};
};

}  // namespace drover::sim
