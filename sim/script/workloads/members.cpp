#include "sim/script/workloads/members.hpp"

#include <vector>

#include "engine/schema/request.pb.h"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration patience = std::chrono::seconds{10};
constexpr Duration retry = std::chrono::milliseconds{500};

bool failed_with(const schema::Response& response, Errc code) {
    return response.has_failure() && response.failure().code() == static_cast<std::uint32_t>(code);
}

}  // namespace

void Members::remove(World& world, std::uint32_t server) {
    if (!out_.insert(server).second) return;
    if (busy_.insert(server).second) ask(world, server);
}

void Members::add(World& world, std::uint32_t server) {
    if (out_.erase(server) == 0) return;
    if (busy_.insert(server).second) ask(world, server);
}

void Members::add_all(World& world) {
    const std::set<std::uint32_t> all = out_;
    for (const std::uint32_t server : all) add(world, server);
    look_again(world);
}

// A removal that nobody answered may still be on its way, and be carried out after what was asked
// for later: an operator looks whether the members are those that were wished for.
void Members::look_again(World& world) {
    const ServerProcess* const leader = world.leader();
    for (std::uint32_t server = 0; leader != nullptr && server < world.servers.size(); ++server) {
        if (world.frozen(server)) continue;
        const bool votes = leader->conf().votes(world.servers[server].raft_id());
        if (votes == out(server) && busy_.insert(server).second) ask(world, server);
    }
    world.after(patience, [](World& later) { later.part<Members>().look_again(later); });
}

// The newest wish counts; while an older one is on its way, its answer asks again.
void Members::ask(World& world, std::uint32_t server) {
    const bool out = out_.contains(server);
    std::vector<std::uint32_t> running;
    for (const auto& one : world.servers) {
        if (one.runs()) running.push_back(one.number());
    }
    if (running.empty()) return answered(world, server, out, {nullptr, true});
    const std::uint32_t asked = running[prng_.below(running.size())];
    const Uuid id = Uuid::mint(world.wall(), prng_);
    const ServerProcess& named = world.servers[server];
    world.requests.ask(
        world, std::nullopt, asked,
        out ? remove_peer_request(id, named.info()) : register_server_request(id, named.info()),
        patience, [server, out](World& later, const Answer& answer) {
            later.part<Members>().answered(later, server, out, answer);
        });
}

void Members::answered(World& world, std::uint32_t server, bool was_out, const Answer& answer) {
    const bool gone = was_out && answer.response && failed_with(*answer.response, Errc::not_found);
    const bool done = answer.response && (!answer.response->has_failure() || gone);
    if (done && out_.contains(server) == was_out) {
        busy_.erase(server);
        world.marks.add(was_out ? MarkName{"server.removed"} : MarkName{"server.added"});
        return;
    }
    world.after(retry, [server](World& later) { later.part<Members>().ask(later, server); });
}

}  // namespace drover::sim
