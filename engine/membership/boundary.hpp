// How servers that do not know each other yet become one cluster: everything the join handshake can
// be told, everything it can ask for, and what is said between two servers.
//
// It runs beside the server for as long as that runs: a member goes on greeting, so that servers
// whose addresses change find each other again. Messages go to addresses, because identities are
// what the handshake is there to learn.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/report.hpp"
#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"

namespace drover::schema {
class Gossip;
}

namespace drover::membership {

// What a server tells about itself.
struct Card {
    Uuid id;
    std::uint64_t raft_id{};  // membership.hpp: raft_id_of(id)
    std::string name;
    std::string region;
    std::string join_address;          // where this handshake listens
    std::string peer_address;          // where servers talk to each other once they are a cluster
    std::uint32_t bootstrap_expect{};  // 0: never forms a cluster, only joins one
    std::uint32_t raft_protocol{};
    std::string release;
    bool has_state{};           // belongs to a cluster already
    std::uint32_t level_min{};  // feature levels that it can work at; 0, 0: only the first
    std::uint32_t level_max{};
    // When the server said this of itself (Unix ns): of two cards of one server the later holds.
    // 0: a release before 0.3.0, which does not say so.
    std::int64_t told_at_ns{};
    bool outside{};  // has state, and is no member any more: it asks to be taken in again
    std::string datacenter{};

    [[nodiscard]] bool is_member() const { return has_state && !outside; }
    friend bool operator==(const Card&, const Card&) = default;
};

// A word given, durably, to one coordinator: to take part in no other first cluster. A
// coordinator's attempts only rise, so that a message of an earlier one is told apart and changes
// nothing.
struct Promise {
    std::vector<Card> servers;  // ascending by id; the first one coordinates
    std::uint64_t attempt{};
    // All have given their word, and the coordinator has noted durably that it forms the cluster:
    // nobody can take that back, and each of them may begin it.
    bool decided{};
    friend bool operator==(const Promise&, const Promise&) = default;
};

// What the host keeps durably for the handshake.
struct SavedPromise {
    std::optional<Promise> promise;
    std::uint64_t highest_attempt{};  // of any coordinator; our own next one lies above
    friend bool operator==(const SavedPromise&, const SavedPromise&) = default;
};

// ---- between servers; any of them may be lost, repeated or reordered

struct Hello {
    Card from;
    std::vector<Card> known;
    bool answer_wanted{};
    std::shared_ptr<const schema::Gossip> gossip{};  // set only by Federation
};
// With a promise that is decided it asks for nothing: it tells so, and any of its servers may.
struct PromiseRequested {
    Card from;
    Promise promise;
};
struct PromiseGiven {
    Uuid from;
    std::uint64_t attempt{};
};
// The answering server is bound to another coordinator.
struct PromiseRefused {
    Uuid from;
    std::uint64_t attempt{};
    Uuid bound_to;
};
// The coordinator has durably given up this attempt: whoever promised it is free again.
struct PromiseReleased {
    Uuid from;
    std::uint64_t attempt{};
};
// To a member: have me added to your cluster, or taken in again.
struct AdmissionRequested {
    Card from;
};
using Message = std::variant<Hello, PromiseRequested, PromiseGiven, PromiseRefused, PromiseReleased,
                             AdmissionRequested>;

// ---- inputs

struct TimePassed {};
struct MessageReceived {
    Message message;
};
struct PromiseSaved {};
// The server has found itself in its cluster's configuration, or was started with state.
struct BecameMember {};
// It left, or was taken for dead, and may come back: it asks for that from now on.
struct LostMembership {};
// What the others are to be told of this server from now on. Its identity stays.
struct SelfChanged {
    Card self;
};
// An operator names further addresses. From now on they are greeted like configured ones.
struct JoinRequested {
    std::vector<std::string> addresses;
};
// What became of the connection to an address that a message was sent to.
struct AddressAnswered {
    std::string address;
};
struct AddressFailed {
    std::string address;
    std::string reason;
};
using Input = std::variant<TimePassed, MessageReceived, PromiseSaved, BecameMember, LostMembership,
                           SelfChanged, JoinRequested, AddressAnswered, AddressFailed>;

// ---- effects

struct SendMessage {
    std::string address;
    Message message;
};
// Durable, synced, then answered by PromiseSaved; replaces what was saved before. One at a time.
struct SavePromise {
    SavedPromise saved;
};
// Start the server with exactly these as its first voters.
struct FormCluster {
    std::vector<Card> servers;
};
// Start the server without voters: an existing cluster will make contact.
struct AwaitCluster {};
// Hand RegisterServerRequest for this newcomer to the local server, which passes it to the leader.
// Where its card says that it is outside, it must still have its row: an operator has removed it
// for good where it has none.
struct AdmitServer {
    Card newcomer;
};
// Something new is known of another server: it listens at another address, say.
struct ServerHeardOf {
    Card card;
};
using drover::Report;
using drover::Severity;
using Effect = std::variant<SendMessage, SavePromise, FormCluster, AwaitCluster, AdmitServer,
                            ServerHeardOf, Report>;

}  // namespace drover::membership
