// Combines the deadlines of components, each of which may have none.
#pragma once

#include <optional>

#include "engine/base/time.hpp"

namespace drover {

constexpr std::optional<Instant> earlier(std::optional<Instant> one, std::optional<Instant> other) {
    return one && (!other || *one < *other) ? one : other;
}

}  // namespace drover
