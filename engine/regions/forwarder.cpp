#include "engine/regions/forwarder.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::regions {
namespace {

using namespace std::chrono_literals;

// A request waits this long for a region to become ready, and a write is retried for this long.
constexpr Duration hold_timeout = 5s;
// A restarted server needs this long to hear from the servers that it remembers.
constexpr Duration first_contact_time = 3s;

// The timeout is a last resort: the other server times the request out itself.
Duration timeout_for(const schema::Request& request) {
    constexpr Duration wait_max = 5min;
    const Duration work = std::clamp<Duration>(Duration{request.timeout_ns()}, 30s, 1h) + 10s;
    if (!request.has_query()) return work + 1min;  // it may go on to further regions
    if (request.query().min_index() == 0) return work;
    const Duration wait{request.query().wait_ns()};
    return work + (wait > 0s ? std::min(wait, wait_max) : wait_max) * 17 / 16;
}

bool changes_nothing(const schema::Request& request) {
    return request.has_query() || request.has_plan_job() || request.check_only();
}

}  // namespace

Forwarder::Handle Forwarder::send(RequestPtr request, Options options, Then then) {
    const Handle handle = ++last_number_;
    outgoing_.emplace(handle, Outgoing{std::move(request), options, std::move(then), context_.now});
    waiting_.insert(handle);
    return handle;
}

Forwarder::Handle Forwarder::send_to(const std::string& region, schema::Request request,
                                     Then then) {
    request.set_region(region);
    return send(std::make_shared<const schema::Request>(std::move(request)),
                {.level_needed = state::regions_level}, std::move(then));
}

Forwarder::Handle Forwarder::send_as_server(schema::Request request, Then then) {
    return send(std::make_shared<const schema::Request>(std::move(request)), {.as_server = true},
                std::move(then));
}

void Forwarder::send_all(std::vector<schema::Request> requests, AllThen then) {
    if (requests.empty()) return then({});
    struct Gathering {
        std::vector<ResponsePtr> responses;
        AllThen then;
    };
    const auto all = std::make_shared<Gathering>(
        Gathering{std::vector<ResponsePtr>(requests.size()), std::move(then)});
    for (std::size_t i = 0; i < requests.size(); ++i) {
        const std::string region = requests[i].region();
        send_to(region, std::move(requests[i]), [all, i](const ResponsePtr& response) {
            all->responses[i] = response;
            if (std::ranges::count(all->responses, ResponsePtr{}) == 0) all->then(all->responses);
        });
    }
}

void Forwarder::cancel(Handle handle) {
    const auto cancelled = outgoing_.extract(handle);
    waiting_.erase(handle);
    if (!cancelled.empty() && calls_.erase(cancelled.mapped().call) != 0)
        context_.effects->emplace_back(CancelCall{cancelled.mapped().call});
}

// Callbacks may add and cancel requests. New ones have higher handles, so the loop reaches them.
void Forwarder::dispatch() {
    for (auto next = waiting_.begin(); next != waiting_.end();) {
        const Handle handle = *next;
        if (start(handle)) waiting_.erase(handle);
        next = waiting_.upper_bound(handle);
    }
}

CallId Forwarder::begin_call(Handle handle) {
    calls_.emplace(++last_number_, handle);
    return outgoing_.at(handle).call = last_number_;
}

bool Forwarder::start(Handle handle) {
    Outgoing& one = outgoing_.at(handle);
    const std::string& region = one.request->region();
    if (region.empty() || region == context_.config.region) {
        context_.effects->emplace_back(
            AskLocal{begin_call(handle), one.request, one.options.as_server});
        return true;
    }
    auto servers = context_.directory.route(region, one.options.level_needed);
    if (!servers) {
        const Errc code = servers.error().code;
        if ((code == Errc::no_leader && context_.now < one.began + hold_timeout) ||
            (code == Errc::timed_out && context_.now < started_ + first_contact_time))
            return false;
        finish(handle, schema::failed_response({Errc::internal, servers.error().message}));
        return true;
    }
    std::erase_if(*servers,
                  [&](const auto& card) { return std::ranges::count(one.tried, card.id) != 0; });
    if (servers->empty()) {
        finish(handle, one.last_failure);
        return true;
    }
    std::erase_if(failed_at_, [&](const auto& entry) {
        return context_.now - entry.second > membership::Federation::unreachable_after;
    });
    const membership::Card& server = *std::ranges::min_element(
        *servers, {}, [&](const auto& card) { return failed_at_.contains(card.id); });
    one.tried.push_back(server.id);
    auto request = std::make_shared<schema::Request>(*one.request);
    request->set_region_hops(request->region_hops() + 1);
    context_.effects->emplace_back(
        AskRemote{begin_call(handle), std::move(request), server, timeout_for(*one.request)});
    return true;
}

void Forwarder::on(const CallEnded& ended) {
    const auto call = calls_.extract(ended.call);
    if (call.empty()) return;
    const Handle handle = call.mapped();
    Outgoing& one = outgoing_.at(handle);
    one.call = 0;
    const std::string& region = one.request->region();
    const bool is_remote = !one.tried.empty();
    if (ended.response) {
        const bool may_retry = is_remote && context_.now < one.began + hold_timeout &&
                               schema::has_failed_with(*ended.response, Errc::no_leader);
        if (!may_retry) return finish(handle, ended.response);
        one.last_failure = ended.response;
        waiting_.insert(handle);
        return;
    }
    if (is_remote) failed_at_[one.tried.back()] = context_.now;
    if (!is_remote || (!ended.never_sent && !changes_nothing(*one.request))) {
        return finish(
            handle, schema::failed_response(
                        {Errc::unknown_outcome,
                         "region " + drover::quoted(region) + " did not respond (" + ended.reason +
                             "), so the outcome of this write is not known; read before trying "
                             "again"}));
    }
    one.last_failure =
        schema::failed_response({Errc::internal, no_path_text(region, ended.reason)});
    waiting_.insert(handle);
}

void Forwarder::end_lost_calls() {
    std::vector<CallId> lost;
    for (const auto& [call, handle] : calls_) {
        const Outgoing& one = outgoing_.at(handle);
        if (one.tried.empty()) continue;
        const auto still_serves = [&](const membership::RemoteServer& server) {
            return server.card.id == one.tried.back() && server.is_reachable;
        };
        if (std::ranges::none_of(context_.directory.at(one.request->region()).servers,
                                 still_serves))
            lost.push_back(call);
    }
    for (const CallId call : lost) {
        context_.effects->emplace_back(CancelCall{call});
        on({call, nullptr, false, "its server has become unreachable"});
    }
}

void Forwarder::finish(Handle handle, ResponsePtr response) {
    const ResponsePtr kept = std::move(response);  // it may belong to the entry that is removed
    outgoing_.extract(handle).mapped().then(kept);
}

}  // namespace drover::regions
