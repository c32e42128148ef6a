// /v1/event/stream. A stream is a chain of blocking queries, so any agent can serve it and the
// reader's permissions are checked for each batch. The next batch is requested only after the
// reader has accepted the previous one, so nothing piles up for a slow reader.
#include <algorithm>
#include <mutex>
#include <utility>

#include "agent/api/json/events.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/numbers.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

// Readers expect a line every 30 s, and servers add up to 1/16 of jitter to a wait.
constexpr Duration event_heartbeat = std::chrono::seconds{28};
constexpr Duration shortest_event_wait = std::chrono::milliseconds{1};
constexpr std::size_t event_topics_max = 1000;
constexpr std::string_view heartbeat_line = "{}\n";

Result<schema::EventSubscription> subscription_of(const Exchange& exchange) {
    schema::EventSubscription subscription;
    const auto add = [&subscription](std::string_view name, std::string_view key) {
        auto& topic = *subscription.add_topics();
        topic.set_name(std::string{name});
        topic.set_key(std::string{key});
    };
    if (exchange.parameter("topic") == nullptr) add("*", "*");
    for (const auto& [name, value] : exchange.request().query) {
        if (name != "topic") continue;
        const std::size_t colon = value.find(':');
        if (colon != value.rfind(':')) {
            return fail(Errc::invalid_argument,
                        "Invalid topic query: error parsing topics: Invalid key value pair for "
                        "topic, topic: " +
                            value);
        }
        add(value.substr(0, colon), colon == std::string::npos ? "*" : value.substr(colon + 1));
    }
    if (std::cmp_greater(subscription.topics_size(), event_topics_max)) {
        return fail(Errc::invalid_argument,
                    "Invalid topic query: more than 1000 topics; subscribe to whole topics and "
                    "filter their events");
    }
    return subscription;
}

class EventStream : public std::enable_shared_from_this<EventStream> {
public:
    EventStream(ExchangePtr exchange, schema::EventSubscription subscription)
        : exchange_{std::move(exchange)}, subscription_{std::move(subscription)} {}
    ~EventStream() { exchange_->open_streams().remove(registration_); }
    EventStream(const EventStream&) = delete;
    EventStream& operator=(const EventStream&) = delete;

    void start(std::uint64_t from) {
        exchange_->ask(blocking_query(std::max<std::uint64_t>(from, 1) - 1, shortest_event_wait),
                       [self = shared_from_this()](Exchange&, const schema::Response& response) {
                           self->begin(response);
                       });
    }

private:
    [[nodiscard]] std::shared_ptr<schema::Request> blocking_query(std::uint64_t after,
                                                                  Duration wait) const {
        auto request = exchange_->envelope();
        // Every server has the same log entries, so later batches do not need the leader.
        if (subscription_.continues()) request->set_consistency(schema::STALE);
        *request->mutable_query()->mutable_events() = subscription_;
        request->mutable_query()->set_min_index(after);
        request->mutable_query()->set_wait_ns(wait.count());
        return request;
    }

    void begin(const schema::Response& response) {
        subscription_.set_continues(true);
        {
            const std::lock_guard lock{mutex_};
            kept_alive_ = shared_from_this();  // until the stream ends
            body_ = exchange_->begin_answer(response);
            body_->on_writable([weak = weak_from_this()] {
                if (const auto self = weak.lock()) self->write();
            });
        }
        exchange_->responder().on_disconnect([weak = weak_from_this()] {
            if (const auto self = weak.lock()) self->end();
        });
        registration_ = exchange_->open_streams().add([weak = weak_from_this()] {
            if (const auto self = weak.lock()) self->end();
        });
        after_ = response.index();
        send(std::string{heartbeat_line} + event_lines(response.events()));
    }

    void on_response(const schema::Response& response) {
        if (response.has_failure()) {
            is_over_ = true;
            const schema::JsonValue::Object error{{"Message", response.failure().message()}};
            return send(schema::print_json(schema::JsonValue::Object{{"Error", error}}) + '\n');
        }
        after_ = response.index();
        std::string lines = event_lines(response.events());
        if (lines.empty() && io::now() < heartbeat_at_) return ask_for_more();
        send(lines.empty() ? std::string{heartbeat_line} : std::move(lines));
    }

    void send(std::string lines) {
        heartbeat_at_ = io::now() + event_heartbeat;
        {
            const std::lock_guard lock{mutex_};
            waiting_ = std::move(lines);
        }
        write();
    }

    // This function is called again when a slow reader has caught up.
    void write() {
        const auto self = shared_from_this();
        {
            const std::lock_guard lock{mutex_};
            if (!body_ || waiting_.empty()) return;
            const auto written = body_->write(waiting_);
            if (!written && written.error().code == Errc::overloaded) return;
            std::string{}.swap(waiting_);
            if (!written || is_over_) {
                body_->finish();
                body_.reset();
                return kept_alive_.reset();
            }
        }
        ask_for_more();
    }

    // Ends the stream because the reader disconnected or the agent is stopping. Only whole lines
    // have been written.
    void end() {
        std::optional<RequestHandle> ticket;
        {
            const std::lock_guard lock{mutex_};
            kept_alive_.reset();
            if (body_) body_->finish();
            body_.reset();
            ticket = ticket_;
        }
        if (ticket) exchange_->backend().abandon(*ticket);
    }

    // This bypasses the exchange, which keeps state for each server request until the HTTP request
    // ends.
    void ask_for_more() {
        {
            const std::lock_guard lock{mutex_};
            if (!body_) return;
        }
        const RequestHandle ticket = exchange_->backend().ask(
            blocking_query(after_, std::max(heartbeat_at_ - io::now(), shortest_event_wait)),
            [weak = weak_from_this()](const server::ResponsePtr& response) {
                if (const auto self = weak.lock()) self->on_response(*response);
            });
        const std::lock_guard lock{mutex_};
        // Keep the newest ticket, because the response may already have sent the next request.
        ticket_ = std::max(ticket, ticket_.value_or(ticket));
    }

    const ExchangePtr exchange_;
    OpenStreams::Id registration_{};
    // These members need no lock, because only one request or write is in progress at a time.
    schema::EventSubscription subscription_;
    std::uint64_t after_{};
    Instant heartbeat_at_;
    bool is_over_{};
    std::mutex mutex_;  // guards the members below
    std::optional<io::HttpBody> body_;
    std::shared_ptr<EventStream> kept_alive_;
    std::optional<RequestHandle> ticket_;
    std::string waiting_;
};

void stream_events(const ExchangePtr& exchange) {
    const std::string text = exchange->text("index");
    const auto from = parse_number<std::uint64_t>(text.empty() ? "0" : text);
    if (!from) {
        return exchange->fail(400, "Unable to parse index: \"" + text + "\" is not a whole number");
    }
    auto subscription = subscription_of(*exchange);
    if (!subscription) return exchange->fail(400, subscription.error().message);
    std::make_shared<EventStream>(exchange, std::move(*subscription))->start(*from);
}

}  // namespace

Routes event_routes() {
    return {
        {on_get, "/v1/event/stream", stream_events, by_content, raw_bytes},
    };
}

}  // namespace drover::agent
