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
// Leaves some levels for the log entries and responses that later wrap the request's contents.
inline constexpr int request_depth_max = 90;

enum class Decoded : std::uint8_t {
    intact,     // every release can parse these bytes
    repaired,   // only decode() can parse them
    malformed,  // they are not a message of this type
};

// Parses bytes from storage or from a peer. In string fields, each byte that is not valid UTF-8
// becomes U+FFFD followed by the byte's two hex digits. Distinct strings thus stay distinct, and a
// repaired log yields the same rows as a repaired snapshot. The replicated state depends on this
// rule, so it must never change.
[[nodiscard]] Decoded decode(std::string_view bytes, google::protobuf::Message& into);
[[nodiscard]] inline bool parse_repairing(std::string_view bytes, google::protobuf::Message& into) {
    return decode(bytes, into) != Decoded::malformed;
}
// Like parse_repairing(), but leaves the first invalid string unrepaired, so that
// check_request_text() rejects the message and the sender gets an error.
[[nodiscard]] bool parse_keeping_defect(std::string_view bytes, google::protobuf::Message& into);

// Returns the bytes with their strings repaired as by decode(). Returns nullopt if nothing needs
// repair or the bytes are malformed.
[[nodiscard]] std::optional<std::string> repaired_wire(std::string_view bytes,
                                                       const google::protobuf::Descriptor& type);
void repair_text(google::protobuf::Message& message);

// Names the first field that is not UTF-8 or lies deeper than `depth_max`. It never quotes a value,
// which may be a secret.
[[nodiscard]] std::optional<std::string> find_defect(std::string_view bytes,
                                                     const google::protobuf::Descriptor& type,
                                                     int depth_max = message_depth_max);
// Fails with Errc::invalid_argument, naming the defect and its remedy, if the request has a defect.
[[nodiscard]] Result<void> check_request_text(const google::protobuf::Message& request);

// Returns a text such as "byte 0xE9 at offset 3", or nullopt for valid UTF-8.
[[nodiscard]] std::optional<std::string> describe_invalid_utf8(std::string_view text);

}  // namespace drover::schema
