#include "sim/script/workloads/list_readers.hpp"

#include <array>

#include <string>

#include "engine/schema/canonical.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/query/query.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::array watched_lists{"list_jobs", "list_nodes", "list_allocations",
                                   "list_evaluations", "list_deployments"};
constexpr Duration wait = std::chrono::seconds{10};
constexpr Duration request_timeout = std::chrono::seconds{20};
constexpr Duration wake_within = std::chrono::seconds{1};

// Hashes only the list in the response, without the metadata about the responding server.
std::uint64_t content_of(const schema::Response& response) {
    const auto* const body =
        schema::Response::descriptor()->FindFieldByNumber(response.body_case());
    if (body == nullptr) return 0;
    const auto& list = schema::Response::GetReflection()->GetMessage(response, body);
    return schema::hash128(list.SerializeAsString(), 0).low;
}

// Puts back the jobs that the server has left out as known.
server::ResponsePtr with_known_rows(const server::ResponsePtr& response,
                                    const server::ResponsePtr& last) {
    if (!response->has_rows()) return response;
    auto whole = std::make_shared<schema::Response>();
    *whole->mutable_rows()->mutable_hashes() = response->rows().hashes();
    for (int next_sent = 0; const std::uint32_t position : response->rows().known_positions()) {
        const schema::JobList& from = (position == 0 || !last ? response : last)->jobs();
        const int row = position == 0 ? next_sent++ : static_cast<int>(position) - 1;
        if (row >= from.jobs_size()) break;
        *whole->mutable_jobs()->add_jobs() = from.jobs(row);
        *whole->mutable_jobs()->add_summaries() = from.summaries(row);
    }
    return whole;
}

schema::Query query_for(const char* list) {
    schema::Query query;
    const auto* const field = schema::Query::descriptor()->FindFieldByName(list);
    (void)query.GetReflection()->MutableMessage(&query, field);
    return query;
}

}  // namespace

ListReaders::ListReaders(const Scenario& scenario, const Prng& root)
    : histories_(watched_lists.size()) {
    for (const ClientLoad& load : clients_of(scenario.clients, "watcher")) {
        const std::size_t number = readers_.size();
        readers_.push_back({number % watched_lists.size(), number / watched_lists.size() % 2 == 0,
                            load.interval, root.stream("reader", number)});
    }
}

void ListReaders::start(World& world) {
    for (std::size_t i = 0; i < readers_.size(); ++i) schedule_query(world, i);
}

void ListReaders::schedule_query(World& world, std::size_t reader) {
    Reader& one = readers_[reader];
    const Duration pause = one.prng.between(one.interval / 2, one.interval * 3 / 2);
    world.after(pause,
                [reader](World& later) { later.part<ListReaders>().send_query(later, reader); });
}

void ListReaders::send_query(World& world, std::size_t reader) {
    Reader& one = readers_[reader];
    one.server = static_cast<std::uint32_t>(one.prng.below(world.servers.size()));
    one.incarnation = world.servers[one.server].incarnation();
    one.is_blocked = true;
    one.overdue_since.reset();
    auto request = std::make_shared<schema::Request>();
    request->set_namespace_("*");
    request->set_request_id(Uuid::mint(world.wall(), one.prng).raw());
    request->set_consistency(one.is_consistent ? schema::DEFAULT : schema::STALE);
    *request->mutable_query() = query_for(watched_lists[one.list]);
    request->mutable_query()->set_min_index(one.index);
    request->mutable_query()->set_wait_ns(wait.count());
    // The other requests get whole lists, with which the history compares these.
    if (one.last_response && request->query().has_list_jobs() && one.prng.chance(3, 4))
        *request->mutable_query()->mutable_known_rows() = one.last_response->rows();
    const std::uint64_t newest = one.is_consistent ? histories_[one.list].newest() : 0;
    world.requests.ask(world, std::nullopt, one.server, std::move(request), request_timeout,
                       [reader, newest](World& later, const Answer& answer) {
                           later.part<ListReaders>().on_response(later, reader, newest, answer);
                       });
}

void ListReaders::on_response(World& world, std::size_t reader, std::uint64_t newest_before,
                              const Answer& answer) {
    Reader& one = readers_[reader];
    one.is_blocked = false;
    schedule_query(world, reader);
    if (!answer.response || answer.response->has_failure()) return;
    const std::uint64_t index = answer.response->index();
    one.last_response = with_known_rows(answer.response, one.last_response);
    const std::string wrong =
        histories_[one.list].record(index, content_of(*one.last_response), newest_before);
    world.judge("readers");
    if (!wrong.empty()) {
        world.fail("readers", std::string{watched_lists[one.list]} + " by server " +
                                  std::to_string(one.server + 1) + ": " + wrong);
    }
    world.marks.add("list.read");
    one.index = index;
}

void ListReaders::check(World& world) {
    for (Reader& one : readers_) {
        const ServerProcess& server = world.servers[one.server];
        // Only stale reads are timed, because a consistent read may have to wait for the leader.
        const bool could_respond = one.is_blocked && !one.is_consistent && one.index != 0 &&
                                   server.runs() && server.incarnation() == one.incarnation &&
                                   !server.paused(world.now());
        const bool overdue =
            could_respond &&
            state::watch_index(server.view(), "*", query_for(watched_lists[one.list])) > one.index;
        if (!overdue) {
            one.overdue_since.reset();
            continue;
        }
        if (!one.overdue_since) one.overdue_since = world.now();
        if (world.now() - *one.overdue_since < wake_within) continue;
        world.fail("readers", "server " + std::to_string(one.server + 1) +
                                  " does not wake the blocking query " + watched_lists[one.list] +
                                  " that waits at index " + std::to_string(one.index));
    }
}

}  // namespace drover::sim
