// The kinds of messages that the steps drop, hold, replay and limit-rate can select.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <string_view>

namespace drover::sim {

// The first names follow the alternatives of raft::MessageBody, and then those of PeerMessage.
inline constexpr auto message_kind_names = std::to_array<std::string_view>({"append",
                                                                            "append-response",
                                                                            "vote",
                                                                            "vote-response",
                                                                            "pre-vote",
                                                                            "pre-vote-response",
                                                                            "heartbeat",
                                                                            "heartbeat-response",
                                                                            "snapshot",
                                                                            "timeout-now",
                                                                            "transfer-leader",
                                                                            "read-index",
                                                                            "read-index-response",
                                                                            "forwarded-request",
                                                                            "forwarded-response",
                                                                            "snapshot-part",
                                                                            "snapshot-received",
                                                                            "no-member",
                                                                            "plan-request",
                                                                            "plan-response",
                                                                            "node-registration",
                                                                            "node-heartbeat",
                                                                            "allocation-report",
                                                                            "query",
                                                                            "response",
                                                                            "join"});

// A position in the list of names.
enum class MessageKind : std::uint8_t {
    forwarded_request = 13,
    forwarded_response,
    node_registration = 20,
    node_heartbeat,
    allocation_report,
    query,
    response,
    join
};
using MessageKinds = std::bitset<message_kind_names.size()>;

[[nodiscard]] constexpr std::string_view kind_name(MessageKind kind) {
    return message_kind_names.at(static_cast<std::size_t>(kind));
}

// The transport delivers requests and their responses at most once.
[[nodiscard]] constexpr bool may_repeat(MessageKind kind) {
    return kind < MessageKind::node_registration && kind != MessageKind::forwarded_request &&
           kind != MessageKind::forwarded_response;
}

}  // namespace drover::sim
