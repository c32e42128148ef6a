// The context of one Server::step() call: the current time and the effects produced. Internal.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "engine/control/evaluations/lanes.hpp"
#include "engine/server/boundary.hpp"

namespace drover::server {

struct Step {
    Instant now;
    WallTime wall;
    std::vector<Effect>& effects;

    [[nodiscard]] control::Moment moment() const { return {now, wall}; }
    template <class One>
    void emit(One effect) {
        effects.emplace_back(std::move(effect));
    }
    void report(Severity severity, std::string text) { emit(Report{severity, std::move(text)}); }
};

}  // namespace drover::server
