// The lookups of a rendering that have no value, and how they are described to users.
#pragma once

#include <string>
#include <vector>

#include "engine/templates/boundary.hpp"

namespace drover::templates {

struct Gap {
    std::string name;
    LookupState state;

    [[nodiscard]] bool is_answered() const { return state.is_answered; }
    // The fetch failed for a reason other than missing data or a denied permission.
    [[nodiscard]] bool is_outage() const {
        return state.failure && state.failure->code != Errc::permission_denied;
    }
};
using Gaps = std::vector<Gap>;

// Builds the "Missing" task event. `gaps` must not be empty.
[[nodiscard]] std::string missing_text(Gaps gaps);

}  // namespace drover::templates
