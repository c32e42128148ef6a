#include "engine/client/allocation/data_migrations.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/records/assignment.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/objects/statuses.hpp"

namespace drover::client {
namespace {

constexpr Duration grace = std::chrono::seconds{10};
constexpr Duration first_progress_interval = std::chrono::seconds{10};

// A failed allocation may still be cleaning up, so all of its tasks must be dead too.
bool has_stopped_writing(const schema::Allocation& allocation) {
    return is_terminal(client_status_of(allocation)) &&
           std::ranges::all_of(allocation.task_states(), [](const auto& task) {
               return status_of(task) == schema::TaskStatus::dead;
           });
}

bool is_out_of_reach(const schema::Allocation& allocation) {
    return client_status_of(allocation)
        .is_any_of(schema::ClientStatus::lost, schema::ClientStatus::unknown);
}

std::string mebibytes(std::uint64_t bytes) { return std::to_string(bytes >> 20U) + " MiB"; }

}  // namespace

bool DataMigrations::is_over(const Replacement& replacement, Turn& turn) {
    const auto [known, fresh] = moves_.try_emplace(replacement.id);
    Move& move = known->second;
    if (fresh) {
        move.replacement = replacement;
        move.next_at = turn.now;
        move.give_up_at = after(turn.now, turn.config.data_patience);
    }
    return move.phase == Phase::over;
}

void DataMigrations::forget(const Uuid& replacement, Turn& turn) {
    const auto known = moves_.find(replacement);
    if (known == moves_.end()) return;
    if (known->second.phase == Phase::fetching) turn.ask(AbandonData{replacement});
    moves_.erase(known);
}

void DataMigrations::advance(bool registered, Post& post, Turn& turn) {
    for (auto& [id, move] : moves_) {
        if (move.phase == Phase::over) continue;
        if (turn.now >= move.give_up_at) {
            give_up(move, move.timeout_reason, turn);
        } else if (move.phase == Phase::resting && registered && turn.now >= move.next_at) {
            SOMETIMES("client.migration_retried");
            ask(move, post, turn);
        }
    }
}

std::optional<Instant> DataMigrations::deadline(bool registered) const {
    std::optional<Instant> next;
    for (const auto& [id, move] : moves_) {
        if (move.phase == Phase::over) continue;
        next = earlier(next, move.give_up_at);
        if (move.phase == Phase::resting && registered) next = earlier(next, move.next_at);
    }
    return next;
}

void DataMigrations::ask(Move& move, Post& post, Turn& turn) {
    schema::Request request;
    request.set_namespace_(move.replacement.namespace_);
    auto& query = *request.mutable_query();
    if (move.node) {
        query.set_node(move.node->raw());
    } else {
        query.set_allocation(move.replacement.previous.raw());
        query.set_min_index(move.index);
        query.set_wait_ns(turn.config.pull_wait.count());
    }
    move.phase = Phase::asking;
    move.asked = post.send(std::move(request), turn.config.pull_wait + grace, turn);
}

void DataMigrations::rest(Move& move, Duration pause, Turn& turn) {
    move.phase = Phase::resting;
    move.next_at = after(turn.now, pause);
}

void DataMigrations::give_up(Move& move, const std::string& reason, Turn& turn) {
    if (move.phase == Phase::fetching) turn.ask(AbandonData{move.replacement.id});
    move.phase = Phase::over;
    add_message(move, "Starts without the data of allocation " + move.replacement.previous.text() +
                          ": " + reason);
}

void DataMigrations::add_message(const Move& move, std::string text) {
    messages_.push_back({move.replacement.id, std::move(text)});
}

DataMigrations::Move* DataMigrations::find(Ticket ticket) {
    for (auto& [id, move] : moves_) {
        if (move.phase == Phase::asking && move.asked == ticket) return &move;
    }
    return nullptr;
}

DataMigrations::Move* DataMigrations::fetching(const Uuid& replacement) {
    const auto known = moves_.find(replacement);
    const bool fetches = known != moves_.end() && known->second.phase == Phase::fetching;
    return fetches ? &known->second : nullptr;
}

// ---- responses from the servers

bool DataMigrations::on(const ResponseReceived& event, Turn& turn) {
    Move* const move = find(event.ticket);
    if (move == nullptr) return false;
    const schema::Response& response = *event.response;
    if (response.has_failure() && !schema::has_failed_with(response, Errc::not_found)) {
        SOMETIMES("client.migration_lookup_fails");
        rest(*move, retry_delay(turn.config.retry_first, turn.config.report_retry, 2, turn.prng),
             turn);
    } else if (move->node) {
        on_node_response(*move, response, turn);
    } else {
        on_allocation_response(*move, response, turn);
    }
    return true;
}

void DataMigrations::on_allocation_response(Move& move, const schema::Response& response,
                                            Turn& turn) {
    if (!response.has_allocation()) return give_up(move, "it has been removed", turn);
    const schema::Allocation& previous = response.allocation();
    if (is_out_of_reach(previous)) return give_up(move, "its node does not answer", turn);
    if (previous.node_id() == turn.config.node->id())
        return give_up(move, "they are no longer on this node", turn);
    if (has_stopped_writing(previous)) {
        SOMETIMES("client.migration_source_ended");
        move.node = Uuid::from_raw(previous.node_id());
        return move.node ? rest(move, Duration{}, turn)
                         : give_up(move, "its record names no node", turn);
    }
    if (move.index == 0) {
        add_message(move, "Waits for the end of allocation " + move.replacement.previous.text() +
                              " on another node, to take over its data");
    }
    move.index = response.index();
    rest(move, turn.config.retry_first, turn);
}

void DataMigrations::on_node_response(Move& move, const schema::Response& response, Turn& turn) {
    if (!response.has_node() || is_away(response.node()))
        return give_up(move, "its node does not answer", turn);
    move.phase = Phase::fetching;
    move.progress_interval = first_progress_interval;
    move.next_progress_at = after(turn.now, first_progress_interval);
    turn.ask(FetchData{move.replacement.id, move.replacement.previous, *move.node});
    if (move.failures > 0) return;
    add_message(move, "Fetches the data of allocation " + move.replacement.previous.text() +
                          " from node " + response.node().name());
}

// ---- events from the host

void DataMigrations::on(const DataFetched& event, Turn&) {
    Move* const move = fetching(event.allocation);
    if (move == nullptr) return;
    move->phase = Phase::over;
    add_message(*move, "Has taken over the data of allocation " +
                           move->replacement.previous.text() + ": " + mebibytes(event.bytes) +
                           (event.remark.empty() ? "" : "; " + event.remark));
}

void DataMigrations::on(const DataFetchFailed& event, Turn& turn) {
    Move* const move = fetching(event.allocation);
    if (move == nullptr) return;
    if (event.for_good) {
        move->phase = Phase::resting;  // the fetch has ended, so give_up() must not cancel it
        return give_up(*move, event.reason, turn);
    }
    if (++move->failures == 1) add_message(*move, "Fetches the data again: " + event.reason);
    move->timeout_reason = event.reason;
    move->node.reset();  // look the node up again: it may be down by now
    move->index = 0;
    rest(*move,
         retry_delay(turn.config.retry_first, turn.config.pull_retry, move->failures, turn.prng),
         turn);
}

// The timeout is extended only when an attempt gets further than all earlier attempts.
void DataMigrations::on(const DataProgress& event, Turn& turn) {
    Move* const move = fetching(event.allocation);
    if (move == nullptr || event.bytes <= move->bytes) return;
    move->bytes = event.bytes;
    move->timeout_reason = "nothing more came from its node";
    move->give_up_at = after(turn.now, turn.config.data_patience);
    if (turn.now < move->next_progress_at) return;
    move->progress_interval *= 2;  // back off, because a task keeps only a few events
    move->next_progress_at = after(turn.now, move->progress_interval);
    add_message(*move, "Fetches the data: " + mebibytes(event.bytes) + " have arrived");
}

}  // namespace drover::client
