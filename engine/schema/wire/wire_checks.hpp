// Quick checks of a serialized message, for the common case. They look up fields in a table, which
// is several times as fast as reflection. False means only that the caller must take its slow path.
#pragma once

#include <string_view>

namespace google::protobuf {
class Descriptor;
}

namespace drover::schema {

// Whether the fields ascend by number, in the message and in all messages inside it.
[[nodiscard]] bool is_in_order(std::string_view bytes, const google::protobuf::Descriptor& type);

// Whether all string fields are ASCII, and messages nest at most `plain_depth_max` deep.
inline constexpr int plain_depth_max = 32;
[[nodiscard]] bool is_plain(std::string_view bytes, const google::protobuf::Descriptor& type);

}  // namespace drover::schema
