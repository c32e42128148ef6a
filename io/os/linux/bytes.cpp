#include "io/os/bytes.hpp"

#include <cstring>

namespace drover::os {
namespace {

std::size_t offset_in(std::string_view text, const void* found) {
    if (found == nullptr) return std::string_view::npos;
    return static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
}

}  // namespace

std::size_t find_bytes(std::string_view text, std::string_view part) {
    return offset_in(text, ::memmem(text.data(), text.size(), part.data(), part.size()));
}

std::size_t find_last_byte(std::string_view text, char byte) {
    return offset_in(text, ::memrchr(text.data(), byte, text.size()));
}

}  // namespace drover::os
