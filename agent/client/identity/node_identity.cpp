// See node_identity.hpp.
#include "agent/client/identity/node_identity.hpp"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <utility>

#include "agent/log/log.hpp"
#include "agent/rpc/identity_calls.hpp"
#include "engine/jobspec/hcl/encoding.hpp"
#include "engine/schema/request.pb.h"
#include "io/disk/durable_file.hpp"
#include "io/disk/whole_file.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration host_call_timeout = std::chrono::seconds{15};
constexpr std::size_t introduction_bytes_max = 16384;
constexpr std::size_t identity_requests_max = 256;
constexpr Duration node_identity_pause_min = std::chrono::milliseconds{100};
constexpr Duration node_identity_pause_max = std::chrono::minutes{1};

struct AwaitedCall {
    std::mutex mutex;
    std::condition_variable_any answered;
    std::optional<Result<std::string>> outcome;
};

Result<std::string> outcome_of_call(const client::ResponsePtr& response,
                                    const std::string& reason) {
    if (!response) return fail(Errc::timed_out, reason);
    if (!response->has_failure()) return response->host_answer();
    return fail(static_cast<Errc>(response->failure().code()), response->failure().message());
}

std::string introduction_in(const std::string& file) {
    auto bytes = io::read_whole_file(file, introduction_bytes_max);
    if (!bytes) {
        if (bytes.error().code != Errc::not_found)
            log(LogLevel::warn, "client.identity", bytes.error().message);
        return {};
    }
    const auto text = hcl::utf8_text(std::move(*bytes));
    if (!text) log(LogLevel::warn, "client.identity", file + ": " + text.error());
    return text.value_or("");
}

// The interval is 1/20 of the TTL, so that a failed renewal is retried several times before the
// identity expires.
Duration poll_interval_of(const Result<StoredJwt>& held) {
    if (!held || !held->lifetime) return node_identity_pause_max;
    return std::clamp(*held->lifetime / 20, node_identity_pause_min, node_identity_pause_max);
}

}  // namespace

CallServer calls_as_node(AskServer ask, const schema::Node& node, std::string region) {
    schema::Request envelope;
    envelope.set_region(std::move(region));
    envelope.set_timeout_ns(host_call_timeout.count());
    envelope.mutable_authentication()->set_node_id(node.id());
    envelope.mutable_authentication()->set_node_secret(node.secret_id());
    return [ask = std::move(ask), envelope](const std::string& name, const std::string& payload,
                                            const std::stop_token& stop) -> Result<std::string> {
        auto request = std::make_shared<schema::Request>(envelope);
        request->mutable_host_call()->set_name(name);
        request->mutable_host_call()->set_payload(payload);
        const auto call = std::make_shared<AwaitedCall>();
        if (!stop.stop_requested()) {
            ask(request, host_call_timeout,
                [call](const client::ResponsePtr& response, const std::string& reason) {
                    const std::lock_guard lock{call->mutex};
                    call->outcome = outcome_of_call(response, reason);
                    call->answered.notify_all();
                });
        }
        std::unique_lock lock{call->mutex};
        if (call->answered.wait(lock, stop, [&] { return call->outcome.has_value(); }))
            return *call->outcome;
        return fail(Errc::timed_out, "the call was given up");
    };
}

client::RequestPtr with_introduction(client::RequestPtr request, const Config& config) {
    if (!request->has_register_node()) return request;
    std::string token = config.security.identity.introduction_token;
    if (const char* const received = std::getenv("NOMAD_CLIENT_INTRO_TOKEN");
        received && token.empty())
        token = received;
    if (token.empty()) token = introduction_in(config.client_dir() + "/intro_token.jwt");
    std::erase_if(token, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
    if (token.empty()) return request;
    auto introduced = std::make_shared<schema::Request>(*request);
    introduced->mutable_authentication()->set_token(token);
    return introduced;
}

NodeIdentity::NodeIdentity(std::filesystem::path file, CallServer call)
    : file_{std::move(file)}, call_{std::move(call)} {
    if (StoredJwt::load(file_)) thread_ = std::jthread{[this] { run(); }};
}

void NodeIdentity::ask(bool renews, OnIdentity then) {
    {
        const std::lock_guard lock{mutex_};
        if (stopping_.stop_requested()) return;
        if (asked_.size() < identity_requests_max) {
            asked_.push_back({renews, std::move(then)});
            if (!thread_.joinable()) thread_ = std::jthread{[this] { run(); }};
            return woken_.notify_all();
        }
    }
    then(
        fail(Errc::overloaded, "too many requests wait for this node's identity; try again later"));
}

void NodeIdentity::stop() {
    {
        const std::lock_guard lock{mutex_};
        stopping_.request_stop();
    }
    if (thread_.joinable()) thread_.join();
}

Result<StoredJwt> NodeIdentity::fetch() const {
    auto token = call_(secrets::node_identity_call, {}, stopping_.get_token());
    if (!token) return tl::unexpected{token.error()};
    auto fresh = StoredJwt::of(std::move(*token), io::wall_now());
    if (!fresh) return fresh;
    if (auto saved = fresh->save(file_); !saved) return tl::unexpected{saved.error()};
    return fresh;
}

void NodeIdentity::run() {
    const std::stop_token stop = stopping_.get_token();
    Result<StoredJwt> held = StoredJwt::load(file_);
    std::string last_error;
    for (Duration pause{}; !stop.stop_requested(); pause = poll_interval_of(held)) {
        std::vector<PendingRequest> pending;
        {
            std::unique_lock lock{mutex_};
            (void)woken_.wait_for(lock, stop, pause, [this] { return !asked_.empty(); });
            pending.swap(asked_);
        }
        const bool is_due = held ? held->is_due(io::wall_now()) : !pending.empty();
        const bool renews = is_due || std::ranges::any_of(pending, &PendingRequest::renews);
        const Result<StoredJwt> fresh = renews ? fetch() : held;
        if (stop.stop_requested()) return;
        if (fresh) {
            held = fresh;
            last_error.clear();
        } else if (held &&
                   std::exchange(last_error, fresh.error().message) != fresh.error().message) {
            log(LogLevel::warn, "client.identity",
                "the node's identity is not renewed yet: " + last_error);
        }
        const bool is_valid = held && !held->has_expired(io::wall_now());
        for (const PendingRequest& one : pending) one.then(is_valid && !one.renews ? held : fresh);
    }
}

}  // namespace drover::agent
