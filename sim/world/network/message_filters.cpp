#include "sim/world/network/message_filters.hpp"

#include "engine/schema/request.pb.h"
#include "engine/server/wire.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t raft_kinds = std::variant_size_v<raft::MessageBody>;
static_assert(raft_kinds == static_cast<std::size_t>(MessageKind::forwarded_request));
static_assert(raft_kinds - 1 + std::variant_size_v<server::PeerMessage> ==
              static_cast<std::size_t>(MessageKind::node_registration));

template <class Message>
void reparse(World& world, std::shared_ptr<const Message>& message) {
    auto decoded = std::make_shared<Message>();
    if (!decoded->ParseFromString(message->SerializeAsString()))
        return world.fail("wire", "a " + message->GetTypeName() + " cannot be decoded");
    message = std::move(decoded);
}

}  // namespace

MessageKind message_kind(const server::PeerMessage& message) {
    const auto* const raft = std::get_if<raft::Message>(&message);
    return static_cast<MessageKind>(raft != nullptr ? raft->body.index()
                                                    : raft_kinds + message.index() - 1);
}

MessageKind message_kind(const schema::Request& request) {
    if (request.has_register_node()) return MessageKind::node_registration;
    if (request.has_update_node_status()) return MessageKind::node_heartbeat;
    return request.has_update_allocations() ? MessageKind::allocation_report : MessageKind::query;
}

bool MessageFilters::Rule::matches(Route route) const {
    return messages.test(static_cast<std::size_t>(route.kind)) &&
           (from.empty() || from.contains(route.from)) && (to.empty() || to.contains(route.to));
}

std::optional<Duration> MessageFilters::Rule::enqueue(Route route, std::size_t bytes, Instant now) {
    const auto time_for = [&](std::uint64_t size) {
        return Duration{static_cast<std::int64_t>(size * 1'000'000'000 / bytes_per_second)};
    };
    Instant& until = busy_until[{route.from, route.to}];
    if (until - now > time_for(queue_bytes)) return std::nullopt;
    until = std::max(until, now) + time_for(bytes);
    return until - now;
}

void MessageFilters::add(World& world, MessageFilter filter, std::optional<Duration> lasting) {
    rules_.emplace(++next_rule_, Rule{std::move(filter)});
    if (!lasting) return;
    world.after(*lasting, [id = next_rule_](World& later) {
        later.filters.rules_.erase(id);
        later.filters.retry_held(later);
    });
}

void MessageFilters::release(World& world) {
    std::erase_if(rules_, [](const auto& rule) { return rule.second.kind == Rule::hold; });
    retry_held(world);
}

void MessageFilters::heal(World& world) {
    rules_.clear();
    retry_held(world);
}

void MessageFilters::retry_held(World& world) {
    for (Held& one : std::exchange(held_, {}))
        deliver(world, one.route, Duration{}, std::move(one.arrive));
}

Arrivals MessageFilters::send(World& world, Route route, const std::function<std::size_t()>& size) {
    Arrivals arrivals = world.network.send(route.from, route.to);
    for (auto& [id, rule] : rules_) {
        if (arrivals.empty() || rule.kind == Rule::hold || !rule.matches(route) ||
            !rule.chance.happens(prng_))
            continue;
        if (rule.kind == Rule::replay) {
            if (!may_repeat(route.kind)) continue;
            arrivals.drop_repetition();
            arrivals.add(arrivals.front() + rule.delay.draw(prng_));
            world.marks.add("message.replayed");
            continue;
        }
        const auto wait =
            rule.kind == Rule::drop ? std::nullopt : rule.enqueue(route, size(), world.now());
        arrivals = wait ? Arrivals{arrivals.front() + *wait} : Arrivals{};
        world.marks.add(wait ? MarkName{"message.throttled"} : MarkName{"message.dropped"});
    }
    return arrivals;
}

void MessageFilters::deliver(World& world, Route route, Duration delay, Action arrive) {
    for (const auto& [id, rule] : rules_) {
        if (rule.kind != Rule::hold || !rule.matches(route)) continue;
        world.marks.add("message.held");
        return held_.push_back({route, std::move(arrive)});
    }
    world.after(delay, std::move(arrive));
}

void MessageFilters::pass_wire(World& world, server::PeerMessage& message) const {
    if (!encodes_) return;
    auto decoded = server::decode_peer_message(server::encode_peer_message(message));
    if (!decoded)
        return world.fail(
            "wire", std::string{kind_name(message_kind(message))} + ": " + decoded.error().message);
    message = std::move(*decoded);
}

void MessageFilters::pass_wire(World& world, server::RequestPtr& request) const {
    if (encodes_) reparse(world, request);
}

void MessageFilters::pass_wire(World& world, server::ResponsePtr& response) const {
    if (encodes_ && response) reparse(world, response);
}

}  // namespace drover::sim
