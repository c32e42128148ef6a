// See view_sockets.hpp. Every subscription is authorised and audited like a GET of its path.
#include "agent/api/answers/view_sockets.hpp"

#include <map>
#include <utility>

#include "agent/api/answers/socket_logs.hpp"
#include "agent/api/answers/view_request.hpp"
#include "agent/api/http/request_text.hpp"
#include "agent/streams/required_capabilities.hpp"
#include "engine/schema/json/body.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/views/feeds.hpp"
#include "io/runtime/clock.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;
using views::SocketId, views::SubscriptionId;

// Close codes of RFC 6455.
constexpr std::uint16_t going_away = 1001, policy_violation = 1008, try_again_later = 1013;
constexpr schema::JsonLimits client_message_limits{
    .depth = 2, .bytes = 64U << 10U, .rejects_invalid_text = true};

const std::string* text_member(const JsonValue& json, std::string_view name) {
    const JsonValue* const member = json.find(name);
    return member == nullptr ? nullptr : member->text();
}

Result<io::HttpRequest> equivalent_get(const io::HttpRequest& upgrade, const std::string& path) {
    auto target = io::parse_http_target(path);
    if (!target)
        return fail(Errc::invalid_argument, "Path must be a URL path such as /v1/view/jobs");
    io::HttpRequest request{"GET",
                            path,
                            std::move(target->path),
                            std::move(target->segments),
                            std::move(target->query),
                            upgrade.headers,
                            "",
                            upgrade.remote};
    if (auto invalid = invalid_text_in(request))
        return fail(Errc::invalid_argument, std::move(*invalid));
    return request;
}

}  // namespace

// Everything but stop() runs on the strand.
class ViewSockets::Impl final : views::Feeds::Host {
public:
    explicit Impl(Backend& backend) : backend_{backend} {}

    void accept(const ExchangePtr& exchange) {
        strand_.post([this, exchange] { upgrade(exchange); });
    }

    void stop() {
        strand_.stop();
        for (const auto& [id, tab] : std::exchange(tabs_, {}))
            tab.socket.close(going_away, "the agent is stopping");
        for (const auto& [feed, query] : std::exchange(queries_, {})) backend_.abandon(query);
    }

private:
    struct Subscription {
        std::unique_ptr<AuditRecord> audit;
        std::unique_ptr<FileStream> log;
    };
    struct Tab {
        SocketId id;
        ExchangePtr exchange;
        io::WebSocket socket;
        bool is_authenticated{};
        std::string caller{};
        SubscriptionId last_subscription{};
        std::map<SubscriptionId, Subscription> subscriptions{};
    };

    // Returns a callback for any thread. It calls `handle` on the strand, if the tab is still open.
    auto with_tab(SocketId id, auto handle) {
        return [this, id, handle, post = strand_.poster()](const auto&... arguments) {
            post([this, id, handle, arguments...] {
                const auto tab = tabs_.find(id);
                if (tab == tabs_.end()) return;
                handle(tab->second, arguments...);
                step_soon();
            });
        };
    }

    void upgrade(const ExchangePtr& exchange) {
        const SocketId id = ++last_socket_;
        const auto on_end = with_tab(id, [this](Tab& tab, const auto&...) { forget(tab.id); });
        exchange->responder().on_disconnect(on_end);
        const io::WebSocket socket = exchange->responder().upgrade_for_token(
            {with_tab(id, [this](Tab& tab, const std::string& text) { on_message(tab, text); }),
             [] {}, on_end});
        tabs_.emplace(id, Tab{id, exchange, socket});
        socket.next();
        strand_.after(views::token_timeout, with_tab(id, [this](Tab& tab) {
                          if (!tab.is_authenticated)
                              close(tab, try_again_later, "no valid token arrived within 10 s");
                      }));
    }

    void forget(SocketId id) {
        feeds_.close(id);
        tabs_.erase(id);
    }

    void close(const Tab& tab, std::uint16_t code, const std::string& reason) {
        tab.socket.close(code, reason);
        forget(tab.id);
    }

    void on_message(Tab& tab, const std::string& text) {
        const auto json = schema::parse_json(text, client_message_limits);
        if (!json)
            return close(tab, policy_violation, "malformed message: " + json.error().message);
        if (!tab.is_authenticated) return authenticate(tab, *json);
        const SubscriptionId added = integer_of(*json, "Subscribe"),
                             removed = integer_of(*json, "Unsubscribe");
        const std::string* const path = text_member(*json, "Path");
        if (removed > 0) {
            tab.subscriptions.erase(removed);
            feeds_.unsubscribe(tab.id, removed);
        } else if (added <= tab.last_subscription || path == nullptr) {
            return close(
                tab, policy_violation,
                R"(send {"Subscribe":N,"Path":"/v1/..."} with a rising N, or {"Unsubscribe":N})");
        } else if (tab.subscriptions.size() >= views::subscriptions_max) {
            return close(tab, policy_violation,
                         "a socket may have 128 subscriptions; unsubscribe from some first");
        } else if (const auto done = subscribe(tab, added, *path); !done) {
            finish(tab, added, done.error());
        }
        tab.socket.next();
    }

    void authenticate(Tab& tab, const JsonValue& message) {
        if (integer_of(message, "version") != 1)
            return close(tab, policy_violation,
                         R"(the first message must be {"version":1,"auth_token":"..."})");
        const std::string* const token = text_member(message, "auth_token");
        if (token != nullptr && !tab.exchange->adopt_token(*token))
            return close(tab, policy_violation, "auth_token differs from the header's token");
        const auto admit = with_tab(tab.id, [this](Tab& same, const schema::Response& response) {
            on_token_checked(same, response);
        });
        if (!backend_.checks_access()) return admit(schema::Response{});
        tab.exchange->consult(
            tab.exchange->access_check("known"),
            [admit](Exchange&, const schema::Response& response) { admit(response); });
    }

    void on_token_checked(Tab& tab, const schema::Response& response) {
        if (response.has_failure()) {
            const Error error = schema::error_in(response);
            tab.exchange->responder().conclude(views::status_of(error), error.message);
            return close(tab,
                         error.code == Errc::permission_denied ? policy_violation : try_again_later,
                         error.message);
        }
        tab.exchange->responder().conclude(101);
        tab.is_authenticated = true;
        tab.caller = response.caller();
        feeds_.open(tab.id);
        tab.socket.next();
    }

    Result<void> subscribe(Tab& tab, SubscriptionId id, const std::string& path) {
        tab.last_subscription = id;
        std::unique_ptr<AuditRecord>& audit = tab.subscriptions[id].audit;
        const auto get = equivalent_get(tab.exchange->request(), path);
        if (!get) return tl::unexpected{get.error()};
        if (backend_.audit_log())
            audit =
                AuditRecord::of(backend_.audit_log(), backend_.mint(), *get, tab.exchange->token());
        if (audit) {
            if (!audit->begin())
                return fail(Errc::internal, "this agent cannot write its audit log");
            audit->note_caller(tab.caller);
            audit->note_arrival();
        }
        if (get->path.starts_with("/v1/client/fs/logs/")) {
            return followed_log(*get).map([&](FileRequest log) {
                const std::string* const named = io::find_parameter(get->query, "region");
                log.region = named != nullptr ? *named : tab.exchange->region();
                if (log.region == backend_.config().region) log.region.clear();
                find_log(tab, id, log);
            });
        }
        if (!get->path.starts_with("/v1/view/") || get->segments.size() != 3)
            return fail(Errc::not_found, "Path must be /v1/view/NAME or /v1/client/fs/logs/ID");
        return view_request(*tab.exchange, get->segments.back(), get->query)
            .map([&](const auto& request) {
                request->clear_request_id();
                feeds_.subscribe(tab.id, id, *request);
            });
    }

    void find_log(const Tab& tab, SubscriptionId id, const FileRequest& log) {
        auto request = tab.exchange->allocation_request(log.allocation, required_capability(log));
        request->set_region(log.region);
        backend_.ask(
            std::move(request),
            with_tab(tab.id, [this, id, log](Tab& same, const server::ResponsePtr& response) {
                open_log(same, id, log, *response);
            }));
    }

    void open_log(Tab& tab, SubscriptionId id, FileRequest log, const schema::Response& response) {
        const auto found = tab.subscriptions.find(id);
        if (found == tab.subscriptions.end()) return;
        if (response.has_failure()) return finish(tab, id, schema::error_in(response));
        const auto node = Uuid::from_raw(response.allocation().node_id());
        if (!node || task_in(response.allocation(), log.task) == nullptr)
            return finish(tab, id, Error{Errc::not_found, "the allocation has no such task"});
        log.token = tab.exchange->token();
        if (found->second.audit)
            found->second.audit->note_namespace(response.allocation().namespace_(), log.token);
        answered(tab.id, id, std::nullopt);
        const auto on_end = with_tab(
            tab.id,
            [this, id](Tab& same, const std::optional<Error>& error) { finish(same, id, error); });
        found->second.log =
            backend_.read_files(*node, std::move(log), {log_writer(tab.socket, id), on_end});
    }

    // The subscription counts until the client unsubscribes, which bounds the unsent last messages.
    void finish(Tab& tab, SubscriptionId id, const std::optional<Error>& error) {
        if (!tab.subscriptions.contains(id)) return;
        answered(tab.id, id, error);
        tab.subscriptions.at(id).log.reset();
        feeds_.finish(tab.id, id, error);
    }

    void step_soon() {
        if (std::exchange(is_step_posted_, true)) return;
        strand_.post([this] {
            is_step_posted_ = false;
            strand_.cancel(timer_);
            if (const auto next = feeds_.step(io::now(), io::wall_now(), *this))
                timer_ = strand_.after(*next - io::now(), [this] { step_soon(); });
        });
    }

    void query(views::FeedId feed, const schema::Request& pattern) override {
        auto request = std::make_shared<schema::Request>(pattern);
        request->set_request_id(backend_.mint().raw());
        queries_[feed] = backend_.ask(std::move(request), [this, feed, post = strand_.poster()](
                                                              const server::ResponsePtr& response) {
            post([this, feed, response] {
                queries_.erase(feed);
                feeds_.on_response(io::now(), feed, *response);
                step_soon();
            });
        });
    }

    void abandon(views::FeedId feed) override {
        if (const auto pending = queries_.extract(feed)) backend_.abandon(pending.mapped());
    }

    bool send(SocketId socket, std::string message) override {
        return tabs_.at(socket).socket.write(std::move(message)).has_value();
    }

    void answered(SocketId socket, SubscriptionId id, const std::optional<Error>& error) override {
        const auto audit = std::move(tabs_.at(socket).subscriptions.at(id).audit);
        const bool is_denied = error && error->code == Errc::permission_denied;
        if (audit)
            audit->complete(error ? views::status_of(*error) : 200,
                            is_denied ? error->message : "");
    }

    Backend& backend_;
    views::Feeds feeds_;
    std::map<SocketId, Tab> tabs_;
    std::map<views::FeedId, RequestHandle> queries_;
    SocketId last_socket_{};
    bool is_step_posted_{};
    io::Strand::Timer timer_{};
    io::Strand strand_;
};

ViewSockets::ViewSockets(Backend& backend) : impl_{std::make_unique<Impl>(backend)} {}
ViewSockets::~ViewSockets() = default;

void ViewSockets::accept(const ExchangePtr& exchange) { impl_->accept(exchange); }
void ViewSockets::stop() { impl_->stop(); }

}  // namespace drover::agent
