#include "engine/views/feeds.hpp"

#include "engine/schema/objects/failure.hpp"

namespace drover::views {
namespace {

// The wait bounds how long a feed takes to notice an expired token or a server without a leader.
constexpr Duration feed_wait = std::chrono::seconds{10};
constexpr Duration feed_retry = std::chrono::seconds{1};
// A feed waits for its share of the budget, but a cheap one does not wait behind expensive ones.
constexpr std::int64_t fair_feeds_max = 100;

Result<Document> document_in(const schema::Response& response) {
    if (response.has_failure()) return tl::unexpected{schema::error_in(response)};
    const auto json = schema::parse_json(response.view().json());
    if (!json || json->object() == nullptr)
        return fail(Errc::internal,
                    "the server's view is too large or malformed; request fewer rows");
    return Document{*json->object()};
}

std::string error_member(const Error& error) {
    const schema::JsonValue json = schema::JsonValue::Object{
        {"Status", std::uint64_t{status_of(error)}},
        {"Message", error.code == Errc::no_leader ? "No cluster leader" : error.message}};
    return R"("Error":)" + schema::print_json(json);
}

std::string message_of(SubscriptionId id, const std::string& members) {
    return R"({"ID":)" + std::to_string(id) + ',' + members + '}';
}

// Returns an empty string if the receiver would learn nothing new.
std::string change_between(const Result<Document>* sent, const Result<Document>& latest) {
    if (latest) return latest->delta_from(sent != nullptr && *sent ? &**sent : nullptr);
    const bool is_repeated =
        sent != nullptr && !*sent && sent->error().message == latest.error().message;
    return is_repeated ? "" : error_member(latest.error());
}

}  // namespace

unsigned status_of(const Error& error) {
    switch (error.code) {
        case Errc::invalid_argument:
            return 400;
        case Errc::permission_denied:
            return 403;
        case Errc::not_found:
            return 404;
        case Errc::overloaded:
            return 429;
        default:
            return 500;
    }
}

void Feeds::open(SocketId socket) { sockets_.try_emplace(socket); }

void Feeds::close(SocketId socket) {
    const auto closed = sockets_.extract(socket);
    if (!closed) return;
    for (const auto& [id, subscription] : closed.mapped().subscriptions)
        --feeds_.at(subscription.feed).subscribers;
}

void Feeds::subscribe(SocketId socket, SubscriptionId id, const schema::Request& request) {
    unsubscribe(socket, id);
    const auto [found, is_new] =
        feeds_by_key_.try_emplace(request.SerializeAsString(), ++last_feed_);
    Feed& feed = feeds_[found->second];
    if (is_new) {
        feed.key = found->first;
        feed.request = request;
        feed.request.mutable_query()->set_wait_ns(feed_wait.count());
    }
    ++feed.subscribers;
    const bool is_blocking = feed.is_querying && feed.request.query().min_index() != 0;
    sockets_.at(socket).subscriptions[id] = {found->second, nullptr,
                                             is_blocking ? nullptr : feed.latest};
    if (feed.is_querying) return;
    feed.request.mutable_query()->clear_min_index();
    feed.due = {};
}

void Feeds::unsubscribe(SocketId socket, SubscriptionId id) {
    sockets_.at(socket).last_messages.erase(id);
    if (const auto ended = sockets_.at(socket).subscriptions.extract(id))
        --feeds_.at(ended.mapped().feed).subscribers;
}

void Feeds::finish(SocketId socket, SubscriptionId id, const std::optional<Error>& error) {
    unsubscribe(socket, id);
    sockets_.at(socket).last_messages[id] =
        message_of(id, (error ? error_member(*error) + ',' : "") + R"("End":true)");
}

void Feeds::on_response(Instant now, FeedId id, const schema::Response& response) {
    const auto found = feeds_.find(id);
    if (found == feeds_.end()) return;
    Feed& feed = found->second;
    const bool is_refresh = feed.request.query().min_index() != 0;
    feed.is_querying = false;
    feed.latest = std::make_shared<const Result<Document>>(document_in(response));
    feed.request.mutable_query()->set_min_index(*feed.latest ? response.index() : 0);
    feed.due = now + (*feed.latest ? update_interval : feed_retry);
    if (!is_refresh) return;
    Throttle share{cost_per_second / std::min<std::int64_t>(std::ssize(feeds_), fair_feeds_max)};
    share.spend(now, response.view().cost());
    cost_.spend(now, response.view().cost());
    feed.due = std::max(feed.due, std::min(cost_.ready_at(), share.ready_at()));
}

std::optional<std::size_t> Feeds::send_latest(SocketId socket, SubscriptionId id,
                                              Subscription& subscription, Host& host) const {
    const Outcome& latest = feeds_.at(subscription.feed).latest;
    const std::string change = change_between(subscription.sent.get(), *latest);
    if (!change.empty() && !host.send(socket, message_of(id, change))) return std::nullopt;
    if (!subscription.sent)
        host.answered(socket, id, *latest ? std::nullopt : std::optional{latest->error()});
    subscription.sent = latest;
    subscription.skipped.reset();
    return change.size();
}

// A first result is sent at once, because a user is waiting for it.
Instant Feeds::serve(Instant now, WallTime wall, SocketId id, Socket& socket, Host& host) {
    if (now >= socket.next_heartbeat) {
        host.send(id, R"({"Time":)" + std::to_string(wall.value()) + '}');
        socket.next_heartbeat = now + heartbeat_interval;
    }
    std::erase_if(socket.last_messages,
                  [&](const auto& last) { return host.send(id, last.second); });
    if (!socket.last_messages.empty()) return now + update_interval;
    const bool may_update = now >= socket.next_update;
    Instant wake = socket.next_heartbeat;
    for (auto& [number, subscription] : socket.subscriptions) {
        const Outcome& latest = feeds_.at(subscription.feed).latest;
        if (latest == subscription.sent || latest == subscription.skipped) continue;
        const bool is_update = subscription.sent != nullptr;
        if (is_update && !may_update) {
            wake = std::min(wake, socket.next_update);
            continue;
        }
        const auto bytes = send_latest(id, number, subscription, host);
        if (!bytes) return socket.next_update = now + update_interval;
        if (!is_update || *bytes == 0) continue;
        socket.bytes.spend(now, *bytes);
        socket.next_update = std::max(now + update_interval, socket.bytes.ready_at());
    }
    return wake;
}

std::optional<Instant> Feeds::step(Instant now, WallTime wall, Host& host) {
    std::erase_if(feeds_, [&](const auto& one) {
        if (one.second.subscribers != 0) return false;
        if (one.second.is_querying) host.abandon(one.first);
        feeds_by_key_.erase(one.second.key);
        return true;
    });
    if (sockets_.empty()) return std::nullopt;
    Instant wake = Instant::max();
    for (auto& [id, feed] : feeds_) {
        if (feed.is_querying) continue;
        feed.is_querying = feed.due <= now;
        if (feed.is_querying) {
            host.query(id, feed.request);
        } else {
            wake = std::min(wake, feed.due);
        }
    }
    for (auto& [id, socket] : sockets_) wake = std::min(wake, serve(now, wall, id, socket, host));
    return wake;
}

}  // namespace drover::views
