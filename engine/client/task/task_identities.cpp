#include "engine/client/task/task_identities.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/post.hpp"
#include "engine/schema/task.pb.h"

namespace drover::client {
namespace {

using FetchKind = FetchIdentity::Kind;

constexpr Duration signing_retry_min = std::chrono::seconds{1};
constexpr Duration signing_retry_max = std::chrono::minutes{1};

std::string identity_label(const FetchIdentity& request) {
    return "identity " + drover::quoted(request.identity->name());
}

std::optional<TaskFilesChanged> change_after_renewal(const FetchIdentity& request) {
    const schema::WorkloadIdentity& identity = *request.identity;
    TaskFilesChanged change{.key = request.key, .is_of_identity = true};
    change.restart = identity.change_mode() == "restart";
    if (identity.change_mode() == "signal")
        change.signals.push_back(ascii_upper(identity.change_signal()));
    if (!change.restart && change.signals.empty()) return std::nullopt;
    return change;
}

}  // namespace

std::vector<const schema::WorkloadIdentity*> delivered_identities(const schema::Task& task) {
    std::vector<const schema::WorkloadIdentity*> found;
    const auto add = [&](const schema::WorkloadIdentity& identity) {
        if (identity.env() || identity.file()) found.push_back(&identity);
    };
    add(task.identity());
    std::ranges::for_each(task.identities(), add);
    return found;
}

void TaskIdentities::begin(const TaskKey& key, const schema::Task& task) {
    entries_.clear();
    for (const schema::WorkloadIdentity* identity : delivered_identities(task)) {
        entries_.push_back(
            {{FetchKind::sign, key, std::make_shared<const schema::WorkloadIdentity>(*identity),
              task.driver()}});
    }
}

void TaskIdentities::fetch(Entry& entry, FetchKind kind, Turn& turn) {
    entry.request.kind = kind;
    entry.is_in_flight = true;
    ++fetches_;
    turn.ask(entry.request);
}

std::optional<std::vector<std::string>> TaskIdentities::obtain(Turn& turn) {
    std::vector<std::string> names;
    bool is_complete = true;
    for (Entry& entry : entries_) {
        if (entry.state == State::held) names.push_back(entry.request.identity->name());
        if (entry.state != State::missing) continue;
        is_complete = false;
        if (!entry.is_in_flight && entry.lease.may_fetch(turn.now))
            fetch(entry, FetchKind::sign, turn);
    }
    return is_complete ? std::optional{std::move(names)} : std::nullopt;
}

bool TaskIdentities::discard_outdated(bool only_expired, const Turn& turn) {
    bool has_discarded = false;
    for (Entry& entry : entries_) {
        const bool is_outdated =
            only_expired ? !entry.lease.is_valid(turn.wall) : entry.lease.is_due(turn.wall);
        if (entry.state != State::held || !is_outdated) continue;
        entry = {entry.request};
        has_discarded = true;
    }
    return has_discarded;
}

// A running task lacks an identity only if an earlier agent has started the task.
void TaskIdentities::renew_due(Turn& turn) {
    for (Entry& entry : entries_) {
        if (entry.is_in_flight) continue;
        if (entry.state == State::missing) {
            entry = {entry.request};
            fetch(entry, FetchKind::load, turn);
        } else if (entry.state == State::held && entry.lease.needs_renewal(turn)) {
            fetch(entry, FetchKind::renew, turn);
        }
    }
}

TaskIdentities::Entry* TaskIdentities::complete_fetch(const TaskKey& key, const std::string& name) {
    if (fetches_ > 0) --fetches_;
    const auto found = std::ranges::find_if(entries_, [&](const Entry& entry) {
        return entry.is_in_flight && entry.request.key == key &&
               entry.request.identity->name() == name;
    });
    if (found == entries_.end()) return nullptr;
    found->is_in_flight = false;
    return &*found;
}

TaskIdentities::Outcome TaskIdentities::on(const IdentityFetched& input, Turn& turn) {
    Entry* const entry = complete_fetch(input.key, input.name);
    if (entry == nullptr) return {};
    entry->lease.hold(input, turn);
    const bool is_fallback = entry->request.kind == FetchKind::load && entry->failures > 0;
    if (is_fallback && !entry->lease.is_valid(turn.wall)) return wait_for_server(*entry, turn);
    entry->state = State::held;
    if (entry->request.kind != FetchKind::renew) return {};
    return {.change = change_after_renewal(entry->request)};
}

TaskIdentities::Outcome TaskIdentities::on(const IdentityFetchFailed& input, Turn& turn) {
    Entry* const entry = complete_fetch(input.key, input.name);
    if (entry == nullptr) return {};
    switch (entry->request.kind) {
        case FetchKind::sign:
            return signing_failed(*entry, input.error, turn);
        case FetchKind::load:
            if (entry->failures > 0) return wait_for_server(*entry, turn);
            entry->state = State::omitted;  // the task was started without it
            break;
        case FetchKind::renew:
            entry->lease.renewal_failed(input.key.task + ": " + identity_label(entry->request),
                                        input.error, turn);
            break;
    }
    return {};
}

TaskIdentities::Outcome TaskIdentities::signing_failed(Entry& entry, const Error& error,
                                                       Turn& turn) {
    const std::string label = identity_label(entry.request);
    // The cluster is below feature level 3, or a server of 0.2.0 has answered. That release ran
    // such a task without the identity, and an upgrade must not break the task.
    if (error.code == Errc::unsupported || error.code == Errc::invalid_argument) {
        entry.state = State::omitted;
        return {.progress =
                    "The task starts without " + label +
                    ": the servers sign identities after `drover operator upgrade finalize`"};
    }
    if (error.code == Errc::permission_denied || error.code == Errc::not_found)
        return {.failure = label + ": " + error.message};
    ++entry.failures;
    entry.error = error.message;
    fetch(entry, FetchKind::load, turn);  // the token of an earlier start may still be valid
    return {};
}

TaskIdentities::Outcome TaskIdentities::wait_for_server(Entry& entry, Turn& turn) {
    entry.lease.retry_at(after(
        turn.now, retry_delay(signing_retry_min, signing_retry_max, entry.failures, turn.prng)));
    if (entry.failures > 1) return {};
    return {.progress = "Waiting for a server to sign " + identity_label(entry.request) + ": " +
                        entry.error};
}

std::optional<Instant> TaskIdentities::deadline() const {
    std::optional<Instant> next;
    for (const Entry& entry : entries_) next = earlier(next, entry.lease.deadline());
    return next;
}

}  // namespace drover::client
