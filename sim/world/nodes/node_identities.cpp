#include "sim/world/nodes/node_identities.hpp"

#include "engine/schema/request.pb.h"
#include "engine/schema/task.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration node_identity_ttl = std::chrono::minutes{1};
// An engine's step may take time, and the start comes at its end.
constexpr Duration expiry_tolerance = std::chrono::seconds{1};

std::string identity_name_of(const client::FetchIdentity& effect) {
    return effect.identity ? effect.identity->name() : std::string{};
}

}  // namespace

void NodeIdentities::fetch(World& world, const client::FetchIdentity& effect) {
    NodeProcess& node = world.nodes[node_];
    if (effect.kind != client::FetchIdentity::Kind::load) {
        node.link.ask(world, signing_request(),
                      [number = node_, effect](World& later, const Answer& answer) {
                          later.nodes[number].identities.store(later, effect, answer);
                      });
        return;
    }
    const std::string name = identity_name_of(effect);
    const auto token = tokens_.find({effect.key.allocation, effect.key.task, name});
    if (token == tokens_.end()) {
        return node.tell_later(
            world, Duration{},
            client::IdentityFetchFailed{effect.key, name, {Errc::internal, "none"}});
    }
    const auto& [received, lifetime, signed_at] = token->second;
    node.tell_later(world, Duration{},
                    client::IdentityFetched{effect.key, name, received, lifetime});
}

void NodeIdentities::store(World& world, const client::FetchIdentity& effect,
                           const Answer& answer) {
    NodeProcess& node = world.nodes[node_];
    const std::string name = identity_name_of(effect);
    if (!answer.response || answer.response->has_failure()) {
        world.marks.add("identity.unsigned");
        return node.tell(world, client::IdentityFetchFailed{
                                    effect.key, name, {Errc::timed_out, "no server has signed"}});
    }
    if (effect.identity && !node.directories.exists(effect.key.allocation)) {
        world.fail("cleanup", "an identity is written into the removed directory of allocation " +
                                  effect.key.allocation.text());
    }
    const Duration ttl = effect.identity ? Duration{effect.identity->ttl()} : node_identity_ttl;
    const Token token{world.wall(world.endpoint_of_node(node_)),
                      ttl == Duration{} ? std::nullopt : std::optional{ttl}, world.wall()};
    tokens_[{effect.key.allocation, effect.key.task, name}] = token;
    world.marks.add(effect.kind == client::FetchIdentity::Kind::renew
                        ? MarkName{"identity.renewed"}
                        : MarkName{"identity.signed"});
    node.tell(world, client::IdentityFetched{effect.key, name, token.received, token.lifetime});
}

void NodeIdentities::remove_files(const Uuid& allocation) {
    std::erase_if(tokens_,
                  [&](const auto& token) { return std::get<Uuid>(token.first) == allocation; });
}

bool NodeIdentities::is_valid(const World& world, const client::TaskKey& key,
                              const std::string& name) const {
    const auto token = tokens_.find({key.allocation, key.task, name});
    if (token == tokens_.end()) return false;
    if (!token->second.is_expired(world.wall() + -expiry_tolerance)) return true;
    // Expiry depends on the wall clock, which may have been set back since the token arrived.
    const Duration age = world.wall(world.endpoint_of_node(node_)) - token->second.received;
    return age - expiry_tolerance < token->second.lifetime;
}

std::string NodeIdentities::overdue_work(const World& world) const {
    for (const auto& [key, token] : tokens_) {
        const auto& [allocation, task, identity] = key;
        if (!token.is_expired(world.wall())) continue;
        if (task.empty())
            return "the identity of node " + std::to_string(node_ + 1) + " has expired";
        if (world.nodes[node_].tasks.other_attempt_at({allocation, task, 0}))
            return "allocation " + allocation.text() + " runs with the expired identity " +
                   identity;
    }
    return {};
}

}  // namespace drover::sim
