// Sends an exchange's requests to the servers, with the caller's token. See exchange.hpp.
#include <strings.h>

#include <mutex>

#include "agent/api/http/exchange.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {
namespace {

// Valid tokens are much shorter, so a truncated token stays invalid.
constexpr std::size_t token_bytes_max = 8192;
constexpr const char* without_cluster =
    "No cluster leader: this server is in no cluster, so it cannot check a token. Ask a member of "
    "the cluster, or set server_join.retry_join";

std::string plain_token(std::string_view text) {
    return schema::as_utf8(std::string{trimmed(text).substr(0, token_bytes_max)});
}

// This agent does the work of these routes itself, so no other region may authorise them.
bool is_about_this_agent(const io::HttpRequest& request) {
    const auto& path = request.segments;
    if (path.size() < 2 || path[0] != "v1" || path[1] == "regions") return true;
    if (path.size() < 3) return false;
    if (path[1] == "agent") {
        return path[2] != "monitor" && path[2] != "host" && path[2] != "pprof" &&
               path[2] != "force-leave" && path[2] != "health";
    }
    if (path[1] == "client") {
        return path[2] != "fs" && path[2] != "allocation" && path[2] != "metadata" &&
               path[2] != "identity" && io::find_parameter(request.query, "node_id") == nullptr;
    }
    return path[1] == "jobs" && path[2] == "parse";
}

// The servers return not_found and conflict only to an authorised caller.
bool was_allowed(const schema::Response& response) {
    return !response.has_failure() || has_failed_with(response, Errc::not_found) ||
           has_failed_with(response, Errc::conflict);
}

Exchange::Then unless_failed(Exchange::Then then) {
    return [then = std::move(then)](Exchange& exchange, const schema::Response& response) {
        if (response.has_failure()) return exchange.fail(response);
        then(exchange, response);
    };
}

// Holds an exchange and its callback until the response arrives or the caller disconnects.
class Waiting {
public:
    using Kept = std::pair<ExchangePtr, Exchange::Then>;
    explicit Waiting(Kept kept) : kept_{std::move(kept)} {}

    Kept take() {
        const std::lock_guard lock{mutex_};
        return std::exchange(kept_, {});
    }

private:
    std::mutex mutex_;
    Kept kept_;
};

}  // namespace

// Reads X-Nomad-Token or a Bearer token. Other schemes, such as Basic, are ignored because they are
// meant for a proxy in front of the agent.
std::string token_of(const io::HttpRequest& request) {
    if (const auto* header = io::find_header(request.headers, "X-Nomad-Token")) {
        if (std::string token = plain_token(*header); !token.empty()) return token;
    }
    constexpr std::string_view scheme = "bearer ";
    const auto* const header = io::find_header(request.headers, "Authorization");
    if (header == nullptr || ::strncasecmp(header->c_str(), scheme.data(), scheme.size()) != 0)
        return {};
    return plain_token(std::string_view{*header}.substr(scheme.size()));
}

bool Exchange::adopt_token(std::string_view text) {
    const std::string token = plain_token(text);
    if (token_.empty()) token_ = token;
    return token.empty() || token == token_;
}

std::string Exchange::region() const {
    const std::string named = text("region");
    const bool is_own = named.empty() || (named == "global" && !is_global_literal_) ||
                        is_about_this_agent(request_);
    return is_own ? backend_.config().region : named;
}

std::string Exchange::other_region() const {
    const std::string name = region();
    return name == backend_.config().region ? "" : name;
}

std::shared_ptr<schema::Request> Exchange::envelope() const {
    auto request = std::make_shared<schema::Request>();
    request->set_request_id(backend_.mint().raw());
    request->set_region(region());
    const std::string namespace_ = text("namespace");
    request->set_namespace_(namespace_.empty() ? "default" : namespace_);
    if (!token_.empty()) request->mutable_authentication()->set_token(token_);
    return request;
}

std::shared_ptr<schema::Request> Exchange::access_check(const std::string& need,
                                                        const std::string& allocation_id) const {
    auto request = envelope();
    request->mutable_query()->mutable_check_access()->set_need(need);
    request->mutable_query()->mutable_check_access()->set_allocation_id(allocation_id);
    return request;
}

// Without ACLs this is a plain read, because servers of release 0.2.0 do not support access checks.
std::shared_ptr<schema::Request> Exchange::allocation_request(const Uuid& id,
                                                              const std::string& need) const {
    if (checks_access()) return access_check(need, id.raw());
    auto request = envelope();
    request->mutable_query()->set_allocation(id.raw());
    return request;
}

void Exchange::consult(std::shared_ptr<schema::Request> request, Then then) {
    Then judged = [then = std::move(then)](Exchange& one, const schema::Response& response) {
        if (was_allowed(response)) one.gate_.is_open_ = true;
        then(one, response);
    };
    audit_request(*request);
    auto lookup = namespace_request(*request);
    if (!lookup) return send_request(std::move(request), std::move(judged));
    send_request(std::move(lookup), [request = std::move(request), judged = std::move(judged)](
                                        Exchange& one, const schema::Response&) {
        one.send_request(request, judged);
    });
}

void Exchange::send_request(std::shared_ptr<schema::Request> request, Then then) {
    const auto self = shared_from_this();  // the response may end the exchange before this returns
    // An audited write is not cancelled on disconnect: it may still take effect, and only its
    // response identifies the caller.
    const bool awaits_outcome = gate_.record_ && !request->has_query() && !request->has_plan_job();
    const auto waiting = std::make_shared<Waiting>(Waiting::Kept{self, std::move(then)});
    const RequestHandle ticket =
        backend_.ask(std::move(request), [waiting](const server::ResponsePtr& response) {
            const auto [exchange, callback] = waiting->take();
            if (!exchange) return;
            exchange->audit_response(*response);
            callback(*exchange, *response);
        });
    if (awaits_outcome) return;
    gate_.on_disconnect([&backend = backend_, ticket, waiting] {
        (void)waiting->take();
        backend.abandon(ticket);
    });
}

// The HTTP body is freed first, because it may be large and the response may take long. Its content
// is already in `request`.
void Exchange::ask(std::shared_ptr<schema::Request> request, Then then) {
    std::string{}.swap(request_.body);
    consult(std::move(request), unless_failed(std::move(then)));
}

void Exchange::query(std::shared_ptr<schema::Request> request, Then then) {
    if (fill_query(*request)) ask(std::move(request), std::move(then));
}

void Exchange::require(const std::string& need, std::function<void(Exchange&)> then) {
    if (!checks_access()) return then(*this);
    consult(access_check(need),
            unless_failed(
                [then = std::move(then)](Exchange& one, const schema::Response&) { then(one); }));
}

void Exchange::require_even_without_leader(const std::string& need,
                                           std::function<void(Exchange&)> then) {
    if (!checks_access()) return then(*this);
    Then callback = unless_failed(
        [then = std::move(then)](Exchange& one, const schema::Response&) { then(one); });
    consult(access_check(need), [need, callback = std::move(callback)](
                                    Exchange& one, const schema::Response& response) {
        if (!has_failed_with(response, Errc::no_leader)) return callback(one, response);
        auto again = one.access_check(need);
        again->set_consistency(schema::STALE);
        one.consult(std::move(again), [callback](Exchange& same, const schema::Response& last) {
            if (!has_failed_with(last, Errc::no_leader)) return callback(same, last);
            same.fail(500, without_cluster);
        });
    });
}

void Exchange::run_in_background(Effort effort, Work work) {
    gate_.on_disconnect([weak = weak_from_this()] {
        if (const auto self = weak.lock()) self->has_caller_left_ = true;
    });
    std::function<void()> run = [self = shared_from_this(), work = std::move(work)] {
        if (!self->has_caller_left_) work(self);
    };
    const bool is_taken = effort == Effort::parsing ? backend_.offer_parsing(std::move(run))
                                                    : backend_.offer(std::move(run));
    if (!is_taken)
        fail(429, "too many requests of this kind are queued on this agent; try again later");
}

void Exchange::work_if_allowed(std::shared_ptr<schema::Request> check, Effort effort, Work work) {
    if (!checks_access()) {
        audit_request(*check);
        return run_in_background(effort, std::move(work));
    }
    consult(std::move(check),
            unless_failed([effort, work = std::move(work)](Exchange& one, const schema::Response&) {
                one.run_in_background(effort, work);
            }));
}

}  // namespace drover::agent
