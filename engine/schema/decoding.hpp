// Checks and repairs what Protobuf writes but refuses to read: string fields that are not UTF-8,
// and messages that are nested too deeply. Releases up to 0.3.0 stored and sent both.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace google::protobuf {
class Descriptor;
class Message;
}  // namespace google::protobuf

namespace drover::schema {

// Protobuf's own limit, which every release applies.
inline constexpr int message_depth_max = 100;
// It leaves room for the entries and responses that later carry the request's contents.
inline constexpr int request_depth_max = 90;

enum class Decoded : std::uint8_t {
    intact,     // every release reads these bytes
    repaired,   // only this function reads them
    malformed,  // they are no message of this type
};

// Parses stored bytes, or those of a peer. In a string field, each byte that is not UTF-8 becomes
// U+FFFD and its two hexadecimal digits. Different texts so stay different, and a repaired log
// leads to the same rows as a repaired snapshot. Replicated state depends on this rule: it never
// changes.
[[nodiscard]] Decoded decode(std::string_view bytes, google::protobuf::Message& into);
[[nodiscard]] inline bool parse_repairing(std::string_view bytes, google::protobuf::Message& into) {
    return decode(bytes, into) != Decoded::malformed;
}
// Like parse_repairing(), but the first invalid text stays as it was sent, so that
// check_request_text() rejects the message and the sender gets an answer.
[[nodiscard]] bool parse_keeping_defect(std::string_view bytes, google::protobuf::Message& into);

// The bytes with their text repaired as by decode(). None where no text needs it, or where the
// bytes are malformed.
[[nodiscard]] std::optional<std::string> repaired_wire(std::string_view bytes,
                                                       const google::protobuf::Descriptor& type);
void repair_text(google::protobuf::Message& message);

// Names the first field that is not UTF-8 or lies deeper than `depth_max`. It never quotes a value,
// which may be a secret.
[[nodiscard]] std::optional<std::string> find_defect(std::string_view bytes,
                                                     const google::protobuf::Descriptor& type,
                                                     int depth_max = message_depth_max);
// Errc::invalid_argument with the defect and its remedy.
[[nodiscard]] Result<void> check_request_text(const google::protobuf::Message& request);

// "byte 0xE9 at offset 3"; none for valid UTF-8.
[[nodiscard]] std::optional<std::string> describe_invalid_utf8(std::string_view text);

}  // namespace drover::schema
