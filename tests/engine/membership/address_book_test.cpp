// Tests which address the address book picks as servers advertise addresses in any order.
#include "engine/membership/address_book.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>

#include "engine/base/uuid.hpp"
#include "engine/schema/request.pb.h"
#include "tests/engine/numbered_id.hpp"

namespace drover::membership {
namespace {

using namespace std::chrono_literals;

std::string node_of(std::uint64_t server) { return numbered_id(server).text(); }

ServerInfoPtr row(std::uint64_t server, const std::string& address,
                  schema::Departure departure = schema::STAYS) {
    auto info = std::make_shared<schema::ServerInfo>();
    info->set_raft_id(server);
    info->set_id(numbered_id(server).raw());
    info->set_name("s" + std::to_string(server));
    info->set_address(address);
    info->set_departure(departure);
    return info;
}

PeerConnection inbound(std::uint64_t server, const std::string& address) {
    return {node_of(server), address, "", "from " + address};
}

PeerConnection outbound(std::uint64_t server, const std::string& dialled) {
    return {node_of(server), dialled, dialled, dialled};
}

struct Book : testing::Test {
    AddressBook book{row(1, "a1:4647")};
    Instant now{};

    void SetUp() override { book.registered(now, {row(1, "a1:4647"), row(2, "a2:4647")}); }
    std::string target() const { return book.place(2)->address; }
    std::vector<std::string> tried() const {
        std::vector<std::string> all;
        for (const PeerEndpoint& place : book.places()) all.push_back(place.address);
        return all;
    }
    std::string status() const { return book.members(now, 0).members(1).status(); }
    std::string problem() const { return book.members(now, 0).members(1).trouble(); }
};

using Addresses = std::vector<std::string>;

TEST_F(Book, UsesTheServersTableByDefault) {
    EXPECT_EQ(target(), "a2:4647");
    EXPECT_EQ(book.place(2)->node, node_of(2));
    EXPECT_EQ(tried(), Addresses{"a2:4647"});
    EXPECT_EQ(book.place(3), nullptr);
}

TEST_F(Book, AServerThatComesBackWithAnotherAddressIsHeard) {
    book.opened(now, 2, inbound(2, "b2:4647"));
    EXPECT_EQ(target(), "b2:4647");
}

TEST_F(Book, ARowThatALaggingLogReplaysDoesNotWinOverAnOpenConnection) {
    book.opened(now, 2, inbound(2, "b2:4647"));
    book.registered(now, {row(1, "a1:4647"), row(2, "old:4647")});
    EXPECT_EQ(target(), "b2:4647");
    EXPECT_EQ(book.members(now, 0).members(1).server().address(), "b2:4647");
}

TEST_F(Book, TheNewestConnectionCountsWhileAnOlderOneIsStillThere) {
    book.opened(now, 2, inbound(2, "a2:4647"));
    book.opened(now, 2, inbound(2, "b2:4647"));
    EXPECT_EQ(target(), "b2:4647");
    book.closed(now, 2, inbound(2, "a2:4647"));
    EXPECT_EQ(target(), "b2:4647");
    EXPECT_EQ(status(), "alive");
}

TEST_F(Book, WithoutAConnectionEveryKnownAddressIsTried) {
    book.configured(now, row(2, "c2:4647"));
    book.opened(now, 2, inbound(2, "b2:4647"));
    book.closed(now, 2, inbound(2, "b2:4647"));
    EXPECT_EQ(target(), "b2:4647");
    EXPECT_EQ(tried(), (Addresses{"a2:4647", "b2:4647", "c2:4647"}));
    book.opened(now, 2, outbound(2, "c2:4647"));
    EXPECT_EQ(target(), "c2:4647");
    EXPECT_EQ(tried(), Addresses{"c2:4647"});
}

TEST_F(Book, AWorkingAddressIsKeptUntilTheNewOneWorks) {
    book.opened(now, 2, outbound(2, "a2:4647"));
    book.opened(now, 2, inbound(2, "b2:4647"));
    EXPECT_EQ(target(), "a2:4647");
    EXPECT_EQ(tried(), (Addresses{"a2:4647", "b2:4647"}));
    book.opened(now, 2, outbound(2, "b2:4647"));
    EXPECT_EQ(target(), "b2:4647");
    EXPECT_EQ(tried(), Addresses{"b2:4647"});
}

TEST_F(Book, TheNewerAdvertisementWins) {
    book.said(now, 2, "late:4647", 20);
    book.said(now, 2, "early:4647", 10);
    EXPECT_EQ(target(), "late:4647");
    book.said(now, 2, "of an older release:4647", 0);
    EXPECT_EQ(target(), "late:4647");
}

TEST_F(Book, LearnsANewAddressFromAThirdServer) {
    schema::MemberList others;
    auto& one = *others.add_members();
    *one.mutable_server() = *row(2, "b2:4647");
    one.set_status("failed");
    book.heard_of(others);
    EXPECT_EQ(tried(), Addresses{"a2:4647"});
    EXPECT_TRUE(book.has_unconnected_member());
    one.set_status("alive");
    book.heard_of(others);
    EXPECT_EQ(tried(), (Addresses{"a2:4647", "b2:4647"}));
    book.opened(now, 2, inbound(2, "b2:4647"));
    EXPECT_FALSE(book.has_unconnected_member());
}

TEST_F(Book, AliveMeansThatThereIsAConnection) {
    EXPECT_EQ(status(), "failed");
    now += 10s;
    book.opened(now, 2, outbound(2, "a2:4647"));
    EXPECT_EQ(status(), "alive");
    EXPECT_EQ(book.standing(now, 2)->since, now);
    EXPECT_EQ(problem(), "");
    now += 10s;
    book.closed(now, 2, outbound(2, "a2:4647"));
    EXPECT_EQ(status(), "failed");
    EXPECT_EQ(problem(), "");  // the server may be restarting
    book.dial_failed(now, {"a2:4647", node_of(2)}, "Connection refused");
    now += AddressBook::grace_period;
    EXPECT_EQ(problem(),
              "s2 cannot be reached at a2:4647 (Connection refused): start it, or open TCP port "
              "4647 on it");
}

TEST_F(Book, AServerThatCannotBeDialledIsNamedOnceWithThePortToOpen) {
    book.opened(now, 2, inbound(2, "[2001:db8::2]:5647"));
    const auto fail = [&] {
        book.dial_failed(now, {"[2001:db8::2]:5647", node_of(2)}, "no answer in time");
    };
    fail();
    EXPECT_TRUE(book.take_log_messages(now).empty());
    now += AddressBook::grace_period;
    fail();
    const std::string expected =
        "s2 says that it listens at [2001:db8::2]:5647, and no connection can be made there (no "
        "answer in time): open TCP port 5647 on it, or set advertise.rpc";
    EXPECT_EQ(status(), "alive");
    EXPECT_EQ(problem(), expected);
    const auto take_log_messages = book.take_log_messages(now);
    ASSERT_EQ(take_log_messages.size(), 1U);
    EXPECT_EQ(take_log_messages[0].text, expected);
    EXPECT_FALSE(take_log_messages[0].good);
    fail();
    EXPECT_TRUE(book.take_log_messages(now).empty());

    book.opened(now, 2, outbound(2, "[2001:db8::2]:5647"));
    EXPECT_EQ(problem(), "");
    const auto good = book.take_log_messages(now);
    ASSERT_EQ(good.size(), 1U);
    EXPECT_TRUE(good[0].good);
    EXPECT_EQ(good[0].text, "s2 takes connections at [2001:db8::2]:5647 again");
    EXPECT_TRUE(book.take_log_messages(now).empty());
}

TEST_F(Book, AServerThatHasJustReconnectedIsNotReported) {
    book.dial_failed(now, {"a2:4647", node_of(2)}, "Connection refused");
    now += 1h;
    book.opened(now, 2, inbound(2, "a2:4647"));
    EXPECT_EQ(problem(), "");
    EXPECT_TRUE(book.take_log_messages(now).empty());
    now += AddressBook::grace_period;
    EXPECT_NE(problem(), "");
}

TEST_F(Book, ADepartedServerIsNotDialledButKeepsItsAddress) {
    book.opened(now, 2, inbound(2, "a2:4647"));
    book.registered(now, {row(1, "a1:4647"), row(2, "a2:4647", schema::LEFT)});
    EXPECT_EQ(status(), "leaving");
    EXPECT_TRUE(tried().empty());
    book.closed(now, 2, inbound(2, "a2:4647"));
    now += 1h;
    EXPECT_EQ(status(), "left");
    EXPECT_EQ(problem(), "");
    book.registered(now, {row(1, "a1:4647")});
    EXPECT_EQ(book.members(now, 0).members_size(), 1);
    EXPECT_EQ(target(), "a2:4647");
}

TEST_F(Book, TheNumberOfNonMembersIsBounded) {
    std::size_t known = 0;
    for (std::uint64_t stranger = 1000; stranger < 2000; ++stranger) {
        now += 1s;
        book.opened(now, stranger, inbound(9, "x:1"));
        book.closed(now, stranger, inbound(9, "x:1"));
    }
    for (std::uint64_t stranger = 1000; stranger < 2000; ++stranger) {
        known += book.place(stranger) != nullptr ? 1 : 0;
    }
    EXPECT_LT(known, 100U);
    EXPECT_NE(book.place(1999), nullptr);
    EXPECT_NE(book.place(2), nullptr);
}

// Models one peer that moves, connects and disconnects, while outdated rows arrive at any time.
RC_GTEST_PROP(AddressBookProperty, TheAddressOfAnOpenConnectionAlwaysWins, ()) {
    AddressBook book{row(1, "a1:4647")};
    Instant now{};
    book.registered(now, {row(2, "0:1")});
    book.configured(now, row(2, "configured:1"));
    std::vector<PeerConnection> open;
    int address = 0;
    const auto text = [](int number) { return std::to_string(number) + ":1"; };
    for (const int action : *rc::gen::container<std::vector<int>>(rc::gen::inRange(0, 7))) {
        now += 1s;
        if (action == 0) {
            ++address;
        } else if (action == 1) {
            open.push_back(inbound(2, text(address)));
            open.back().remote = std::to_string(now.time_since_epoch().count());
            book.opened(now, 2, open.back());
        } else if (action == 2 && !open.empty()) {
            const auto which = *rc::gen::inRange(std::size_t{0}, open.size());
            book.closed(now, 2, open[which]);
            open.erase(open.begin() + static_cast<std::ptrdiff_t>(which));
        } else if (action == 3) {
            book.registered(now, {row(2, text(*rc::gen::inRange(0, address + 1)))});
        } else if (action == 4) {
            book.said(now, 2, text(*rc::gen::inRange(0, address + 1)), *rc::gen::inRange(0, 9));
        } else if (action == 5) {
            book.dial_failed(now, *book.place(2), "refused");
        }
        RC_ASSERT(book.standing(now, 2)->alive == !open.empty());
        if (!open.empty()) RC_ASSERT(book.place(2)->address == open.back().address);
        // The configured address always remains a candidate.
        const auto places = book.places();
        const bool back = std::ranges::any_of(
            places, [](const PeerEndpoint& place) { return place.address == "configured:1"; });
        RC_ASSERT(back);
    }
}

}  // namespace
}  // namespace drover::membership
