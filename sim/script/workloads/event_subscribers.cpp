#include "sim/script/workloads/event_subscribers.hpp"

#include <set>
#include <string>

#include "engine/schema/canonical.hpp"
#include "engine/schema/request.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration subscription_wait = std::chrono::seconds{5};

// Every object whose last modification lies in the response's index range must have an event in the
// response. Returns the first object without an event, or an empty string.
std::string missing_event(const World& world, bool all_topics, std::uint64_t after,
                          const schema::Response& response) {
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr) return {};
    std::set<std::pair<std::string, std::uint64_t>> received;
    for (const schema::Event& event : response.events().events()) {
        received.emplace(event.key(), event.index());
    }
    const auto lacks = [&](const Uuid& id, std::uint64_t index) {
        return index > after && index <= response.index() && !received.contains({id.text(), index});
    };
    for (const auto& row : server->view().allocations()) {
        if (lacks(row->id, row->body.modify_index())) return "allocation " + row->id.text();
    }
    for (const auto& row : server->view().evaluations()) {
        const Uuid id = state::to_uuid(row->id());
        if (all_topics && lacks(id, row->modify_index())) return "evaluation " + id.text();
    }
    return {};
}

}  // namespace

EventSubscribers::EventSubscribers(const Scenario& scenario, const Prng& root) {
    for (const ClientLoad& load : scenario.clients) {
        if (load.kind != "subscriber") continue;
        for (std::uint32_t i = 0; i < load.count; ++i) {
            const std::size_t number = subscribers_.size();
            subscribers_.push_back({i % 2 == 0, load.interval, root.stream("subscriber", number)});
        }
    }
}

void EventSubscribers::start(World& world) {
    for (std::size_t i = 0; i < subscribers_.size(); ++i) schedule_query(world, i);
}

void EventSubscribers::schedule_query(World& world, std::size_t number) {
    Subscriber& one = subscribers_[number];
    const Duration pause = one.prng.between(one.interval / 2, one.interval * 3 / 2);
    world.after(pause, [number](World& later) {
        later.part<EventSubscribers>().send_query(later, number);
    });
}

void EventSubscribers::send_query(World& world, std::size_t number) {
    Subscriber& one = subscribers_[number];
    auto request = std::make_shared<schema::Request>();
    request->set_namespace_("*");
    request->set_request_id(Uuid::mint(world.wall(), one.prng).raw());
    request->set_consistency(schema::STALE);
    schema::Query& query = *request->mutable_query();
    query.set_min_index(one.after);
    query.set_wait_ns(subscription_wait.count());
    query.mutable_events()->set_continues(one.continues);
    auto& topic = *query.mutable_events()->add_topics();
    topic.set_name(one.all_topics ? "*" : "Allocation");
    topic.set_key("*");
    const auto server = static_cast<std::uint32_t>(one.prng.below(world.servers.size()));
    world.requests.ask(world, std::nullopt, server, std::move(request), 2 * subscription_wait,
                       [number](World& later, const Answer& answer) {
                           later.part<EventSubscribers>().on_response(later, number, answer);
                       });
}

void EventSubscribers::on_response(World& world, std::size_t number, const Answer& answer) {
    Subscriber& one = subscribers_[number];
    schedule_query(world, number);
    if (!answer.response) return;
    const schema::Response& response = *answer.response;
    if (response.failure().code() == static_cast<std::uint32_t>(Errc::conflict)) {
        world.marks.add("events.refused");
        one.after = 0;
        one.continues = false;
    }
    if (response.has_failure()) return;
    world.judge("event-stream");
    compare(world, one, response);
    if (one.continues) {
        const std::string missing = missing_event(world, one.all_topics, one.after, response);
        if (!missing.empty()) world.fail("event-stream", "a reader missed an event of " + missing);
    }
    one.after = response.index();
    one.continues = true;
}

void EventSubscribers::compare(World& world, const Subscriber& one,
                               const schema::Response& response) {
    std::map<std::uint64_t, std::string> by_index;
    std::uint64_t last = one.after + 1;
    for (const schema::Event& event : response.events().events()) {
        if (event.index() < last || event.index() > response.index()) {
            world.fail("event-stream",
                       "index " + std::to_string(event.index()) + " is out of order");
        }
        last = event.index();
        by_index[last] += schema::canonical_bytes(event);
    }
    for (const auto& [index, events] : by_index) {
        world.marks.add("events.read");
        const std::uint64_t content = schema::hash128(events).low;
        if (contents_.try_emplace({one.all_topics, index}, content).first->second == content)
            continue;
        world.fail("event-stream",
                   "two readers received different events for index " + std::to_string(index));
    }
}

}  // namespace drover::sim
