#include "engine/client/handover/data_handovers.hpp"

#include <algorithm>
#include <utility>

#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/client/instants.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/objects/statuses.hpp"

namespace drover::client {
namespace {

constexpr Duration handover_response_grace = std::chrono::seconds{10};

// A node may read a replacement only while that allocation is pending.
bool must_be_repeated(const schema::Response& response) {
    if (!response.has_failure()) return false;
    const Errc code = error_in(response).code;
    return code != Errc::not_found && code != Errc::permission_denied;
}

// The replacement may still wait for capacity, or for a reschedule delay.
bool may_get_replacement(const schema::Allocation& ended) {
    if (desired_status_of(ended) == schema::DesiredStatus::run)
        return client_status_of(ended) != schema::ClientStatus::complete ||
               type_of(ended.job()) == schema::JobType::service;
    // This node's report has overwritten the status "lost", but the history keeps it.
    const auto& history = ended.alloc_states();
    const bool was_lost =
        !history.empty() && client_status_of(*history.rbegin()) == schema::ClientStatus::lost;
    return was_lost || desired_status_of(ended) == schema::DesiredStatus::evict ||
           ended.desired_transition().migrate();
}

// An allocation's directory is built once its migration is over.
bool has_directory(const schema::TaskState& task) {
    return task.started_at() != 0 ||
           std::ranges::count(task.events(), "Task Setup", &schema::TaskEvent::type) != 0;
}

}  // namespace

std::optional<bool> replacement_awaits_data(const schema::Response& response) {
    if (must_be_repeated(response)) return std::nullopt;
    const schema::Allocation& replacement = response.allocation();
    return desired_status_of(replacement) == schema::DesiredStatus::run &&
           client_status_of(replacement) == schema::ClientStatus::pending &&
           std::ranges::none_of(replacement.task_states(), has_directory);
}

void DataHandovers::observe(const AllocationRunner& runner, const Turn& turn) {
    if (!runner.tasks().all_dead() || !runner.setup().may_have_files() || runner.is_removed())
        return;
    const Assignment& ended = runner.assignment();
    if (!ended.group().ephemeral_disk().migrate() || !begun_.insert(ended.id()).second) return;
    open_.emplace(ended.id(), Handover{ended.allocation()->namespace_(), turn.now,
                                       after(turn.now, turn.config.data_patience)});
}

void DataHandovers::forget(const Uuid& allocation) {
    open_.erase(allocation);
    begun_.erase(allocation);
}

bool DataHandovers::advance(Post& post, Turn& turn) {
    const auto ended =
        std::erase_if(open_, [&](const auto& one) { return turn.now >= one.second.ends_at; });
    const Duration wait = std::min(turn.config.pull_wait, turn.config.data_patience / 2);
    for (auto& [id, handover] : open_) {
        if (handover.ticket || turn.now < handover.next_at) continue;
        schema::Request request;
        request.set_namespace_(handover.namespace_);
        schema::Query& query = *request.mutable_query();
        query.set_allocation(handover.replacement.value_or(id).raw());
        query.set_min_index(handover.index);
        query.set_wait_ns(wait.count());
        handover.ticket = post.send(std::move(request), wait + handover_response_grace, turn);
    }
    return ended > 0;
}

std::optional<Instant> DataHandovers::deadline() const {
    std::optional<Instant> next;
    for (const auto& [id, handover] : open_) {
        next = earlier(next, handover.ends_at);
        if (!handover.ticket) next = earlier(next, handover.next_at);
    }
    return next;
}

DataHandovers::Handover* DataHandovers::end_request(Ticket ticket, Duration pause, Turn& turn) {
    for (auto& [id, handover] : open_) {
        if (handover.ticket != ticket) continue;
        handover.ticket.reset();
        handover.next_at = after(turn.now, retry_delay(pause, pause, 1, turn.prng));
        return &handover;
    }
    return nullptr;
}

bool DataHandovers::on(const ResponseReceived& event, Turn& turn) {
    const schema::Response& response = *event.response;
    // A purged node may not even read its own allocation until it has registered again.
    const bool is_denied_own =
        schema::has_failed_with(response, Errc::permission_denied) &&
        std::ranges::any_of(open_, [&](const auto& one) {
            return one.second.ticket == event.ticket && !one.second.replacement;
        });
    if (must_be_repeated(response) || is_denied_own)
        return end_request(event.ticket, turn.config.report_retry, turn) != nullptr;
    Handover* const handover = end_request(event.ticket, turn.config.retry_first, turn);
    if (handover == nullptr) return false;
    handover->index = response.index();
    if (handover->replacement) {
        const bool is_awaited = replacement_awaits_data(response).value_or(false);
        handover->ends_at = is_awaited ? after(turn.now, turn.config.data_patience) : turn.now;
    } else if (const auto next = Uuid::from_raw(response.allocation().next_allocation())) {
        handover->replacement = next;
        handover->index = 0;
    } else if (!may_get_replacement(response.allocation())) {
        handover->ends_at = turn.now;
    }
    return true;
}

}  // namespace drover::client
