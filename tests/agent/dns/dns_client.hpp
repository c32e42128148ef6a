// A test client that queries a DNS server on loopback and formats the response as text.
#pragma once

// clang-format off
#include <stdbool.h>  // without it, ldns defines true and false as integers
#include <ldns/ldns.h>
// clang-format on
#include <sys/socket.h>

#include <algorithm>
#include <string>
#include <vector>

#include "engine/base/strings.hpp"
#include "io/net/socket_address.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent {

inline std::string dns_query(const std::string& name, const char* type, std::uint16_t edns = 0) {
    ldns_pkt* packet = nullptr;
    ::ldns_pkt_query_new_frm_str(&packet, name.c_str(), ::ldns_get_rr_type_by_name(type),
                                 LDNS_RR_CLASS_IN, LDNS_RD);
    ::ldns_pkt_set_edns_udp_size(packet, edns);
    std::uint8_t* wire = nullptr;
    std::size_t size = 0;
    ::ldns_pkt2wire(&wire, packet, &size);
    std::string bytes{reinterpret_cast<char*>(wire), size};
    std::free(wire);
    ::ldns_pkt_free(packet);
    return bytes;
}

struct DnsAnswer {
    using Lines = std::vector<std::string>;  // such as "A 10.0.0.1", in response order

    explicit DnsAnswer(const std::string& bytes) : size{bytes.size()} {
        ldns_pkt* packet = nullptr;
        if (::ldns_wire2pkt(&packet, reinterpret_cast<const std::uint8_t*>(bytes.data()), size) !=
            LDNS_STATUS_OK)
            return;
        code = taken(::ldns_pkt_rcode2str(::ldns_pkt_get_rcode(packet)));
        if (::ldns_pkt_edns_extended_rcode(packet) == 1) code = "BADVERS";
        is_cut = ::ldns_pkt_tc(packet);
        answers = lines_of(::ldns_pkt_answer(packet));
        authority = lines_of(::ldns_pkt_authority(packet));
        additional = lines_of(::ldns_pkt_additional(packet));
        ::ldns_pkt_free(packet);
    }
    // Returns the sorted answers, or the response code if there are no answers.
    [[nodiscard]] std::string text() const {
        Lines sorted = answers;
        std::ranges::sort(sorted);
        return sorted.empty() ? code : joined(sorted, ", ");
    }

    std::size_t size;
    std::string code = "no answer";
    bool is_cut{};
    Lines answers, authority, additional;

private:
    static std::string taken(char* made) {
        std::string text{made};
        std::free(made);
        return text;
    }
    static Lines lines_of(const ldns_rr_list* records) {
        Lines lines;
        for (std::size_t i = 0; i < ::ldns_rr_list_rr_count(records); ++i) {
            const ldns_rr* const record = ::ldns_rr_list_rr(records, i);
            lines.push_back(taken(::ldns_rr_type2str(::ldns_rr_get_type(record))));
            for (std::size_t field = 0; field < ::ldns_rr_rd_count(record); ++field)
                lines.back() += " " + taken(::ldns_rdf2str(::ldns_rr_rdf(record, field)));
        }
        return lines;
    }
};

class DnsClient {
public:
    explicit DnsClient(std::uint16_t port, int type = SOCK_DGRAM)
        : is_tcp_{type == SOCK_STREAM}, socket_{::socket(AF_INET, type | SOCK_CLOEXEC, 0)} {
        const SocketAddress server{*io::Ip::parse("127.0.0.1"), port};
        const timeval timeout{30, 0};
        ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
        [[maybe_unused]] const int outcome = ::connect(socket_.get(), server.raw(), server.size);
    }

    void send(std::string bytes) const {
        const std::size_t size = bytes.size();
        if (is_tcp_) bytes.insert(0, {static_cast<char>(size >> 8), static_cast<char>(size)});
        ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    }
    void stop_sending() const { ::shutdown(socket_.get(), SHUT_WR); }
    [[nodiscard]] DnsAnswer receive() const {
        std::uint16_t length = UINT16_MAX;
        if (is_tcp_ && ::recv(socket_.get(), &length, 2, MSG_WAITALL) != 2) return DnsAnswer{""};
        std::string bytes(ntohs(length), '\0');
        const ssize_t count = ::recv(socket_.get(), bytes.data(), bytes.size(), MSG_WAITALL);
        bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
        return DnsAnswer{bytes};
    }
    [[nodiscard]] DnsAnswer ask(const std::string& name, const char* type = "A",
                                std::uint16_t edns = 0) const {
        send(dns_query(name, type, edns));
        return receive();
    }

private:
    bool is_tcp_;
    drivers::UniqueFd socket_;
};

}  // namespace drover::agent
