// Bootstrap: how servers that know no cluster form the first one. See membership.hpp. The README
// explains why two clusters can never form.
#include <algorithm>
#include <functional>
#include <ranges>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/base/strings.hpp"
#include "engine/membership/membership.hpp"

namespace drover::membership {
namespace {

// How many retry intervals a server that has promised waits for the outcome, once another server of
// the promised set belongs to a cluster.
constexpr int promise_timeout_retries = 5;

bool contains(const std::vector<Card>& servers, const Uuid& id) {
    return std::ranges::count(servers, id, &Card::id) != 0;
}

bool ascending(const std::vector<Card>& servers) {
    return std::ranges::adjacent_find(servers, std::greater_equal{}, &Card::id) == servers.end();
}

// A coordinator numbers its attempts, and proposes one set of servers per attempt.
bool same_attempt(const Promise& a, const Promise& b) {
    return a.attempt == b.attempt && !b.servers.empty() &&
           a.servers.front().id == b.servers.front().id;
}

}  // namespace

// Returns all servers that could bootstrap with this one, including this one, sorted by ID.
std::vector<Card> Membership::founders() const {
    std::vector<Card> servers{config_.self};
    for (const Card& card : known_.all()) {
        if (card.bootstrap_expect == config_.self.bootstrap_expect) servers.push_back(card);
    }
    std::ranges::sort(servers, {}, &Card::id);
    return servers;
}

std::optional<Card> Membership::expecting_otherwise() const {
    for (const Card& card : known_.all()) {
        if (card.bootstrap_expect != 0 && config_.self.bootstrap_expect != 0 &&
            card.bootstrap_expect != config_.self.bootstrap_expect) {
            return card;
        }
    }
    return std::nullopt;
}

bool Membership::coordinates() const {
    return promise_ && promise_->servers.front().id == config_.self.id;
}

void Membership::begin_attempt(std::vector<Card> servers) {
    given_.clear();
    save(Promise{std::move(servers), highest_attempt_ + 1});
}

void Membership::save(std::optional<Promise> promise) {
    ENSURE(!saving_);
    saving_ = true;
    promise_ = std::move(promise);
    cluster_seen_.reset();
    if (promise_) highest_attempt_ = std::max(highest_attempt_, promise_->attempt);
    effects_.push_back(SavePromise{{promise_, highest_attempt_}});
}

void Membership::on(const PromiseSaved&) {
    if (!std::exchange(saving_, false)) return;
    if (const auto to = std::exchange(owed_, std::nullopt)) answer_promise(*to);
    if (const auto attempt = std::exchange(released_, std::nullopt)) {
        for (const Card& card : std::exchange(released_to_, {})) {
            send_to(card, PromiseReleased{config_.self.id, *attempt});
        }
    }
    if (phase_ != Phase::gathering) return;
    if (promise_ && promise_->decided) return form_cluster();
    if (coordinates()) ask_for_promises();
    consider();
}

void Membership::ask_for_promises() {
    given_.insert(config_.self.id);
    for (const Card& card : promise_->servers) {
        if (!given_.contains(card.id)) send_to(card, PromiseRequested{config_.self, *promise_});
    }
    decide_if_all_promised();
}

bool Membership::acceptable(const PromiseRequested& request) const {
    const auto& servers = request.promise.servers;
    return !servers.empty() && servers.size() == config_.self.bootstrap_expect &&
           ascending(servers) && servers.front().id == request.from.id &&
           contains(servers, config_.self.id);
}

void Membership::receive(const PromiseRequested& request) {
    remember(request.from, Source::itself);
    if (request.promise.decided) {
        SOMETIMES("membership.founding_already_decided");
        return hear_decision(request.promise);
    }
    const bool given = promise_ && !saving_ && same_attempt(*promise_, request.promise);
    // While waiting for a cluster that was announced but not yet formed, repeat the earlier
    // promise.
    if (given && phase_ == Phase::awaiting) return answer_promise(request.from);
    if (phase_ != Phase::gathering) {
        SOMETIMES("membership.promise_asked_too_late");
        return greet(request.from.join_address, false);
    }
    if (!acceptable(request)) {
        return complain("refused to form a first cluster with " + request.from.name +
                        ": its set of servers does not match ours");
    }
    if (saving_) return;  // the coordinator will retry
    if (given) return answer_promise(request.from);
    if (promise_ && promise_->servers.front().id != request.from.id) {
        return send(
            request.from.join_address,
            PromiseRefused{config_.self.id, request.promise.attempt, promise_->servers.front().id});
    }
    // Ignore an older attempt. A newer attempt means that the coordinator has durably abandoned the
    // previous one.
    if (promise_ && promise_->attempt > request.promise.attempt) return;
    owed_ = request.from;
    save(request.promise);
}

void Membership::answer_promise(const Card& to) {
    if (promise_) send_to(to, PromiseGiven{config_.self.id, promise_->attempt});
}

void Membership::receive(const PromiseGiven& given) {
    if (saving_) return;
    const Card* const sender = known_.find(given.from);
    if (!coordinates() || given.attempt != promise_->attempt) {
        // The sender is still bound to an abandoned attempt, so its release must have been lost.
        if (sender != nullptr) send_to(*sender, PromiseReleased{config_.self.id, given.attempt});
    } else if (promise_->decided) {
        SOMETIMES("membership.promise_after_decision");
        if (sender != nullptr) send_to(*sender, PromiseRequested{config_.self, *promise_});
    } else if (phase_ == Phase::gathering && contains(promise_->servers, given.from)) {
        given_.insert(given.from);
        decide_if_all_promised();
    }
}

// The decision is persisted before it is announced. No delayed message can then undo it, and after
// a crash the server resumes from it.
void Membership::decide_if_all_promised() {
    if (phase_ != Phase::gathering || given_.size() != promise_->servers.size()) return;
    Promise decided = *promise_;
    decided.decided = true;
    save(std::move(decided));
}

// Handles the coordinator's decision: all servers have promised, and no promise can be released.
void Membership::hear_decision(const Promise& promise) {
    if (phase_ != Phase::gathering || saving_ || !promise_) return;
    if (promise_->decided || !same_attempt(*promise_, promise)) return;
    Promise decided = *promise_;
    decided.decided = true;
    save(std::move(decided));
}

void Membership::form_cluster() {
    phase_ = Phase::member;
    config_.self.has_state = true;
    std::vector<Card> servers = known_.latest(promise_->servers);
    for (Card& card : servers) {
        if (card.id == config_.self.id) card = config_.self;
    }
    report(Severity::info,
           "forming a cluster of " + joined(std::views::transform(servers, &Card::name), ", "));
    effects_.push_back(FormCluster{std::move(servers)});
    tell_founders();
    say_anew();
}

// Skips servers of releases before 0.3.0, which would mistake the decision for a new request.
std::vector<Card> Membership::founders_to_tell() const {
    if (!promise_ || !promise_->decided) return {};
    std::vector<Card> servers = known_.latest(promise_->servers);
    std::erase_if(servers, [&](const Card& card) {
        return card.id == config_.self.id || card.has_state || card.told_at_ns == 0;
    });
    return servers;
}

void Membership::tell_founders() {
    for (const Card& card : founders_to_tell()) {
        send(card.join_address, PromiseRequested{config_.self, *promise_});
    }
}

// When two coordinators conflict, the one with the greater ID abandons its attempt.
void Membership::receive(const PromiseRefused& refused) {
    if (phase_ != Phase::gathering || !coordinates() || saving_ || promise_->decided) return;
    if (refused.attempt != promise_->attempt || refused.bound_to >= config_.self.id) return;
    abandon_attempt();
}

void Membership::abandon_attempt() {
    released_ = promise_->attempt;
    released_to_ = promise_->servers;
    std::erase_if(released_to_, [&](const Card& card) { return card.id == config_.self.id; });
    given_.clear();
    save(std::nullopt);
}

void Membership::receive(const PromiseReleased& released) {
    if (saving_ || !promise_ || promise_->decided) return;
    if (promise_->servers.front().id != released.from) return;
    if (promise_->attempt == released.attempt) save(std::nullopt);
}

// Whether this server may join an existing cluster. A server that has promised may be counted in
// another cluster. It may join only once a server of the promised set is a cluster member, which
// proves that no second cluster exists.
bool Membership::free_to_join() {
    if (!promise_) return true;
    if (promise_->decided) return false;
    if (coordinates()) {
        SOMETIMES("membership.coordinator_gives_up");
        abandon_attempt();
        return false;
    }
    for (const Card& card : known_.latest(promise_->servers)) {
        if (!card.is_member() || card.id == config_.self.id) continue;
        if (card.told_at_ns == 0) return true;  // releases before 0.3.0 announce no decision
        // Wait for that server's decision. If it names the promised cluster, this server forms it
        // too.
        if (!cluster_seen_) cluster_seen_ = now_;
        return now_ - *cluster_seen_ >= config_.retry_interval * promise_timeout_retries;
    }
    return false;
}

}  // namespace drover::membership
