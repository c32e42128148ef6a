#include "sim/world/network/join_handshakes.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/base/match.hpp"
#include "engine/base/uuid.hpp"
#include "engine/membership/admission.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/view.hpp"
#include "sim/world/invariants.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view join_port = ":4648";
constexpr Duration admission_timeout = std::chrono::seconds{10};

// Returns the join address of the server that has this RPC address.
std::string join_address(const std::string& address) {
    return address.substr(0, address.rfind(':')).append(join_port);
}

// Returns the server's host name, which always resolves to its current address.
std::string joining_server_name(std::uint32_t server) {
    return ("server-" + std::to_string(server + 1)).append(join_port);
}

membership::Card card_of(const World& world, const ServerProcess& server) {
    schema::ServerInfo info = server.info();
    info.set_serf_address(join_address(info.address()));
    const Cluster& cluster = world.scenario.cluster;
    membership::Card card = membership::card_of(
        info, cluster.bootstrap_expect != 0 ? cluster.bootstrap_expect : cluster.servers,
        server.runs(), state::oldest_level, server.supported_level());
    card.told_at_ns = world.wall(server.number()).value();
    return card;
}

}  // namespace

JoinHandshakes::Participant JoinHandshakes::participant_of(const World& world,
                                                           const ServerProcess& server) const {
    membership::Config config;
    config.self = card_of(world, server);
    for (std::uint32_t other = 0; other < world.servers.size(); ++other) {
        // After swap-disks, a peer may have this server's first address.
        if (other == server.number() && !world.marks.count("disk.swapped")) continue;
        config.join_addresses.push_back(world.scenario.cluster.joins_names
                                            ? joining_server_name(other)
                                            : join_address(first_address(other)));
    }
    const Prng prng = world.stream("greetings", server.number());
    const auto saved = promises_.find(server.raft_id());
    return {
        server.process(),
        server.address(),
        {std::move(config), saved == promises_.end() ? membership::SavedPromise{} : saved->second,
         world.now(server.number()), prng.stream("process", server.process())}};
}

bool JoinHandshakes::listens(const World& world, std::uint32_t server) const {
    const ServerProcess& process = world.servers[server];
    const auto participant = participants_.find(server);
    return participant != participants_.end() && participant->second.process == process.process() &&
           !process.paused(world.now());
}

void JoinHandshakes::poll(World& world) {
    for (const ServerProcess& server : world.servers) {
        const std::uint32_t number = server.number();
        if (!(server.runs() || server.is_forming()) || server.paused(world.now())) continue;
        if (!listens(world, number))
            participants_.insert_or_assign(number, participant_of(world, server));
        Participant& participant = participants_.at(number);
        if (std::exchange(participant.address, server.address()) != server.address()) {
            step(world, number, membership::SelfChanged{card_of(world, server)});
        }
        const auto is_member = server.runs()
                                   ? membership::is_member(server.conf().contains(server.raft_id()),
                                                           server.wants_to_return())
                                   : std::nullopt;
        if (is_member && std::exchange(participant.is_member, is_member) != is_member) {
            step(world, number,
                 *is_member ? membership::Input{membership::BecameMember{}}
                            : membership::Input{membership::LostMembership{}});
        }
        if (participant.handshake.next_deadline() <= world.now(number))
            step(world, number, membership::TimePassed{});
    }
}

void JoinHandshakes::step(World& world, std::uint32_t server, const membership::Input& input) {
    std::vector<membership::Effect> effects;
    participants_.at(server).handshake.step(world.now(server), input, effects);
    judge_invariants(world, server, participants_.at(server).handshake.broken_invariant());
    ServerProcess& process = world.servers[server];
    const Match carry_out{
        [&](const membership::SendMessage& one) { send(world, server, one); },
        [&](const membership::SavePromise& one) { save_promise(world, server, one.saved); },
        [&](const membership::FormCluster& one) {
            world.marks.add("cluster.formed");
            process.begin_with(world, membership::first_voters(one.servers));
        },
        [&](const membership::AwaitCluster&) { process.begin_with(world, {}); },
        [&](const membership::AdmitServer& one) { admit(world, server, one.newcomer); },
        [&](const membership::ServerHeardOf& one) {
            process.book().said(world.now(server), one.card.raft_id, one.card.peer_address,
                                one.card.told_at_ns);
        },
        [&](const membership::Report& one) {
            world.trace.remark(world.now(), "server.report", server + 1, one.text);
        }};
    for (const membership::Effect& effect : effects) std::visit(carry_out, effect);
}

// The promise is lost if the process ends before the sync.
void JoinHandshakes::save_promise(World& world, std::uint32_t server,
                                  const membership::SavedPromise& saved) {
    Prng prng = world.stream("promises", server).stream("event", world.trace.count());
    world.after(world.scenario.world.disk.fsync.draw(prng),
                [server, process = world.servers[server].process(), saved](World& later) {
                    if (later.servers[server].process() != process) return;
                    later.join_handshakes.promises_[later.servers[server].raft_id()] = saved;
                    later.join_handshakes.step(later, server, membership::PromiseSaved{});
                });
}

// The newcomer asks again until it is a member.
void JoinHandshakes::admit(World& world, std::uint32_t server, const membership::Card& newcomer) {
    if (!world.servers[server].runs()) return;
    membership::ServerInfos known;
    for (const auto& info : world.servers[server].view().tables().of<state::Servers>().all())
        known.push_back(info);
    auto request = membership::admission_request(newcomer, known);
    if (!request) return;
    world.requests.ask(world, std::nullopt, server,
                       std::make_shared<const schema::Request>(std::move(*request)),
                       admission_timeout, [](World& later, const Answer& answer) {
                           if (answer.response && !answer.response->has_failure())
                               later.marks.add("server.admitted");
                       });
}

void JoinHandshakes::send(World& world, std::uint32_t from, const membership::SendMessage& effect) {
    const auto there = std::ranges::find_if(world.servers, [&](const ServerProcess& server) {
        return effect.address == join_address(server.address()) ||
               effect.address == joining_server_name(server.number());
    });
    if (there == world.servers.end()) return;
    constexpr std::size_t usual_bytes = 256;
    const Route route{from, there->number(), MessageKind::join};
    for (const Duration delay : world.filters.send(world, route, [] { return usual_bytes; })) {
        world.filters.deliver(world, route, delay,
                              [from, to = there->number(), address = there->address(),
                               sender = world.servers[from].process(), receiver = there->process(),
                               message = effect.message](World& later) {
                                  // No connection joins a process with one that had ended before.
                                  if (later.servers[from].process() != sender &&
                                      later.servers[to].process() != receiver)
                                      return;
                                  if (!later.join_handshakes.listens(later, to) ||
                                      later.servers[to].address() != address)
                                      return;
                                  later.marks.add("server.greeted");
                                  later.join_handshakes.step(later, to,
                                                             membership::MessageReceived{message});
                              });
    }
}

}  // namespace drover::sim
