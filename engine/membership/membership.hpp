// The join handshake as a copyable value. What it guarantees: of two first clusters that share a
// server at most one is ever formed, whatever is lost, repeated, delayed or restarted; because each
// server is bound to one set at a time, durably, before it says so, and a cluster is formed only
// with the word of every one of its servers.
//
// It never talks to a disk or network, and never founds anything once the server is a member.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/base/prng.hpp"
#include "engine/base/time.hpp"
#include "engine/membership/boundary.hpp"
#include "engine/membership/member_table.hpp"
#include "engine/membership/silent_addresses.hpp"

namespace drover::membership {

// Minted once from the server's UUID and never changed; not 0.
[[nodiscard]] std::uint64_t raft_id_of(const Uuid& id);

struct Config {
    Card self;
    std::vector<std::string> join_addresses;
    Duration retry_interval = std::chrono::seconds{1};
    std::size_t known_servers_max =
        256;  // cards beyond it are ignored: strangers cannot fill us up
};

class Membership {
public:
    Membership(Config config, SavedPromise saved, Instant now, Prng prng);

    void step(Instant now, const Input& input, std::vector<Effect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const { return next_; }

    [[nodiscard]] bool member() const { return phase_ == Phase::member; }
    [[nodiscard]] std::vector<Card> known() const { return known_.all(); }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    // outside: it has state, and was a member.
    enum class Phase : std::uint8_t { gathering, awaiting, member, outside };

    // membership.cpp
    void on(const TimePassed& input);
    void on(const MessageReceived& input);
    void on(const PromiseSaved& input);
    void on(const BecameMember& input);
    void on(const LostMembership& input);
    void on(const SelfChanged& input);
    void on(const JoinRequested& input);
    void on(const AddressAnswered& input);
    void on(const AddressFailed& input);
    void receive(const Hello& hello);
    void receive(const AdmissionRequested& request);
    void remember(const Card& card, Source source);
    void say_anew();
    void consider();
    void await_cluster();
    void ask_for_admission();
    void greet_all(bool answer_wanted);
    void greet(const std::string& address, bool answer_wanted);
    void send(const std::string& address, Message message);
    void send_to(const Card& card, Message message);
    void report(Severity severity, std::string text);

    // founding.cpp: promises, and the first cluster
    void receive(const PromiseRequested& request);
    void receive(const PromiseGiven& given);
    void receive(const PromiseRefused& refused);
    void receive(const PromiseReleased& released);
    void begin_attempt(std::vector<Card> servers);
    void ask_for_promises();
    void answer_promise(const Card& to);
    void decide_if_all_promised();
    void hear_decision(const Promise& promise);
    void form_cluster();
    void tell_founders();
    [[nodiscard]] std::vector<Card> founders_to_tell() const;
    void abandon_attempt();
    void save(std::optional<Promise> promise);
    [[nodiscard]] bool free_to_join();
    [[nodiscard]] std::vector<Card> founders() const;
    [[nodiscard]] std::optional<Card> expecting_otherwise() const;
    [[nodiscard]] bool coordinates() const;
    [[nodiscard]] bool acceptable(const PromiseRequested& request) const;

    // waiting.cpp: what an operator is told
    void complain(std::string text);
    void compare_settings(const Card& card);
    void report_waiting();
    [[nodiscard]] std::string reason_to_wait() const;
    [[nodiscard]] std::string why_no_founding() const;
    [[nodiscard]] std::string why_bound() const;

    Config config_;
    Prng prng_;
    Phase phase_ = Phase::gathering;
    Instant now_;
    Instant next_;
    MemberTable known_;  // without ourselves
    SilentAddresses silent_;
    std::optional<Promise> promise_;  // durable, except while a save is under way
    std::uint64_t highest_attempt_ = 0;
    bool saving_ = false;
    std::optional<Card> owed_;               // who waits for our word until the save is done
    std::optional<std::uint64_t> released_;  // the attempt whose release to tell after the save
    std::vector<Card> released_to_;
    std::set<Uuid> given_;  // as coordinator: whose word we have for promise_->attempt
    std::optional<Instant> cluster_seen_;  // while bound: since when one of our set is a member
    std::set<std::string> complained_;     // each oddity is reported once
    std::string waits_for_;                // as last found; reported once it has held for a while
    Instant waits_since_;
    bool waits_told_ = false;
    std::vector<Effect> effects_;  // collected during step, empty between
};

}  // namespace drover::membership
