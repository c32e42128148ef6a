// Converts DNS messages to and from the wire format with libldns. See message.hpp.
#include "agent/dns/message.hpp"

// clang-format off
#include <stdbool.h>  // without it, ldns defines true and false as integers
#include <ldns/ldns.h>
// clang-format on

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <span>

namespace drover::agent::dns {
namespace {

using Packet = std::unique_ptr<ldns_pkt, decltype(&::ldns_pkt_free)>;

constexpr std::size_t plain_udp_bytes = 512, tcp_bytes = 65'535;
constexpr std::size_t smallest_record_bytes = 16;

Name labels_of(const ldns_rdf* name) {
    const std::string_view wire{reinterpret_cast<const char*>(::ldns_rdf_data(name)),
                                ::ldns_rdf_size(name)};
    Name labels;
    for (std::size_t at = 0; at < wire.size() && wire[at] != '\0';) {
        labels.emplace_back(wire.substr(at + 1, static_cast<unsigned char>(wire[at])));
        at += labels.back().size() + 1;
    }
    return labels;
}

ldns_rdf* name_field(const Name& labels) {
    std::string wire;
    for (const std::string& label : labels) wire += static_cast<char>(label.size()) + label;
    wire += '\0';
    return ::ldns_dname_new_frm_data(static_cast<std::uint16_t>(wire.size()), wire.data());
}

ldns_rr* record_head(const Name& owner, Type type) {
    ldns_rr* const result = ::ldns_rr_new();
    ::ldns_rr_set_owner(result, name_field(owner));
    ::ldns_rr_set_type(result, static_cast<ldns_rr_type>(type));
    return result;
}

ldns_rr* wire_record(const Record& record, const Name& queried, std::uint32_t ttl) {
    ldns_rr* const result = record_head(record.owner.empty() ? queried : record.owner, record.type);
    ::ldns_rr_set_ttl(result, ttl);
    const auto add = [result](ldns_rdf* field) { ::ldns_rr_push_rdf(result, field); };
    if (record.type == Type::a || record.type == Type::aaaa) {
        const io::Ip& ip = record.address;
        add(::ldns_rdf_new_frm_data(ip.v6 ? LDNS_RDF_TYPE_AAAA : LDNS_RDF_TYPE_A, ip.size(),
                                    ip.bytes.data()));
        return result;
    }
    if (record.type == Type::srv) {
        for (const std::uint16_t number : {std::uint16_t{1}, record.weight, record.port})
            add(::ldns_native2rdf_int16(LDNS_RDF_TYPE_INT16, number));
    }
    add(name_field(record.target));
    if (record.type == Type::soa) {
        Name mailbox = record.target;
        mailbox.insert(mailbox.begin(), "hostmaster");
        add(name_field(mailbox));
        // Serial, refresh, retry and expiry matter only to secondary servers. The last field is the
        // TTL of negative responses.
        for (const std::uint32_t number : {1U, 3600U, 600U, 86'400U, ttl})
            add(::ldns_native2rdf_int32(LDNS_RDF_TYPE_INT32, number));
    }
    return result;
}

Packet reply_head(const Question& question, Code code) {
    Packet packet{::ldns_pkt_new(), ::ldns_pkt_free};
    const auto number = static_cast<std::uint8_t>(code);
    ::ldns_pkt_set_id(packet.get(), question.id);
    ::ldns_pkt_set_qr(packet.get(), true);
    ::ldns_pkt_set_opcode(packet.get(), static_cast<ldns_pkt_opcode>(question.opcode));
    ::ldns_pkt_set_aa(packet.get(), code == Code::no_error || code == Code::no_such_name);
    ::ldns_pkt_set_rd(packet.get(), question.wants_recursion);
    ::ldns_pkt_set_rcode(packet.get(), number & 0xf);
    if (question.edns_bytes) {
        ::ldns_pkt_set_edns_udp_size(packet.get(), query_bytes_max);
        ::ldns_pkt_set_edns_extended_rcode(packet.get(), number >> 4);
    }
    if (!question.name) return packet;
    ldns_rr* const queried = record_head(*question.name, question.type);
    ::ldns_rr_set_class(queried, static_cast<ldns_rr_class>(question.record_class));
    ::ldns_rr_set_question(queried, true);
    ::ldns_pkt_push_rr(packet.get(), LDNS_SECTION_QUESTION, queried);
    return packet;
}

// Encodes the reply with only its first `count` records, counted in section order.
std::string reply_bytes(const Question& question, const Reply& reply, std::uint32_t ttl,
                        std::size_t count) {
    const Packet packet = reply_head(question, reply.code);
    ::ldns_pkt_set_tc(packet.get(), count < reply.answers.size() + reply.authority.size());
    for (const auto& [section, records] : {std::pair{LDNS_SECTION_ANSWER, &reply.answers},
                                           std::pair{LDNS_SECTION_AUTHORITY, &reply.authority},
                                           std::pair{LDNS_SECTION_ADDITIONAL, &reply.additional}}) {
        for (const Record& record : std::span{*records}.first(std::min(count, records->size()))) {
            ::ldns_pkt_push_rr(packet.get(), section, wire_record(record, *question.name, ttl));
            --count;
        }
    }
    std::uint8_t* wire = nullptr;
    std::size_t size = 0;
    if (::ldns_pkt2wire(&wire, packet.get(), &size) != LDNS_STATUS_OK) return {};
    std::string bytes{reinterpret_cast<const char*>(wire), size};
    std::free(wire);
    return bytes;
}

}  // namespace

std::optional<Question> read_question(std::string_view bytes) {
    const auto* const wire = reinterpret_cast<const std::uint8_t*>(bytes.data());
    if (bytes.size() < LDNS_HEADER_SIZE || LDNS_QR_WIRE(wire) != 0) return std::nullopt;
    Question question{LDNS_ID_WIRE(wire), static_cast<std::uint8_t>(LDNS_OPCODE_WIRE(wire)),
                      LDNS_RD_WIRE(wire) != 0};
    const bool is_query = question.opcode == LDNS_PACKET_QUERY;
    question.error_code = is_query ? Code::format_error : Code::not_implemented;
    // Reject a query with many records before parsing it, because each record costs CPU time.
    if (LDNS_QDCOUNT(wire) != 1 || LDNS_ANCOUNT(wire) + LDNS_NSCOUNT(wire) > 1 ||
        LDNS_ARCOUNT(wire) > 2 || bytes.size() > query_bytes_max)
        return question;
    ldns_pkt* read = nullptr;
    if (::ldns_wire2pkt(&read, wire, bytes.size()) != LDNS_STATUS_OK) return question;
    const Packet packet{read, ::ldns_pkt_free};
    const ldns_rr* const queried = ::ldns_rr_list_rr(::ldns_pkt_question(read), 0);
    question.name = labels_of(::ldns_rr_owner(queried));
    question.type = static_cast<Type>(::ldns_rr_get_type(queried));
    question.record_class = static_cast<std::uint16_t>(::ldns_rr_get_class(queried));
    if (::ldns_pkt_edns(read)) question.edns_bytes = ::ldns_pkt_edns_udp_size(read);
    if (is_query)
        question.error_code =
            ::ldns_pkt_edns_version(read) == 0 ? Code::no_error : Code::bad_version;
    return question;
}

std::string write_reply(const Question& question, const Reply& reply, std::uint32_t ttl_seconds,
                        IpProtocol protocol) {
    const std::size_t size_limit = protocol == IpProtocol::tcp
                                       ? tcp_bytes
                                       : std::clamp<std::size_t>(question.edns_bytes.value_or(0),
                                                                 plain_udp_bytes, query_bytes_max);
    const std::size_t all = reply.answers.size() + reply.authority.size() + reply.additional.size();
    std::size_t too_many = std::min(all, size_limit / smallest_record_bytes);
    std::string bytes = reply_bytes(question, reply, ttl_seconds, too_many);
    if (bytes.size() <= size_limit) return bytes;
    std::size_t fitting = 0;
    while (too_many - fitting > 1) {
        const std::size_t middle = (fitting + too_many) / 2;
        const bool fits = reply_bytes(question, reply, ttl_seconds, middle).size() <= size_limit;
        (fits ? fitting : too_many) = middle;
    }
    return reply_bytes(question, reply, ttl_seconds, fitting);
}

}  // namespace drover::agent::dns
