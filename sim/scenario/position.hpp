// A place in a scenario file, for error messages.
#pragma once

namespace drover::sim {

struct Position {
    int line{};  // 1-based; 0 means: not from a file
    int column{};
    bool operator==(const Position&) const = default;
};

}  // namespace drover::sim
