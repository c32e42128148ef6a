// IDs for tests, which sort as their numbers do.
#pragma once

#include <cstddef>
#include <cstdint>

#include "engine/base/uuid.hpp"

namespace drover {

inline Uuid numbered_id(std::uint64_t number) {
    Uuid id;
    for (std::size_t i = 0; i < 8; ++i)
        id.bytes[15 - i] = static_cast<std::uint8_t>(number >> (8 * i));
    return id;
}

}  // namespace drover
