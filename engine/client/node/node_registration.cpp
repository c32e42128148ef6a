#include "engine/client/node/node_registration.hpp"

#include <algorithm>
#include <string>

#include "engine/base/match.hpp"
#include "engine/base/result.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/objects/node_attributes.hpp"

namespace drover::client {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration request_timeout = seconds{30};
// A heartbeat whose answer was lost must leave time for another within the servers' grace.
constexpr Duration heartbeat_timeout = seconds{4};
constexpr Duration least_ttl = milliseconds{10};
constexpr std::uint32_t resting_step = 3;  // of the growing pause: about a second
constexpr std::uint32_t rests = 5;
// After a restore the node must be back well within the servers' failover_heartbeat_ttl.
constexpr Duration rejection_retry = seconds{4};
// A rejection is logged again about every five minutes.
constexpr std::uint32_t rejections_per_log_line = 64;

constexpr const char* unknown_cluster =
    "the servers do not know this node's cluster: they were started empty, or belong to another "
    "cluster. The node keeps its tasks and their data. Restore a snapshot that has this node, or "
    "give the old cluster up with `drover node abandon-cluster` on this machine";

}  // namespace

Duration heartbeat_retry_delay(Duration left, Prng& prng) {
    if (left < -seconds{30}) {
        SOMETIMES("client.heartbeat_long_overdue");
        left = -left;
    } else if (left < Duration{}) {
        SOMETIMES("client.heartbeat_overdue");
        return seconds{1} + prng.between(Duration{}, seconds{1});
    }
    const Duration drawn = prng.between(Duration{}, left);
    if (drawn < seconds{1}) return seconds{1} + prng.between(Duration{}, seconds{1});
    if (drawn > seconds{30}) return seconds{25} + prng.between(Duration{}, seconds{5});
    return drawn;
}

bool NodeRegistration::registered() const {
    return std::holds_alternative<Resting>(phase_) || std::holds_alternative<Beating>(phase_);
}

Instant NodeRegistration::unheard_for(Duration limit) const {
    return after(last_success_, std::max(limit, ttl_ + heartbeat_timeout));
}

// Only the wall clock goes on while a machine is suspended.
bool NodeRegistration::has_lease(const Turn& turn) const {
    constexpr Duration round_trip = std::chrono::seconds{1};  // within the servers' grace
    return ever_beaten_ && turn.now < after(last_success_, ttl_ + round_trip) &&
           turn.wall - last_contact_ < ttl_ + round_trip;
}

void NodeRegistration::resume(WallTime stored_contact, const Turn& turn) {
    const bool is_usable = stored_contact > WallTime{} && stored_contact <= turn.wall;
    last_contact_ = is_usable ? stored_contact : turn.wall;
    last_success_ = saturating_sub(turn.now, turn.wall - last_contact_);
}

bool NodeRegistration::count_suspension(const Turn& turn) {
    const Duration gap = (turn.wall - last_contact_) - (turn.now - last_success_);
    if (gap < seconds{1}) return false;
    SOMETIMES("client.suspension_noticed");
    last_success_ = saturating_sub(last_success_, gap);
    beat_soon(turn.now);
    return true;
}

void NodeRegistration::confirm_restore(schema::UpdateNodeStatusRequest fields, Instant now) {
    confirmation_ = std::move(fields);
    if (confirmation_.confirmed_restore() != 0) beat_soon(now);
}

// The answer to a heartbeat in flight is then ignored.
void NodeRegistration::beat_soon(Instant now) {
    if (registered()) phase_ = Resting{now};
}

bool NodeRegistration::awaits(Ticket ticket) const {
    const auto* registering = std::get_if<Registering>(&phase_);
    const auto* beating = std::get_if<Beating>(&phase_);
    return (registering != nullptr && registering->ticket == ticket) ||
           (beating != nullptr && beating->ticket == ticket);
}

void NodeRegistration::forgotten(Turn& turn) {
    if (!registered()) return;
    turn.report(Severity::warning, "the servers do not know this node: registering it again");
    ++failures_;
    phase_ = Unregistered{
        after(turn.now, retry_delay(turn.config.retry_first, turn.config.registration_retry,
                                    failures_, turn.prng))};
}

void NodeRegistration::reports_taken(Instant now) {
    auto* resting = std::get_if<Resting>(&phase_);
    if (ready_ || hurried_ || resting == nullptr) return;
    hurried_ = true;
    resting->next_at = now;
}

void NodeRegistration::beat(Post& post, Turn& turn) {
    schema::Request request;
    auto* status = request.mutable_update_node_status();
    *status = confirmation_;
    status->set_confirmed_restore(confirmation_.confirmed_restore());  // present even if it is 0
    status->set_node_id(turn.config.node->id());
    status->set_status("ready");
    sent_at_ = turn.now;
    phase_ = Beating{post.send(std::move(request), heartbeat_timeout, turn)};
}

void NodeRegistration::advance(const Facts& facts, Post& post, Turn& turn) {
    if (const auto* resting = std::get_if<Resting>(&phase_)) {
        if (turn.now >= resting->next_at) beat(post, turn);
        return;
    }
    const auto* unregistered = std::get_if<Unregistered>(&phase_);
    if (unregistered == nullptr || turn.now < unregistered->try_at) return;
    schema::Request request;
    auto* node = request.mutable_register_node()->mutable_node();
    *node = *turn.config.node;
    node->set_status("initializing");
    node->set_modify_index(known_index_);
    if (!facts.attributes.empty()) schema::set_attributes(*node, facts.attributes);
    has_owner_ = facts.owner.has_value();
    if (has_owner_) *request.mutable_register_node()->mutable_owner() = *facts.owner;
    // A node that the servers have known runs out of time like one that beats.
    const Duration timeout = ever_beaten_ || facts.is_urgent ? heartbeat_timeout : request_timeout;
    sent_at_ = turn.now;
    phase_ = Registering{post.send(std::move(request), timeout, turn)};
}

std::optional<Instant> NodeRegistration::deadline() const {
    if (const auto* unregistered = std::get_if<Unregistered>(&phase_)) return unregistered->try_at;
    if (const auto* resting = std::get_if<Resting>(&phase_)) return resting->next_at;
    return std::nullopt;
}

bool NodeRegistration::on(const ResponseReceived& news, Post& post, Turn& turn) {
    if (std::holds_alternative<Unregistered>(phase_) &&
        news.response->node_written().heartbeat_ttl_ns() != 0)
        SOMETIMES("client.heartbeat_answered_while_unregistered");
    if (!awaits(news.ticket)) return false;
    const bool was_registering = std::holds_alternative<Registering>(phase_);
    const auto& response = *news.response;
    if (was_registering && says_outdated(response) && response.index() > known_index_) {
        SOMETIMES("client.registration_outdated");
        known_index_ = response.index();
        renew(turn.now);
        return true;
    }
    if (response.has_failure()) {
        const bool no_leader = schema::has_failed_with(response, Errc::no_leader) ||
                               schema::has_failed_with(response, Errc::not_leader);
        const bool is_at_stake = was_registering && has_owner_;
        if (is_at_stake && schema::has_failed_with(response, Errc::conflict)) {
            rejected(unknown_cluster, turn);
        } else if (is_at_stake && schema::has_failed_with(response, Errc::permission_denied)) {
            rejected("the servers refuse this node, which keeps its tasks and their data: " +
                         response.failure().message(),
                     turn);
        } else if (was_registering) {
            SOMETIMES("client.registration_rejected");
            registration_failed(response.failure().message(), turn);
        } else if (says_node_unknown(response)) {
            SOMETIMES("client.node_unknown_to_servers");
            forgotten(turn);
        } else {
            heartbeat_failed(response.failure().message(), no_leader, turn);
        }
        return true;
    }
    failures_ = 0;
    // An agent that was paused may read an answer long after the servers gave it.
    last_success_ = std::min(turn.now, after(sent_at_, heartbeat_timeout));
    last_contact_ = turn.wall + (last_success_ - turn.now);
    known_index_ = std::max<std::uint64_t>(response.index(), 1);
    if (was_registering) {
        turn.report(Severity::info, "node registered");
        rejection_.clear();
        beat(post, turn);
        return true;
    }
    ever_beaten_ = true;
    catalog_epoch_ = response.node_written().catalog_epoch();
    const auto& status = response.node_written().status();
    ready_ = status.empty() || status == "ready";
    // Once per time to live: a node that waits for something else must not ask in circles.
    const bool was_hurried = std::exchange(hurried_, false);
    reports_wanted_ = !ready_ && !was_hurried;
    ttl_ = std::max(Duration{response.node_written().heartbeat_ttl_ns()}, least_ttl);
    // A little early, so that the heartbeats of a fleet that started together drift apart.
    phase_ = Resting{after(last_success_, ttl_ - turn.prng.between(Duration{}, ttl_ / 16))};
    return true;
}

bool NodeRegistration::on(const RequestFailed& news, Turn& turn) {
    if (!awaits(news.ticket)) return false;
    if (std::holds_alternative<Registering>(phase_)) {
        SOMETIMES("client.registration_unanswered");
        registration_failed(news.reason, turn);
    } else {
        heartbeat_failed(news.reason, false, turn);
    }
    return true;
}

void NodeRegistration::registration_failed(const std::string& reason, Turn& turn) {
    ++failures_;
    // A cluster that is just forming has its leader within seconds: the pause rests there a while.
    const bool has_rested = failures_ > resting_step + rests;
    const std::uint32_t steps = has_rested ? failures_ - rests : std::min(failures_, resting_step);
    const Duration delay =
        retry_delay(turn.config.retry_first, turn.config.registration_retry, steps, turn.prng);
    turn.report(Severity::warning, "registration of the node failed: " + reason);
    phase_ = Unregistered{after(turn.now, delay)};
}

void NodeRegistration::rejected(std::string why, Turn& turn) {
    const bool is_reminder_due = ++failures_ % rejections_per_log_line == 0;
    if (is_reminder_due || why != rejection_) turn.report(Severity::error, why);
    rejection_ = std::move(why);
    const Duration bound = std::min(rejection_retry, turn.config.registration_retry);
    phase_ = Unregistered{
        after(turn.now, retry_delay(turn.config.retry_first, bound, failures_, turn.prng))};
}

void NodeRegistration::heartbeat_failed(const std::string& reason, bool no_leader, Turn& turn) {
    ++failures_;
    turn.report(Severity::warning, "heartbeat failed: " + reason);
    const Duration soon =
        retry_delay(turn.config.retry_first, turn.config.heartbeat_retry, failures_, turn.prng);
    Duration delay = soon;
    if (ever_beaten_ && !no_leader) {
        const Duration left = last_success_ + ttl_ - turn.now;
        delay = std::min(soon, heartbeat_retry_delay(left, turn.prng));
    }
    phase_ = Resting{after(turn.now, delay)};
}

}  // namespace drover::client
