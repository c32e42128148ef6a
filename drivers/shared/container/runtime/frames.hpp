// Parses Docker's multiplexed stdout/stderr stream. A frame consists of the stream number, three
// zero bytes, a 4-byte big-endian size and the payload.
#pragma once

#include <string>
#include <string_view>

namespace drover::drivers {

// Passes each complete frame in `pending` to `receive` and keeps the incomplete rest. If the data
// is not framed, clears `pending` and returns false.
template <class Receive>
bool take_frames(std::string& pending, Receive receive) {
    constexpr std::size_t header_size = 8;
    constexpr std::size_t size_max = 16U << 20U;
    std::string_view left = pending;
    while (left.size() >= header_size) {
        std::size_t size = 0;
        for (std::size_t i = 4; i < header_size; ++i) {
            size = size << 8U | static_cast<unsigned char>(left[i]);
        }
        if (size > size_max || left[0] > 3) {
            pending.clear();
            return false;
        }
        if (left.size() < header_size + size) break;
        receive(left.substr(header_size, size), left[0] == 2);
        left.remove_prefix(header_size + size);
    }
    pending.erase(0, pending.size() - left.size());
    return true;
}

}  // namespace drover::drivers
