#include "sim/run/regions/gateway_host.hpp"

#include <algorithm>

#include "engine/base/match.hpp"
#include "engine/membership/admission.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/features.hpp"
#include "sim/world/invariants.hpp"

namespace drover::sim {
namespace {

// The transport's timeouts for a dial, and for a connection that has gone silent.
constexpr Duration wan_dial_timeout = std::chrono::seconds{3};
constexpr Duration wan_silence_timeout = std::chrono::seconds{5};
constexpr Duration local_call_timeout = std::chrono::minutes{6};
constexpr Duration pause_poll = std::chrono::milliseconds{100};

std::string secret_of(ReplicationToken token) {
    if (token == ReplicationToken::none) return {};
    return token == ReplicationToken::valid ? root_secret : "00000000-0000-4000-8000-000000000002";
}

}  // namespace

GatewayHost::GatewayHost(Wan& wan, ServerPlace place)
    : wan_{wan}, place_{place}, prng_{world().stream("gateway", place.server)} {
    wan_.addresses[card().join_address] = place;
}

membership::Card GatewayHost::card() const {
    membership::Card card = membership::card_of(server().info(), 0, true, state::oldest_level,
                                                server().supported_level());
    card.join_address =
        wan_.regions[place_.cluster].spec->name + "/" + std::to_string(place_.server + 1);
    return card;
}

void GatewayHost::start() {
    const SimulatedRegion& region = wan_.regions[place_.cluster];
    const Instant now = world().now(place_.server);
    process_ = std::make_unique<Process>(Process{{card(), members_, now}, {}});
    for (const auto& other : region.hosts) {
        if (other.get() != this) process_->own_region.push_back(other->card());
    }
    if (server().release().empty()) {
        process_->gateway.emplace(
            regions::Config{region.name(), region.spec->authority, secret_of(region.spec->token),
                            server().checks_access(world())},
            now, prng_.next());
    }
    later({}, [this] { step_federation(membership::TimePassed{}); });
}

void GatewayHost::stop() {
    const std::unique_ptr<Process> ended = std::move(process_);
    if (!ended) return;
    ++incarnation_;
    for (const auto& [ticket, reply] : ended->replies) reply(nullptr);
}

void GatewayHost::later(Duration delay, std::function<void()> work) {
    if (!runs()) return;
    world().after(delay, [this, incarnation = incarnation_, work = std::move(work)](World& now) {
        if (incarnation != incarnation_) return;
        if (server().paused(now.now())) return later(pause_poll, work);
        work();
    });
}

void GatewayHost::wake_later() {
    std::optional<Instant> first = process_->federation.next_deadline();
    const auto other = process_->gateway ? process_->gateway->next_deadline() : std::nullopt;
    if (other && (!first || *other < *first)) first = other;
    const auto due = world().true_time(place_.server, first);
    if (!due || (process_->wake_at && *process_->wake_at <= *due)) return;
    process_->wake_at = due;
    later(*due - world().now(), [this, due] {
        if (process_->wake_at != due) return;
        process_->wake_at.reset();
        step_gateway({});
        step_federation(membership::TimePassed{});
    });
}

// ---- members

void GatewayHost::join(ServerPlace other) {
    const std::string& name = wan_.regions[other.cluster].name();
    if (std::ranges::any_of(members_, [&](const auto& one) { return one.card.region == name; }))
        return;
    if (runs()) send_hello(other, {card(), process_->own_region, true});
    world().after(std::chrono::seconds{1}, [this, other](World&) { join(other); });
}

void GatewayHost::send_hello(ServerPlace to, membership::Hello hello) {
    const auto input =
        std::make_shared<membership::Input>(membership::MessageReceived{std::move(hello)});
    wan_.send(place_, to, [input](GatewayHost& host) {
        if (!host.runs() || host.server().paused(host.world().now())) return;
        auto& message = std::get<membership::MessageReceived>(*input).message;
        if (!host.process_->gateway) std::get<membership::Hello>(message).gossip.reset();
        host.step_federation(*input);
    });
}

void GatewayHost::step_federation(const membership::Input& input) {
    membership::Federation& federation = process_->federation;
    std::vector<membership::Effect> effects;
    federation.step(world().now(place_.server), input, process_->own_region, effects);
    for (membership::Effect& effect : effects) {
        if (auto* const send = std::get_if<membership::SendMessage>(&effect)) {
            send_hello(wan_.addresses.at(send->address),
                       std::get<membership::Hello>(std::move(send->message)));
        } else {
            world().trace.remark(world().now(), "server.report", place_.server + 1,
                                 std::get<Report>(effect).text);
        }
    }
    if (std::exchange(process_->members_version, federation.version()) != federation.version()) {
        members_ = federation.servers();
        const regions::Input changed = regions::MembersChanged{members_};
        step_gateway({&changed, 1});
    }
    wake_later();
}

void GatewayHost::force_leave(const std::string& name) {
    process_->federation.force_leave(world().now(place_.server), name, false);
    step_federation(membership::TimePassed{});
}

// ---- the gateway

void GatewayHost::step() {
    if (runs()) step_gateway({});
}

void GatewayHost::tell(regions::Input input) {
    later({}, [this, input = std::move(input)] { step_gateway({&input, 1}); });
}

void GatewayHost::step_gateway(std::span<const regions::Input> inputs) {
    if (!process_->gateway) return;
    const Instant now = world().now(place_.server);
    std::vector<regions::Effect> effects;
    const auto deadline = process_->gateway->next_deadline();
    process_->gateway->step(now, world().wall(place_.server), server().view(), server().leads(),
                            inputs, effects);
    if (effects.empty() && deadline == process_->gateway->next_deadline()) return;
    judge_invariants(world(), place_.server, process_->gateway->broken_invariant());
    for (const regions::Effect& effect : effects) {
        std::visit(Match{[&](const regions::AskLocal& ask) {
                             ask_server(*ask.request, ask.as_server,
                                        [this, call = ask.call, incarnation = incarnation_](
                                            const regions::ResponsePtr& response) {
                                            end_call(incarnation, {}, {call, response});
                                        });
                         },
                         [&](const regions::AskRemote& ask) { ask_remote(ask); },
                         // The cancellation is lost, which is the harder case: the call goes on.
                         [](const regions::CancelCall&) {},
                         [&](const regions::Respond& one) { respond(one.ticket, one.response); },
                         [&](const regions::StatusChanged& one) {
                             process_->status = one.status;
                             process_->federation.set_status(now, one.status);
                         },
                         [&](const Report& one) {
                             world().trace.remark(world().now(), "server.report", place_.server + 1,
                                                  one.text);
                         }},
                   effect);
    }
    wake_later();
}

void GatewayHost::ask(const regions::RequestPtr& request, regions::Origin origin,
                      const Reply& reply) {
    const bool needs_gateway =
        origin != regions::Origin::user ||
        regions::needs_gateway(*request, wan_.regions[place_.cluster].name());
    if (!process_->gateway || !needs_gateway) return ask_server(*request, false, reply);
    process_->replies.emplace(++last_ticket_, reply);
    tell(regions::RequestReceived{last_ticket_, request, origin});
}

void GatewayHost::respond(regions::Ticket ticket, const regions::ResponsePtr& response) {
    const auto reply = process_->replies.extract(ticket);
    world().judge("answers");
    if (!reply) return world().fail("answers", "the region gateway responds twice to one request");
    reply.mapped()(response);
}

// This does what the agent's front end does.
void GatewayHost::ask_server(const schema::Request& request, bool as_server, const Reply& reply) {
    auto vouched = std::make_shared<schema::Request>(request);
    schema::Vouched& by_host = *vouched->mutable_authentication()->mutable_vouched();
    by_host.set_server(as_server);
    by_host.set_fresh_secret(Uuid::mint(world().wall(), prng_).text());
    world().requests.ask(world(), std::nullopt, place_.server, std::move(vouched),
                         local_call_timeout,
                         [reply](World&, const Answer& answer) { reply(answer.response); });
}

void GatewayHost::end_call(std::uint64_t incarnation, Duration delay, regions::CallEnded ended) {
    if (incarnation != incarnation_) return;
    later(delay, [this, input = regions::Input{std::move(ended)}] { step_gateway({&input, 1}); });
}

void GatewayHost::ask_remote(const regions::AskRemote& ask) {
    const ServerPlace to = wan_.addresses.at(ask.server.join_address);
    const regions::CallEnded silence{ask.call, nullptr, false, "the connection went silent"};
    const auto send_back = [this, to, silence,
                            incarnation = incarnation_](const regions::CallEnded& ended) {
        if (wan_.send(to, place_,
                      [=](GatewayHost& host) { host.end_call(incarnation, {}, ended); }))
            return;
        world().at(wan_.regions[to.cluster].world->now() + wan_silence_timeout,
                   [=, this](World&) { end_call(incarnation, {}, silence); });
    };
    world().marks.add("region.request.forwarded");
    const bool is_sent = wan_.send(
        place_, to, [call = ask.call, request = ask.request, send_back](GatewayHost& host) {
            if (!host.runs()) return send_back({call, nullptr, true, "connection refused"});
            host.ask(request, regions::Origin::region, [=](const regions::ResponsePtr& response) {
                send_back({call, response, false, "the connection was closed"});
            });
        });
    if (is_sent) return end_call(incarnation_, ask.timeout, silence);
    // Over a cut link, the request is either written to an old connection or waits for a new one.
    if (prng_.chance(1, 2)) return end_call(incarnation_, wan_silence_timeout, silence);
    end_call(incarnation_, wan_dial_timeout, {ask.call, nullptr, true, "the dial timed out"});
}

}  // namespace drover::sim
