// What all parts of the gateway see during one step.
#pragma once

#include <functional>
#include <vector>

#include "engine/regions/boundary.hpp"
#include "engine/regions/directory.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/rules/global_rows.hpp"
#include "engine/state/view.hpp"

namespace drover::regions {

// Receives a response, which may hold a failure but is never null.
using Then = std::function<void(const ResponsePtr&)>;

struct Context {
    Config config;
    Directory directory{};
    Instant now{};
    WallTime wall{};
    bool leads{};
    // These two are valid only during a step.
    const state::StateView* view{};
    std::vector<Effect>* effects{};

    // Returns null if there is no row, or if a restored snapshot has brought another region's.
    [[nodiscard]] const schema::Region* region() const;
    [[nodiscard]] schema::Authority configured_authority() const;
    // Below feature level 4, a region is its own authority.
    [[nodiscard]] schema::Authority authority() const;
    [[nodiscard]] bool is_replica() const { return authority().region() != config.region; }
    [[nodiscard]] bool is_federated() const;
    // A new cluster has no level yet, and is about to reach the newest one.
    [[nodiscard]] bool awaits_upgrade() const {
        return view->feature_level() != 0 && view->feature_level() < state::regions_level;
    }
    void report(Severity severity, std::string text) const {
        effects->emplace_back(Report{severity, std::move(text)});
    }
};

}  // namespace drover::regions
