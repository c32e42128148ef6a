// How an exchange asks the servers, and with whose token. See exchange.hpp.
#include <strings.h>

#include <mutex>

#include "agent/api/http/exchange.hpp"
#include "engine/schema/json_text.hpp"

namespace drover::agent {
namespace {

// No valid token comes near it, so one that is cut stays invalid.
constexpr std::size_t token_bytes_max = 8192;
constexpr const char* without_cluster =
    "No cluster leader: this server is in no cluster, so it cannot check a token. Ask a member of "
    "the cluster, or set server_join.retry_join";

std::string plain_token(std::string_view text) {
    constexpr std::string_view blanks = " \t\r\n";
    const std::size_t first = text.find_first_not_of(blanks);
    if (first == std::string_view::npos) return {};
    text = text.substr(first, text.find_last_not_of(blanks) - first + 1);
    return schema::as_utf8(std::string{text.substr(0, token_bytes_max)});
}

bool failed_with(const schema::Response& response, Errc code) {
    return response.failure().code() == static_cast<std::uint32_t>(code);
}

// The servers say the last two only to a caller whom they have let in.
bool was_allowed(const schema::Response& response) {
    return !response.has_failure() || failed_with(response, Errc::not_found) ||
           failed_with(response, Errc::conflict);
}

Exchange::Then unless_failed(Exchange::Then then) {
    return [then = std::move(then)](Exchange& exchange, const schema::Response& response) {
        if (response.has_failure()) return exchange.fail(response);
        then(exchange, response);
    };
}

// What is kept for an answer, until it comes or nobody waits for it any more.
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

// Other schemes, such as Basic, are meant for a proxy in front of the agent.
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

std::shared_ptr<schema::Request> Exchange::envelope() const {
    auto request = std::make_shared<schema::Request>();
    request->set_request_id(backend_.mint().raw());
    const std::string region = text("region");
    request->set_region(region.empty() || region == "global" ? backend_.config().region : region);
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

// Servers of release 0.2.0 know no access check.
std::shared_ptr<schema::Request> Exchange::allocation_question(const Uuid& id,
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
    audit_question(*request);
    auto look_up = namespace_question(*request);
    if (!look_up) return send_question(std::move(request), std::move(judged));
    send_question(std::move(look_up), [request = std::move(request), judged = std::move(judged)](
                                          Exchange& one, const schema::Response&) {
        one.send_question(request, judged);
    });
}

void Exchange::send_question(std::shared_ptr<schema::Request> request, Then then) {
    const auto self = shared_from_this();  // the answer may come, and be given, before this returns
    // A write may take effect after its caller has gone, and only its response says who that was.
    const bool awaits_outcome = gate_.record_ && !request->has_query() && !request->has_plan_job();
    const auto waiting = std::make_shared<Waiting>(Waiting::Kept{self, std::move(then)});
    const Asked asked =
        backend_.ask(std::move(request), [waiting](const server::ResponsePtr& response) {
            const auto [exchange, go_on] = waiting->take();
            if (!exchange) return;
            exchange->audit_response(*response);
            go_on(*exchange, *response);
        });
    if (awaits_outcome) return;
    gate_.on_disconnect([&backend = backend_, asked, waiting] {
        (void)waiting->take();
        backend.abandon(asked);
    });
}

// The body may be large and the answer a long time in coming: what was wanted of it is in the
// question.
void Exchange::ask(std::shared_ptr<schema::Request> request, Then then) {
    std::string{}.swap(request_.body);
    consult(std::move(request), unless_failed(std::move(then)));
}

void Exchange::query(std::shared_ptr<schema::Request> request, Then then) {
    if (fill_query(*request)) ask(std::move(request), std::move(then));
}

void Exchange::require(const std::string& need, std::function<void(Exchange&)> then,
                       const std::string& allocation_id) {
    if (!checks_access()) return then(*this);
    consult(access_check(need, allocation_id),
            unless_failed(
                [then = std::move(then)](Exchange& one, const schema::Response&) { then(one); }));
}

void Exchange::require_even_without_leader(const std::string& need,
                                           std::function<void(Exchange&)> then) {
    if (!checks_access()) return then(*this);
    Then go_on = unless_failed(
        [then = std::move(then)](Exchange& one, const schema::Response&) { then(one); });
    consult(access_check(need), [need, go_on = std::move(go_on)](Exchange& one,
                                                                 const schema::Response& response) {
        if (!failed_with(response, Errc::no_leader)) return go_on(one, response);
        auto again = one.access_check(need);
        again->set_consistency(schema::STALE);
        one.consult(std::move(again), [go_on](Exchange& same, const schema::Response& last) {
            if (!failed_with(last, Errc::no_leader)) return go_on(same, last);
            same.fail(500, without_cluster);
        });
    });
}

void Exchange::work_aside(Effort effort, Work work) {
    gate_.on_disconnect([weak = weak_from_this()] {
        if (const auto self = weak.lock()) self->has_caller_left_ = true;
    });
    std::function<void()> run = [self = shared_from_this(), work = std::move(work)] {
        if (!self->has_caller_left_) work(self);
    };
    const bool is_taken = effort == Effort::parsing ? backend_.offer_parsing(std::move(run))
                                                    : backend_.offer(std::move(run));
    if (!is_taken) fail(429, "too many such requests wait on this agent; try again later");
}

void Exchange::work_if_allowed(std::shared_ptr<schema::Request> check, Effort effort, Work work) {
    if (!checks_access()) {
        audit_question(*check);
        return work_aside(effort, std::move(work));
    }
    consult(std::move(check),
            unless_failed([effort, work = std::move(work)](Exchange& one, const schema::Response&) {
                one.work_aside(effort, work);
            }));
}

}  // namespace drover::agent
