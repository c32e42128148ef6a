// Tests the transport over TLS: delivery, certificate verification, and peers that do not use TLS.
#include <gtest/gtest.h>

#include <atomic>

#include "io/transport/transport.hpp"
#include "tests/io/certificates.hpp"
#include "tests/io/raw_socket.hpp"
#include "tests/io/waiting.hpp"

namespace drover::io {
namespace {

using std::chrono::milliseconds;

constexpr Duration long_enough = std::chrono::seconds{20};

struct TestPeer {
    TestPeer(const std::string& node, std::optional<TransportTls> tls,
             const std::function<void(TransportOptions&)>& adjust = {}) {
        TransportOptions options;
        options.self = {Lane::general, "cluster-1", "global", node, "", "0.3.0", 1, 1};
        options.listen = "127.0.0.1:0";
        options.redial_min = milliseconds{1};
        options.redial_max = milliseconds{4};
        options.tls = std::move(tls);
        if (adjust) adjust(options);
        TransportHandlers handlers;
        handlers.on_message = [this](const Peer&, Lane, std::string bytes) {
            messages.add(std::move(bytes));
        };
        handlers.on_request = [](const Peer& from, const std::string& bytes,
                                 const Responder& responder) {
            const std::string who = from.certificate ? from.certificate->name : "somebody";
            responder.respond(who + " asked " + std::to_string(bytes.size()));
        };
        handlers.on_peer = [this](const PeerEvent& event) {
            if (const auto* failed = std::get_if<DialFailed>(&event)) failures.add(failed->reason);
            if (const auto* turned = std::get_if<ConnectionRejected>(&event))
                rejections.add(turned->reason);
            if (std::holds_alternative<PeerDisconnected>(event)) ++disconnections;
        };
        transport = *Transport::start(std::move(options), std::move(handlers));
    }
    // Returns the response or the reason for the failure.
    std::string ask(const TestPeer& other, std::size_t size = 4) {
        Collected<std::string> heard;
        transport->request(Address{other.transport->address()}, std::string(size, 'x'), long_enough,
                           [&](RequestOutcome outcome) {
                               heard.add(outcome ? std::move(*outcome) : outcome.error().reason);
                           });
        EXPECT_TRUE(heard.wait_for_count(1));
        return heard.values().at(0);
    }

    Collected<std::string> messages, failures, rejections;
    std::atomic<int> disconnections{0};
    std::unique_ptr<Transport> transport;
};

bool holds(const std::string& text, const std::string& part) {
    EXPECT_TRUE(text.contains(part)) << text;
    return text.contains(part);
}

TransportTls tls(std::shared_ptr<const Credentials> credentials) {
    return {std::move(credentials), false, {}};
}
TransportTls changing(std::shared_ptr<const Credentials> credentials) {
    return {std::move(credentials), true, {}};
}

TEST(TlsTransport, delivers_messages_and_identifies_the_peer) {
    const TestAuthority authority;
    TestPeer left{"left", tls(authority.credentials("left-one"))};
    TestPeer right{"right", tls(authority.credentials("right-one"))};
    EXPECT_EQ(left.ask(right), "left-one asked 4");
    EXPECT_EQ(right.ask(left, 30U << 20U), "right-one asked " + std::to_string(30U << 20U));
    std::vector<std::string> expected;
    for (int i = 0; i < 200; ++i) {
        expected.push_back(std::to_string(i) + std::string(i % 7 == 0 ? 100'000 : 0, 'x'));
        left.transport->send(Address{right.transport->address()}, Lane::raft, expected.back());
    }
    ASSERT_TRUE(right.messages.wait_for_count(expected.size()));
    EXPECT_EQ(right.messages.values(), expected);
}

TEST(TlsTransport, rejects_an_untrusted_ca) {
    const TestAuthority authority, foreign;
    TestPeer left{"left", tls(foreign.credentials("left"))};
    TestPeer right{"right", tls(authority.credentials("right"))};
    holds(left.ask(right), "signed by a CA that this side does not believe");
    ASSERT_TRUE(right.rejections.wait_for_count(1));
    holds(right.rejections.values().at(0), "a CA that the peer does not trust");
}

// The client trusts the server's CA, but the server does not trust the client's.
TEST(TlsTransport, tells_both_sides_why_a_certificate_is_refused) {
    const TestAuthority authority, foreign;
    CredentialFiles files = foreign.issue("left");
    files.ca_file = authority.ca_file();
    TestPeer left{"left", tls(*Credentials::load(files))};
    TestPeer right{"right", tls(authority.credentials("right"))};
    holds(left.ask(right), "the other side refuses this one's certificate");
    ASSERT_TRUE(right.rejections.wait_for_count(1));
    holds(right.rejections.values().at(0), "signed by a CA that this side does not believe");
}

TEST(TlsTransport, rejects_an_expired_certificate) {
    const TestAuthority authority;
    const auto old = authority.issue("old", {.valid = std::chrono::days{1}},
                                     wall_now() + -Duration{std::chrono::days{2}});
    TestPeer left{"left", tls(authority.credentials("left"))};
    TestPeer right{"right", tls(*Credentials::load(old))};
    holds(left.ask(right), "has expired");
    holds(right.ask(left), "has expired");
}

TEST(TlsTransport, consults_the_admission_callback) {
    const TestAuthority authority;
    TransportTls choosy = tls(authority.credentials("right"));
    choosy.admits = [](const Peer& peer, bool dialled) -> Result<void> {
        if (peer.certificate->name == "guest" && !dialled) return {};
        return fail(Errc::permission_denied, peer.certificate->name + " is no guest");
    };
    TestPeer right{"right", choosy};
    TestPeer guest{"guest", tls(authority.credentials("guest"))};
    TestPeer left{"left", tls(authority.credentials("left"))};
    EXPECT_EQ(guest.ask(right), "guest asked 4");
    holds(left.ask(right), "left is no guest");
}

TEST(TlsTransport, says_what_to_do_where_only_one_side_encrypts) {
    const TestAuthority authority;
    TestPeer plain{"plain", {}};
    TestPeer encrypting{"encrypting", tls(authority.credentials("encrypting"))};
    holds(plain.ask(encrypting), "takes encrypted connections only");
    holds(encrypting.ask(plain), "it may not use it");
    ASSERT_TRUE(plain.rejections.wait_for_count(1));
    holds(plain.rejections.values().at(0), "it speaks TLS, and this agent does not");
}

TEST(TlsTransport, upgrade_mode_accepts_tls_and_plaintext) {
    const TestAuthority authority;
    TestPeer plain{"plain", {}};
    TestPeer both{"both", changing(authority.credentials("both"))};
    TestPeer other{"other", changing(authority.credentials("other"))};
    TestPeer strict{"strict", tls(authority.credentials("strict"))};
    EXPECT_EQ(plain.ask(both), "somebody asked 4");
    EXPECT_EQ(both.ask(plain), "somebody asked 4");
    EXPECT_TRUE(both.failures.values().empty()) << "the second attempt is part of the first";
    EXPECT_EQ(both.ask(other), "both asked 4") << "encrypted where both can";
    EXPECT_EQ(both.ask(strict), "both asked 4");
    EXPECT_EQ(strict.ask(both), "strict asked 4");
}

TEST(TlsTransport, uses_new_certificates_for_new_connections_and_keeps_the_old_ones_open) {
    const TestAuthority authority;
    const auto credentials = *Credentials::load(authority.issue("left"));
    TestPeer left{"left", tls(credentials)};
    TestPeer right{"right", tls(authority.credentials("right"))};
    EXPECT_EQ(left.ask(right), "left asked 4");
    authority.issue("left", {.common_name = "renewed"});
    ASSERT_TRUE(credentials->reload());
    EXPECT_EQ(left.ask(right), "left asked 4");
    EXPECT_EQ(left.disconnections, 0);
    TestPeer later{"later", tls(authority.credentials("later"))};
    EXPECT_EQ(left.ask(later), "renewed asked 4");
}

TEST(TlsTransport, times_out_a_missing_handshake) {
    const TestAuthority authority;
    TestPeer right{"right", tls(authority.credentials("right")),
                   [](TransportOptions& options) { options.handshake_timeout = milliseconds{50}; }};
    // Connect without sending anything.
    const auto address = right.transport->address();
    const int port = std::stoi(address.substr(address.rfind(':') + 1));
    const auto socket = connect_to("127.0.0.1", port);
    ASSERT_TRUE(socket.valid());
    ASSERT_TRUE(right.rejections.wait_for_count(1));
    EXPECT_EQ(right.rejections.values().at(0), "no handshake in time");
}

}  // namespace
}  // namespace drover::io
