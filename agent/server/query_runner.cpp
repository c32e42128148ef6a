#include "agent/server/query_runner.hpp"

#include <utility>

#include "engine/schema/objects/failure.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/query/query_budget.hpp"

namespace drover::agent {
namespace {

constexpr unsigned slow_lane = 1;
constexpr std::uint64_t quick_steps = 200'000;  // a few milliseconds, or 2000 rows
constexpr std::size_t quick_response_bytes = std::size_t{1} << 20;
constexpr std::uint64_t own_thread_steps = 30'000;
constexpr std::size_t own_thread_response_bytes = std::size_t{64} << 10,
                      own_thread_queries_max = 32;

struct RunningQuery {
    server::AnswerQuery effect;
    std::function<bool()> is_cancelled;
    OnResponse respond;
};
using RunningQueryPtr = std::shared_ptr<const RunningQuery>;

thread_local bool* has_queued = nullptr;  // set while this thread is in queue_requests()
thread_local std::vector<RunningQueryPtr>* own_queries = nullptr;  // and in serve_queued()

void reject_as_busy(const RunningQuery& query) {
    query.respond(schema::failed_response(
        {Errc::overloaded, "too many queries are queued on this server; try again later"}));
}

void run_slowly(io::WorkerPool& pool, const RunningQueryPtr& query) {
    const auto work = [query] {
        if (query->is_cancelled()) return;
        state::QueryBudget budget{UINT64_MAX, query->is_cancelled};
        query->respond(server::answer(query->effect, &budget));
    };
    if (!pool.offer_in_lane(slow_lane, work, query->effect.request->ByteSizeLong()))
        reject_as_busy(*query);
}

void try_quickly(io::WorkerPool& pool, const RunningQueryPtr& query) {
    state::QueryBudget budget{quick_steps, {}};
    const server::ResponsePtr response = server::answer(query->effect, &budget);
    if (budget.is_over() && budget.exceeds_total()) return run_slowly(pool, query);
    // The HTTP API serializes a response on the thread that delivers it. That takes longer than the
    // query, so large responses are delivered in the slow lane.
    const std::size_t bytes =
        query->effect.request->query().has_node_work() ? 0 : response->ByteSizeLong();
    const auto respond = [query, response] { query->respond(response); };
    if (bytes <= quick_response_bytes || !pool.offer_in_lane(slow_lane, respond, bytes)) respond();
}

void run_in_pool(io::WorkerPool& pool, const RunningQueryPtr& query) {
    if (!pool.offer([&pool, query] { try_quickly(pool, query); },
                    query->effect.request->ByteSizeLong()))
        reject_as_busy(*query);
}

void try_here(io::WorkerPool& pool, const RunningQueryPtr& query) {
    state::QueryBudget budget{own_thread_steps, {}};
    const server::ResponsePtr response = server::answer(query->effect, &budget);
    if (budget.is_over()) return run_in_pool(pool, query);
    const std::size_t bytes = response->ByteSizeLong();
    const auto respond = [query, response] { query->respond(response); };
    const unsigned lane = bytes <= quick_response_bytes ? 0 : slow_lane;
    if (bytes <= own_thread_response_bytes || !pool.offer_in_lane(lane, respond, bytes)) respond();
}

// These read one object, or count each row of a list against their budget.
bool is_short(const schema::Query& query) {
    return query.has_job() || query.has_job_summary() || query.has_node() ||
           query.has_allocation() || query.has_evaluation() || query.has_deployment() ||
           query.has_list_jobs();
}

}  // namespace

void QueryRunner::answer(server::AnswerQuery effect) {
    const server::Ticket ticket = effect.ticket;
    const auto query = std::make_shared<const RunningQuery>(
        RunningQuery{std::move(effect),
                     [this, ticket] { return !engine_.running() || !requests_.contains(ticket); },
                     [this, ticket](server::ResponsePtr response) {
                         requests_.respond(ticket, std::move(response));
                     }});
    if (query->effect.file) return run_slowly(threads_, query);
    if (own_queries == nullptr || own_queries->size() == own_thread_queries_max ||
        !is_short(query->effect.request->query()))
        return run_in_pool(threads_, query);
    own_queries->push_back(query);
}

bool QueryRunner::queue_requests(const std::function<void()>& handle) {
    bool any = false;
    bool* const outer = std::exchange(has_queued, &any);
    handle();
    has_queued = outer;
    return any;
}

void QueryRunner::serve_queued() {
    std::vector<RunningQueryPtr> queries;
    auto* const outer = std::exchange(own_queries, &queries);
    if (engine_.running()) engine_.thread().step_or_wake(own_thread_queries_max);
    own_queries = outer;
    for (const RunningQueryPtr& query : queries) try_here(threads_, query);
}

// Writes that arrive together are cheaper in one step of the engine's own thread.
io::Wake QueryRunner::wake_for(const schema::Request& request) const {
    if (has_queued == nullptr || (!request.has_query() && requests_.has_writes()))
        return io::Wake::now;
    *has_queued = true;
    return io::Wake::later;
}

}  // namespace drover::agent
