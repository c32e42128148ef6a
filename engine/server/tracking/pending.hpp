// Requests that have been taken and not been answered: who asked, where each stands, how much they
// weigh together, when each must be looked at again, and which of them came twice or can never
// happen any more. Internal.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/policy/caller.hpp"
#include "engine/server/boundary.hpp"

namespace drover::server {

using RequestKey = std::uint64_t;

// Who asked: this server's host, another server, or this server itself.
struct OwnWork {
    std::optional<raft::RaftId> through{};  // a member that is to pass it on: we are outside
    friend auto operator<=>(const OwnWork&, const OwnWork&) = default;
};
struct PeerTicket {
    raft::RaftId peer;
    Ticket ticket;
    std::optional<raft::Term> term;  // the only one in which we may propose it
    friend auto operator<=>(const PeerTicket&, const PeerTicket&) = default;
};
using Origin = std::variant<Ticket, PeerTicket, OwnWork>;

enum class Phase : std::uint8_t {
    held,          // no leader is known, or ours is not ready: tried again
    forwarded,     // with another server; a write's fate is not known from here on
    proposed,      // in our log; its slot will show its fate
    reading,       // waits for a read index
    confirmed,     // waits until that index is applied
    parked,        // a blocking query that waits for a change
    planning,      // `job plan` that is being computed
    handing_over,  // leadership is on its way to another server
};

struct Pending {
    Origin origin;
    RequestPtr request;
    std::uint64_t bytes{};
    Instant deadline{};                   // then it is answered, whatever is known
    Instant hold_until{};                 // a leader must be found by then
    std::optional<raft::RaftId> forwarded_to{};
    std::optional<raft::Term> forwarded_in{};  // the only term in which that server may propose it
    bool fate_hidden = false;         // our log does not show what became of what we passed on
    std::optional<Error> held_for{};  // what it waits for, where that is not a leader
    std::optional<raft::RaftId> successor{};  // while it is handing over
    std::uint64_t context{};                  // of its read index
    std::uint64_t read_index{};               // once it is confirmed
    std::string warnings{};
    acl::CallerPtr caller{};     // once it was judged, and its credential is valid
    bool has_caught_up = false;  // a write has passed a read index, as one without an entry must
    // The kind and the sender of a write that declares an OrderedView.
    std::optional<std::pair<int, std::string>> series{};
};

// The latest writes that other servers passed on and that were taken up here.
class TakenUp {
public:
    void add(const PeerTicket& ticket);
    void forget(const PeerTicket& ticket);
    [[nodiscard]] bool contains(const PeerTicket& ticket) const { return known_.contains(ticket); }

private:
    std::uint64_t last_ = 0;
    std::map<PeerTicket, std::uint64_t> known_;
    std::map<std::uint64_t, PeerTicket> order_;
};

class Requests {
public:
    // Keys go out to other servers as tickets: a server that starts again must not use those of its
    // former life, whose answers may still be on their way. So they count on from a random number.
    explicit Requests(RequestKey before_first) : last_{before_first} {}

    // Whether another server's network repeats what is under way here, or was written here lately.
    [[nodiscard]] bool is_repeated(const Origin& origin) const;
    // The new request's key. It is held.
    RequestKey add(Pending pending);
    void erase(RequestKey key);
    [[nodiscard]] Pending* find(RequestKey key);
    [[nodiscard]] Pending& at(RequestKey key);  // which must be there
    [[nodiscard]] std::optional<RequestKey> of(const Origin& origin) const;
    void move(RequestKey key, Phase phase);
    // False also for one that is not under way any more.
    [[nodiscard]] bool is(RequestKey key, Phase phase) const;
    [[nodiscard]] Phase phase_of(RequestKey key) const;  // which must be there
    [[nodiscard]] std::vector<RequestKey> in_phase(Phase phase) const;
    // Whether a write of the same series is in the log and not applied yet.
    [[nodiscard]] bool has_unapplied_predecessor(RequestKey key) const;
    // A write is to be proposed here, and what repeats it is dropped from now on; or nothing came
    // of it.
    void take_up(RequestKey key);
    void give_back(RequestKey key);
    // The one that carries this request id and was forwarded.
    [[nodiscard]] std::optional<RequestKey> forwarded_with_id(const std::string& request_id) const;
    void note_forwarded(RequestKey key, const std::string& request_id);
    // Those that never happen, now that an entry of this term is applied. What a leader was given
    // to propose in its term lies in front of all later terms, or nowhere. So whoever waits for a
    // crashed leader waits for an election and no longer.
    [[nodiscard]] std::vector<RequestKey> disproved_by(raft::Term applied);

    // One timer each.
    void wake_at(RequestKey key, Instant at);
    [[nodiscard]] std::vector<RequestKey> due(Instant now);
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
    [[nodiscard]] std::size_t size() const { return pending_.size(); }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    RequestKey last_;
    std::uint64_t bytes_ = 0;
    std::map<RequestKey, Pending> pending_;
    std::map<RequestKey, Phase> phases_;
    std::set<std::pair<Phase, RequestKey>> by_phase_;
    TakenUp taken_up_;
    raft::Term applied_term_;
    std::map<Origin, RequestKey> by_origin_;
    std::map<std::string, RequestKey> forwarded_ids_;
    std::map<RequestKey, std::string> id_of_forwarded_;
    std::map<std::pair<int, std::string>, RequestKey> last_proposed_;  // by series
    std::map<RequestKey, Instant> timers_;
    std::set<std::pair<Instant, RequestKey>> order_;
};

}  // namespace drover::server
