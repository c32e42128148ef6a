#include "sim/world/network/requests.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/schema/request.pb.h"

#include "sim/scenario/reader/step_keys.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration silence_limit = std::chrono::seconds{5};

// The name of what is asked, as the schema calls it.
std::string_view kind_of(const schema::Request& request) {
    const google::protobuf::Message* message = &request;
    if (request.has_query()) message = &request.query();
    const auto* oneof = message->GetDescriptor()->oneof_decl(0);
    const auto* field = message->GetReflection()->GetOneofFieldDescriptor(*message, oneof);
    return field == nullptr ? std::string_view{"nothing"} : std::string_view{field->name()};
}

std::string_view outcome_of(const Answer& answer) {
    if (answer.never_sent) return "refused connection";
    if (answer.response == nullptr) return "no answer";
    return answer.response->has_failure() ? "failure" : "answered";
}

bool has_access_control(const World& world) {
    const auto closes = [](const Step& step) { return step[acl_key].value_or(false); };
    return world.scenario.cluster.knobs.acl.value_or(false) ||
           std::ranges::any_of(world.scenario.timeline, closes);
}

// The operators of a scenario may do everything, also before there is a token.
server::RequestPtr vouched(schema::Request request) {
    request.mutable_authentication()->mutable_vouched()->set_server(true);
    return std::make_shared<const schema::Request>(std::move(request));
}

}  // namespace

std::uint64_t Requests::ask(World& world, std::optional<Endpoint> from, std::uint32_t server,
                            server::RequestPtr request, Duration timeout, OnAnswer on_answer) {
    const std::uint64_t id = next_++;
    open_.emplace(id, Open{from, server, std::move(on_answer), false, false});
    world.trace.event(world.now(), "request.sent", from ? *from + 1 : 0, id, server + 1,
                      kind_of(*request));
    world.notify(&Observer::request_sent, id, from, server, *request);
    world.after(timeout, [id](World& later) { later.requests.time_out(later, id); });
    world.filters.pass_wire(world, request);
    const Action arrival = [id, request](World& later) {
        later.requests.arrive(later, id, request);
    };
    if (!from) {
        world.after(Duration{}, arrival);
        return id;
    }
    const Route route{*from, server, message_kind(*request)};
    const auto delays = world.filters.send(world, route, [&] { return request->ByteSizeLong(); });
    if (delays.empty()) {
        connection_breaks(world, id);
        return id;
    }
    world.filters.deliver(world, route, delays.front(), arrival);
    return id;
}

void Requests::cancel(World& world, std::uint64_t id) {
    const auto open = open_.extract(id);
    if (open.empty() || !open.mapped().delivered) return;
    world.servers[open.mapped().server].tell(world, server::RequestAbandoned{server::Ticket{id}});
}

void Requests::arrive(World& world, std::uint64_t id, server::RequestPtr request) {
    const auto open = open_.find(id);
    if (open == open_.end() || open->second.broken) return;
    ServerProcess& server = world.servers[open->second.server];
    if (!server.runs()) {
        close(world, id, Answer{nullptr, true});
        return;
    }
    open->second.delivered = true;
    if (!request->check_only()) world.coverage.requests.insert(request->body_case());
    if (request->has_query()) world.coverage.queries.insert(request->query().kind_case());
    // As in the HTTP API, "global" means the server's own region.
    if (const std::string& own = world.scenario.cluster.region;
        own != "global" && request->region() == "global") {
        auto local = std::make_shared<schema::Request>(*request);
        local->set_region(own);
        request = std::move(local);
    }
    if (!request->has_authentication() && has_access_control(world)) request = vouched(*request);
    server.tell(world, server::RequestReceived{server::Ticket{id}, std::move(request)});
}

void Requests::respond(World& world, std::uint32_t server, server::Ticket ticket,
                       const std::function<server::ResponsePtr()>& response) {
    const auto open = open_.find(ticket.value());
    if (open == open_.end() || open->second.broken) return;
    ENSURE(open->second.server == server);
    const std::uint64_t id = ticket.value();
    if (!open->second.from) {
        close(world, id, Answer{response(), false});
        return;
    }
    const Route route{server, *open->second.from, MessageKind::response};
    const auto delays =
        world.filters.send(world, route, [&] { return response()->ByteSizeLong(); });
    if (delays.empty()) {
        connection_breaks(world, id);
        return;
    }
    world.filters.deliver(world, route, delays.front(), [id, response](World& later) {
        later.requests.close(later, id, Answer{response(), false});
    });
}

// Requests travel over connections: what is lost on the way is a broken connection, and its ends
// notice by its silence.
void Requests::connection_breaks(World& world, std::uint64_t id) {
    world.after(silence_limit, [id](World& later) { later.requests.time_out(later, id); });
}

void Requests::close(World& world, std::uint64_t id, Answer answer) {
    const auto open = open_.find(id);
    if (open == open_.end()) return;
    const OnAnswer on_answer = std::move(open->second.on_answer);
    const auto from = open->second.from;
    open_.erase(open);
    world.filters.pass_wire(world, answer.response);
    world.trace.event(world.now(), "request.closed", from ? *from + 1 : 0, id,
                      answer.response ? answer.response->index() : 0, outcome_of(answer));
    world.notify(&Observer::request_closed, id, answer.response.get());
    on_answer(world, answer);
}

void Requests::time_out(World& world, std::uint64_t id) {
    const auto open = open_.find(id);
    if (open == open_.end()) return;
    ServerProcess& server = world.servers[open->second.server];
    if (open->second.delivered && server.runs()) {
        server.tell(world, server::RequestAbandoned{server::Ticket{id}});
    }
    close(world, id, Answer{nullptr, false});
}

void Requests::server_crashed(World& world, std::uint32_t server) {
    for (auto& [id, open] : open_) {
        if (open.server != server || !open.delivered) continue;
        const auto delays =
            open.from ? world.network.send(server, *open.from) : Arrivals{Duration{}};
        if (delays.empty()) {
            connection_breaks(world, id);
            continue;
        }
        world.after(delays.front(),
                    [id = id](World& later) { later.requests.close(later, id, Answer{}); });
    }
}

void Requests::server_moved(World& world, std::uint32_t server) {
    for (auto& [id, open] : open_) {
        if (open.server != server || !open.from || std::exchange(open.broken, true)) continue;
        connection_breaks(world, id);
    }
}

void Requests::asker_moved(World& world, Endpoint from) {
    for (auto& [id, open] : open_) {
        if (open.from != from || std::exchange(open.broken, true)) continue;
        connection_breaks(world, id);
    }
}

void Requests::asker_crashed(World& world, Endpoint from) {
    std::vector<std::uint64_t> gone;
    for (const auto& [id, open] : open_) {
        if (open.from == from) gone.push_back(id);
    }
    for (const std::uint64_t id : gone) cancel(world, id);
}

}  // namespace drover::sim
