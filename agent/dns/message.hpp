// DNS messages as values, and pure functions for their wire format.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "io/net/host_name.hpp"
#include "io/net/ip.hpp"

namespace drover::agent::dns {

using Name = io::HostName;

enum class Type : std::uint16_t {
    a = 1,
    cname = 5,
    soa = 6,
    aaaa = 28,
    srv = 33,
    incremental_transfer = 251,
    transfer = 252,
    any = 255,
};

enum class Code : std::uint8_t {
    no_error = 0,
    format_error = 1,
    server_failure = 2,
    no_such_name = 3,
    not_implemented = 4,
    refused = 5,
    bad_version = 16,
};

inline constexpr std::size_t query_bytes_max = 4096;

struct Question {
    std::uint16_t id{};
    std::uint8_t opcode{};
    bool wants_recursion{};
    std::optional<Name> name{};  // in its original case; nullopt if it could not be parsed
    Type type{};
    std::uint16_t record_class{};
    std::optional<std::uint16_t> edns_bytes{};  // the largest UDP response that the client accepts
    Code error_code{};  // unless no_error, the reply consists of this code alone
};

struct Record {
    Name owner;  // empty means the name in the question
    Type type;
    io::Ip address{};  // for A and AAAA
    Name target{};     // for CNAME and SRV; for SOA, the zone
    std::uint16_t weight{}, port{};
};

struct Reply {
    Code code{};
    std::vector<Record> answers{}, authority{}, additional{};
};

// Returns nullopt for a message that must not be answered: it is too short, or is itself a
// response.
[[nodiscard]] std::optional<Question> read_question(std::string_view bytes);

enum class IpProtocol : std::uint8_t { udp, tcp };
// If the reply is too large, additional records are dropped first. If answers must be dropped too,
// the reply has the truncation flag.
[[nodiscard]] std::string write_reply(const Question& question, const Reply& reply,
                                      std::uint32_t ttl_seconds, IpProtocol protocol);

}  // namespace drover::agent::dns
