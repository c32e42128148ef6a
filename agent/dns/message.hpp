// DNS messages as values, and their wire format. Pure.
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
    std::optional<Name> name{};  // as it was spelled; none where it could not be read
    Type type{};
    std::uint16_t record_class{};
    std::optional<std::uint16_t> edns_bytes{};  // what the asker takes over UDP
    Code refusal{};                             // not no_error: that is the whole answer
};

struct Record {
    Name owner;  // empty: the name of the question
    Type type;
    io::Ip address{};  // of A and AAAA
    Name target{};     // of CNAME and SRV; the zone of SOA
    std::uint16_t weight{}, port{};
};

struct Reply {
    Code code{};
    std::vector<Record> answers{}, authority{}, additional{};
};

// None where the bytes get no answer at all: they are too few, or an answer themselves.
[[nodiscard]] std::optional<Question> read_question(std::string_view bytes);

enum class Carrier : std::uint8_t { udp, tcp };
// Where it does not fit, additional records go first; then answers go, and the reply says so.
[[nodiscard]] std::string write_reply(const Question& question, const Reply& reply,
                                      std::uint32_t ttl_seconds, Carrier carrier);

}  // namespace drover::agent::dns
