// What every part of the agent may use while one step runs: the time, chance, the way to the disk
// and the list of effects. Parts keep nothing of it.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/base/time.hpp"
#include "engine/client/boundary.hpp"
#include "engine/client/cleanups.hpp"
#include "engine/client/client.hpp"
#include "engine/client/state_journal.hpp"

namespace drover::client {

struct Turn {
    Instant now;
    WallTime wall;
    const Config& config;
    Prng& prng;
    StateJournal& journal;
    Cleanups& cleanups;
    std::vector<Effect>& effects;
    std::size_t& starting_bytes;  // of the environments of tasks that are being started
    bool jobs_apart{};            // in records of their own, not in those of their allocations
    std::uint64_t catalog_epoch{};  // services are reported again when it changes

    template <class One>
    void ask(One effect) {
        effects.emplace_back(std::move(effect));
    }
    void report(Severity severity, std::string text) {
        effects.emplace_back(Report{severity, std::move(text)});
    }
};

}  // namespace drover::client
