// The worker threads and the queue on which logins run. See logins.hpp.
#include "agent/server/login/logins.hpp"

#include <array>
#include <atomic>
#include <stop_token>
#include <utility>

#include "agent/log/log.hpp"
#include "agent/rpc/identity_calls.hpp"
#include "agent/rpc/login_calls.hpp"
#include "agent/rpc/pending_response.hpp"
#include "agent/server/keyring/front_end.hpp"
#include "agent/server/keyring/method_secrets.hpp"
#include "agent/server/login/attempt.hpp"
#include "engine/control/keys/key_policy.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/state/sealed_secrets.hpp"
#include "io/runtime/clock.hpp"
#include "io/runtime/worker_pool.hpp"

namespace drover::agent {
namespace login {
namespace {

constexpr std::array call_names{jwt_call, auth_url_call, complete_auth_call};

constexpr unsigned worker_count = 4;
// Each call is charged a fixed overhead on top of its size, which limits the queue to 256 calls.
constexpr std::size_t queue_bytes = 4U << 20U, bytes_per_call = 16U << 10U;
constexpr Duration queue_time_max = std::chrono::seconds{15};

// Responds to a call exactly once, even if the work is dropped from the queue.
class PendingReply {
public:
    using Send = std::function<void(Result<std::string>)>;
    explicit PendingReply(Send send) : send_{std::move(send)} {}
    ~PendingReply() {
        give(fail(Errc::overloaded, "the server is handling too many logins; try again later"));
    }
    PendingReply(const PendingReply&) = delete;
    PendingReply& operator=(const PendingReply&) = delete;

    void give(Result<std::string> outcome) {
        if (send_) std::exchange(send_, nullptr)(std::move(outcome));
    }

private:
    Send send_;
};

class Workers {
public:
    Workers(FrontEnd& front_end, KeyProtection protection)
        : front_end_{front_end}, protection_{std::move(protection)} {}

    void take(const server::RequestPtr& call, PendingReply::Send send) {
        const auto answer = std::make_shared<PendingReply>(std::move(send));
        const auto work = [this, call, answer, came = io::now()] {
            if (io::now() - came > queue_time_max) return;
            const auto ask_engine = [&](schema::Request request) {
                request.set_region(call->region());
                return ask(std::move(request)).map([](const server::ResponsePtr& response) {
                    return response->acl();
                });
            };
            answer->give(attempt(
                call->host_call(), providers_, ask_engine, [this] { return active_root_key(); },
                [this](schema::AclAuthMethod method) { return opened(std::move(method)); }));
        };
        (void)pool_.offer(work, call->ByteSizeLong() + bytes_per_call);
    }

    void stop() {
        stopping_ = true;
        stopped_.request_stop();
        pool_.stop();
    }

private:
    Result<secrets::UsableKeyPtr> active_root_key() {
        // This call creates the first root key if the cluster has none.
        schema::Request request;
        request.mutable_host_call()->set_name(secrets::public_keys_call);
        if (const auto created = ask(request); !created) return tl::unexpected{created.error()};
        request.mutable_query()->mutable_list_root_keys();
        const auto listed = ask(std::move(request));
        if (!listed) return tl::unexpected{listed.error()};
        for (const schema::RootKey& stored : (*listed)->root_keys().keys()) {
            if (stored.state() != "active") continue;
            if (auto key = secrets::unwrap_root_key(stored, protection_)) return key;
        }
        // The detailed error names a file, so it is hidden from these unauthenticated callers.
        return fail(Errc::internal, "this server cannot use the active root key; its log says why");
    }

    Result<schema::AclAuthMethod> opened(schema::AclAuthMethod method) {
        if (state::sealed_secrets_of(method).empty()) return method;
        schema::Request request;
        request.mutable_query()->mutable_list_root_keys();
        const auto listed = ask(std::move(request));
        if (!listed) return tl::unexpected{listed.error()};
        secrets::KeySet keys;
        for (const schema::RootKey& stored : (*listed)->root_keys().keys()) {
            if (state::has_secret_sealed_by(method, stored.id()))
                keys.unwrapped.emplace(stored.id(), secrets::unwrap_root_key(stored, protection_));
        }
        const auto done = secrets::open_secrets(keys, method);
        if (done) return method;
        // The detailed error may name a file, so it is logged and not returned. It is logged only
        // once, because unauthenticated callers can trigger it.
        if (!has_logged_sealed_secret_.exchange(true))
            log(LogLevel::error, "server.login", done.error().message);
        return fail(Errc::internal,
                    "this server cannot decrypt the auth method's secret; give it the key file, or "
                    "write the secret again with `drover acl auth-method update -config`");
    }

    // The engine times out every request itself, unless it is stopped.
    Result<server::ResponsePtr> ask(schema::Request request) {
        PendingResponse pending;
        const OnResponse keep = pending.callback();
        if (request.has_host_call()) {
            front_end_.ask(std::make_shared<const schema::Request>(std::move(request)), keep);
        } else if (request.has_change_acl()) {
            front_end_.write_as_server(std::move(request), keep);
        } else {
            front_end_.ask_as_server(std::move(request), keep);
        }
        const server::ResponsePtr response =
            pending.wait(std::chrono::hours{24}, stopped_.get_token());
        if (!response) return fail(Errc::internal, "the server is stopping; log in again");
        if (!response->has_failure()) return response;
        return tl::unexpected{error_in(*response)};
    }

    FrontEnd& front_end_;
    const KeyProtection protection_;
    std::atomic<bool> stopping_{false};
    std::stop_source stopped_;
    std::atomic<bool> has_logged_sealed_secret_{false};
    Providers providers_{stopping_};
    io::WorkerPool pool_{{.threads = worker_count, .queue_bytes_max = queue_bytes}};
};

class Service final : public Logins {
public:
    Service(FrontEnd& front_end, const Config& config)
        : front_end_{front_end},
          workers_{config.security.acl.enabled
                       ? std::make_shared<Workers>(front_end, config.security.keyring.protection)
                       : nullptr} {
        // A handler may still be running after it is unregistered, so it shares ownership of the
        // workers.
        const auto handler = [workers = workers_](const server::RequestPtr& call,
                                                  PendingReply::Send send) {
            if (!workers) return send(fail(Errc::invalid_argument, "ACL support disabled"));
            workers->take(call, std::move(send));
        };
        for (const char* name : call_names) front_end_.on_call(name, handler);
    }
    ~Service() override {
        for (const char* name : call_names) front_end_.on_call(name, {});
        if (workers_) workers_->stop();
    }

private:
    FrontEnd& front_end_;
    std::shared_ptr<Workers> workers_;
};

}  // namespace
}  // namespace login

std::unique_ptr<Logins> Logins::start(FrontEnd& front_end, const Config& config) {
    return std::make_unique<login::Service>(front_end, config);
}

}  // namespace drover::agent
