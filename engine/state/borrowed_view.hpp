// Reads tables through a view, without owning or freezing them.
#pragma once

#include <memory>

#include "engine/state/view.hpp"

namespace drover::state {

// The view must not outlive the tables or their next write.
[[nodiscard]] inline StateView borrowed_view(const Tables& tables) {
    return StateView{std::shared_ptr<const Tables>{std::shared_ptr<const Tables>{}, &tables}};
}

}  // namespace drover::state
