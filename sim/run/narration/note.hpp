// One event of a run in words, with the earlier events that caused it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::sim {

// Notes are numbered from 1 in the order of time.
using NoteId = std::uint32_t;

struct RunNote {
    // The order is that of importance. `routine` stands for heartbeats and queries, which get no
    // number.
    enum class Kind : std::uint8_t {
        violation,
        fault,
        machine,
        wait,
        state,
        task,
        log,
        entry,
        request,
        message,
        routine
    };

    Kind kind{};
    std::optional<std::uint32_t> machine{};  // none: a client, or the whole cluster
    std::string text{};
    std::vector<NoteId> causes{};
    // If the note changes the state: the object's table, its name, and its job. `text` is then its
    // new value.
    std::string table{}, subject{}, job{};
    std::optional<std::uint32_t> receiver{};
    Duration length{};  // a fault begins at `at`, and a wait ends there
    Instant at{};
};

inline constexpr std::string_view note_kind_names[]{"violation", "fault",   "machine", "wait",
                                                    "state",     "task",    "log",     "entry",
                                                    "request",   "message", "routine"};

}  // namespace drover::sim
