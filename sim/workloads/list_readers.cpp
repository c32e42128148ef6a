#include "sim/workloads/list_readers.hpp"

#include <array>

#include <string>

#include "engine/schema/canonical.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/query/query.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

constexpr std::array watched_lists{schema::Query::kListJobs, schema::Query::kListNodes,
                                   schema::Query::kListAllocations, schema::Query::kListEvaluations,
                                   schema::Query::kListDeployments};
constexpr Duration wait = std::chrono::seconds{10};
constexpr Duration patience = std::chrono::seconds{20};
constexpr Duration wake_within = std::chrono::seconds{1};

// The list itself, without what its server says of itself.
std::uint64_t content_of(const schema::Response& response) {
    const auto* const body =
        schema::Response::descriptor()->FindFieldByNumber(response.body_case());
    if (body == nullptr) return 0;
    const auto& list = schema::Response::GetReflection()->GetMessage(response, body);
    return schema::hash128(list.SerializeAsString(), 0).low;
}

std::string name_of(schema::Query::KindCase list) {
    return std::string{
        schema::Query::descriptor()->FindFieldByNumber(static_cast<int>(list))->name()};
}

schema::Query about(schema::Query::KindCase list) {
    schema::Query query;
    const auto* const field =
        schema::Query::descriptor()->FindFieldByNumber(static_cast<int>(list));
    (void)query.GetReflection()->MutableMessage(&query, field);
    return query;
}

}  // namespace

Readers::Readers(const Scenario& scenario, const Prng& root) : histories_(watched_lists.size()) {
    for (const ClientLoad& load : scenario.clients) {
        if (load.kind != "watcher") continue;
        for (std::uint32_t i = 0; i < load.count; ++i) {
            const std::size_t number = readers_.size();
            readers_.push_back({number % watched_lists.size(),
                                number / watched_lists.size() % 2 == 0, load.interval,
                                root.stream("reader", number)});
        }
    }
}

void Readers::start(World& world) {
    for (std::size_t i = 0; i < readers_.size(); ++i) ask_later(world, i);
}

void Readers::ask_later(World& world, std::size_t reader) {
    Reader& one = readers_[reader];
    const Duration pause = one.prng.between(one.interval / 2, one.interval * 3 / 2);
    world.after(pause, [reader](World& later) { later.part<Readers>().ask(later, reader); });
}

void Readers::ask(World& world, std::size_t reader) {
    Reader& one = readers_[reader];
    one.server = static_cast<std::uint32_t>(one.prng.below(world.servers.size()));
    one.incarnation = world.servers[one.server].incarnation();
    one.waits = true;
    one.overdue_since.reset();
    auto request = std::make_shared<schema::Request>();
    request->set_namespace_("*");
    request->set_request_id(Uuid::mint(world.wall(), one.prng).raw());
    request->set_consistency(one.present ? schema::DEFAULT : schema::STALE);
    *request->mutable_query() = about(watched_lists[one.list]);
    request->mutable_query()->set_min_index(one.index);
    request->mutable_query()->set_wait_ns(wait.count());
    const std::uint64_t newest = one.present ? histories_[one.list].newest() : 0;
    world.requests.ask(world, std::nullopt, one.server, std::move(request), patience,
                       [reader, newest](World& later, const Answer& answer) {
                           later.part<Readers>().told(later, reader, newest, answer);
                       });
}

void Readers::told(World& world, std::size_t reader, std::uint64_t newest_before,
                   const Answer& answer) {
    Reader& one = readers_[reader];
    one.waits = false;
    ask_later(world, reader);
    if (!answer.response || answer.response->has_failure()) return;
    const std::uint64_t index = answer.response->index();
    const std::string wrong =
        histories_[one.list].note(index, content_of(*answer.response), newest_before);
    if (!wrong.empty()) {
        world.fail("readers", name_of(watched_lists[one.list]) + " by server " +
                                  std::to_string(one.server + 1) + ": " + wrong);
    }
    world.marks.add("list.read");
    one.index = index;
}

void Readers::look(World& world) {
    for (Reader& one : readers_) {
        const ServerProcess& server = world.servers[one.server];
        // A server that has yet to ask a leader whether it is up to date may take its time.
        const bool could_tell = one.waits && !one.present && one.index != 0 && server.runs() &&
                                server.incarnation() == one.incarnation &&
                                !server.paused(world.now());
        const bool overdue =
            could_tell &&
            state::watch_index(server.view(), "*", about(watched_lists[one.list])) > one.index;
        if (!overdue) {
            one.overdue_since.reset();
            continue;
        }
        if (!one.overdue_since) one.overdue_since = world.now();
        if (world.now() - *one.overdue_since < wake_within) continue;
        world.fail("readers", "server " + std::to_string(one.server + 1) +
                                  " does not wake whoever follows " +
                                  name_of(watched_lists[one.list]) + " and knows index " +
                                  std::to_string(one.index));
    }
}

}  // namespace drover::sim
