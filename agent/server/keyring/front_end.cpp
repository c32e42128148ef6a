// Routes each request to the engine, to a host-call handler or to a worker pool. See front_end.hpp.
#include "agent/server/keyring/front_end.hpp"

#include <algorithm>
#include <fstream>
#include <map>
#include <mutex>
#include <optional>
#include <utility>

#include "agent/rpc/identity_calls.hpp"
#include "agent/server/keyring/admission.hpp"
#include "agent/server/keyring/identity_endpoint.hpp"
#include "agent/server/keyring/key_work.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/state/sealed_secrets.hpp"
#include "io/runtime/worker_pool.hpp"

namespace drover::agent {
namespace {

using Blocking = secrets::Admission::Blocking;

// Marks the tickets of requests that wait for keys. The engine's tickets never reach this bit.
constexpr RequestHandle held_ticket_bit = RequestHandle{1} << 63U;
constexpr unsigned key_work_threads = 4;
// The bytes charged to a queued request on top of its size. This limits the queue to a few thousand
// requests.
constexpr std::size_t key_work_overhead = 8192;
// The maximum number of times that a write is encrypted again. A retry is needed only if the key
// was rotated in the meantime.
constexpr int reseal_attempts = 5;

server::ResponsePtr response_to(const schema::Request& request, Result<std::string> outcome) {
    if (!outcome) return schema::failed_response(outcome.error(), request.request_id());
    auto response = std::make_shared<schema::Response>();
    response->set_request_id(request.request_id());
    response->set_host_answer(std::move(*outcome));
    return response;
}

Error too_much_key_work() {
    return {Errc::overloaded,
            "too many requests are waiting for this server's keys; try again later"};
}

std::uint64_t bootstrap_reset_index(const Config& config) {
    std::uint64_t index = 0;
    std::ifstream{config.server_dir() + "/acl-bootstrap-reset"} >> index;
    return index;
}

io::WorkerPool& started(std::unique_ptr<io::WorkerPool>& pool) {
    if (!pool)
        pool = std::make_unique<io::WorkerPool>(io::WorkerPoolOptions{.threads = key_work_threads});
    return *pool;
}

bool needs_fresh_secret(const schema::Request& request) {
    return request.has_change_acl() ||
           request.change_variable().operation() == schema::VariableChange::ACQUIRE;
}

}  // namespace

struct FrontEnd::Impl {
    using Received = std::shared_ptr<schema::Request>;
    struct Held {
        RequestHandle in_engine{};
        bool is_abandoned{};
    };

    const Config& config;
    Engine engine;
    secrets::BlockingRequests requests{engine};
    secrets::Keyring keyring{requests, config.security.keyring.protection};
    secrets::Admission admission{config, requests, keyring};
    secrets::IdentityEndpoint identities{config, requests, keyring};

    std::mutex mutex{};  // guards the members below
    std::map<std::string, CallHandler> calls{};
    std::map<RequestHandle, Held> held{};
    RequestHandle last_held{held_ticket_bit};
    std::unique_ptr<io::WorkerPool> key_work{};  // created on first use
    // A separate pool for requests that wait for a key. Unauthenticated callers can fill it, and
    // must not delay the signing of identities.
    std::unique_ptr<io::WorkerPool> held_work{};
    bool is_stopped{};

    [[nodiscard]] bool offer(std::unique_ptr<io::WorkerPool>& pool, io::WorkerPool::Work work,
                             std::size_t bytes) {
        const std::lock_guard lock{mutex};
        if (is_stopped) return false;
        return started(pool).offer(std::move(work), bytes + key_work_overhead);
    }

    void call(const server::RequestPtr& request, OnResponse on_response) {
        CallHandler handler;
        {
            const std::lock_guard lock{mutex};
            const auto found = calls.find(request->host_call().name());
            if (found != calls.end()) handler = found->second;
        }
        auto reply = [request, on_response = std::move(on_response)](Result<std::string> outcome) {
            on_response(response_to(*request, std::move(outcome)));
        };
        if (!handler)
            return reply(fail(Errc::unsupported, "this server does not support the call"));
        handler(request, std::move(reply));
    }

    RequestHandle pass_on(server::RequestPtr request, OnResponse on_response, io::Wake wake) {
        if (!request->has_host_call())
            return engine.ask(std::move(request), std::move(on_response), wake);
        call(request, std::move(on_response));
        return 0;
    }

    // Returns nullopt if the request would block and blocking is not allowed.
    std::optional<RequestHandle> admit(const Received& request, const OnResponse& on_response,
                                       io::Wake wake, Blocking blocking) {
        const auto admitted = admission.admit(*request, blocking);
        if (!admitted) {
            on_response(schema::failed_response(admitted.error(), request->request_id()));
            return 0;
        }
        if (admitted->must_wait) return std::nullopt;
        return pass_on(
            request,
            [this, request, on_response,
             jwt_error = admitted->jwt_error](server::ResponsePtr response) {
                release(request, jwt_error, response, on_response);
            },
            wake);
    }

    void release(const Received& request, const std::string& jwt_error,
                 const server::ResponsePtr& response, const OnResponse& on_response) {
        if (auto ready = admission.release(*request, jwt_error, response, Blocking::none))
            return on_response(std::move(ready));
        const auto work = [this, request, jwt_error, response, on_response] {
            on_response(admission.release(*request, jwt_error, response, Blocking::waits));
        };
        if (offer(key_work, work, response->ByteSizeLong())) return;
        // A write has already been applied, so it must not be reported as rejected.
        on_response(request->has_query()
                        ? schema::failed_response(too_much_key_work(), request->request_id())
                        : response);
    }

    // Wraps `on_response` with a retry: if the leader rejects the write because this server's keys
    // were outdated, the write is encrypted again with the current key. `plain` is the request as
    // it was before admit().
    OnResponse resealing(server::RequestPtr plain, OnResponse on_response, int attempts) {
        return [this, plain, on_response, attempts](server::ResponsePtr response) {
            const schema::Failure& failure = response->failure();
            if (attempts == 0 || !state::asks_to_seal_again(failure.code(), failure.message()))
                return on_response(std::move(response));
            const auto work = [this, plain, on_response, attempts] {
                if (const auto keys = keyring.refresh(); !keys)
                    return on_response(schema::failed_response(keys.error(), plain->request_id()));
                (void)admit(std::make_shared<schema::Request>(*plain),
                            resealing(plain, on_response, attempts - 1), io::Wake::now,
                            Blocking::waits);
            };
            if (!offer(held_work, work, plain->ByteSizeLong())) on_response(std::move(response));
        };
    }

    void seal_and_ask(const Received& batch, const OnResponse& on_response) {
        const auto work = [this, batch, on_response] {
            const auto done =
                admission.seal_replicated(*batch->mutable_change_region()->mutable_rows());
            if (!done) return on_response(schema::failed_response(done.error()));
            engine.ask(batch, on_response, io::Wake::now);
        };
        if (!offer(key_work, work, batch->ByteSizeLong()))
            on_response(schema::failed_response(too_much_key_work()));
    }

    RequestHandle hold(const Received& request, OnResponse on_response) {
        RequestHandle ticket = 0;
        {
            const std::lock_guard lock{mutex};
            held.emplace(ticket = ++last_held, Held{});
        }
        const OnResponse answer =
            [this, ticket, callback = std::move(on_response)](server::ResponsePtr response) {
                {
                    const std::lock_guard lock{mutex};
                    held.erase(ticket);
                }
                callback(std::move(response));
            };
        const auto work = [this, request, answer, ticket] {
            const RequestHandle handle =
                admit(request, answer, io::Wake::now, Blocking::waits).value_or(0);
            change_held(ticket, [handle](Held& one) { one.in_engine = handle; });
        };
        if (!offer(held_work, work, request->ByteSizeLong()))
            answer(schema::failed_response(too_much_key_work(), request->request_id()));
        return ticket;
    }

    // Updates a waiting request. The caller may abandon the request before or after it reaches the
    // engine.
    void change_held(RequestHandle ticket, const std::function<void(Held&)>& change) {
        Held now;
        {
            const std::lock_guard lock{mutex};
            const auto found = held.find(ticket);
            if (found == held.end()) return;
            change(found->second);
            now = found->second;
        }
        if (now.is_abandoned && now.in_engine != 0) engine.abandon(now.in_engine);
    }
};

FrontEnd::FrontEnd(const Config& config, Engine engine)
    : impl_{new Impl{config, std::move(engine)}} {
    for (const std::string& name : secrets::IdentityEndpoint::names()) {
        on_call(name, [this](const server::RequestPtr& call, const Reply& reply) {
            if (!impl_->offer(
                    impl_->key_work,
                    [this, call, reply] { reply(impl_->identities.answer(*call)); },
                    call->ByteSizeLong()))
                reply(tl::unexpected{too_much_key_work()});
        });
    }
    on_call(secrets::key_file_call, [this](const server::RequestPtr&, const Reply& reply) {
        const KeyProtection& file = impl_->config.security.keyring.protection;
        if (file.empty()) return reply(std::string{});
        const auto work = [file, reply] {
            // The detailed error names a file, and this call needs no token, so it is not returned.
            const auto fingerprint = secrets::key_file_fingerprint(file);
            if (!fingerprint) return reply(fail(Errc::internal, "the key file cannot be read"));
            reply(*fingerprint);
        };
        if (!impl_->offer(impl_->key_work, work, 0)) reply(tl::unexpected{too_much_key_work()});
    });
}

FrontEnd::~FrontEnd() { stop(); }

// The work is never refused: the rotator has at most two in flight.
void FrontEnd::do_key_work(control::KeyWork work, std::function<void(Result<void>)> then) {
    const std::lock_guard lock{impl_->mutex};
    if (impl_->is_stopped) return;
    started(impl_->key_work).deliver([this, work = std::move(work), then = std::move(then)] {
        const Result<void> done = secrets::do_key_work(work, impl_->keyring, impl_->requests);
        if (!impl_->requests.is_stopped()) then(done);
    });
}

void FrontEnd::stop() {
    impl_->requests.stop();
    std::unique_ptr<io::WorkerPool> key_work;
    std::unique_ptr<io::WorkerPool> held_work;
    {
        const std::lock_guard lock{impl_->mutex};
        impl_->is_stopped = true;
        key_work = std::move(impl_->key_work);
        held_work = std::move(impl_->held_work);
    }
    if (held_work) held_work->stop();
    if (key_work) key_work->stop();
}

RequestHandle FrontEnd::ask(server::RequestPtr request, OnResponse on_response, io::Wake wake) {
    if (request->has_register_server()) {
        on_response(response_to(*request, fail(Errc::permission_denied, "Permission denied")));
        return 0;
    }
    // Nearly all requests are passed on unchanged, without a copy.
    const bool needs_keys = impl_->admission.concerns(*request);
    if (!needs_keys && !request->authentication().has_vouched() && !request->forwarded() &&
        !needs_fresh_secret(*request))
        return impl_->pass_on(std::move(request), std::move(on_response), wake);

    const auto received = std::make_shared<schema::Request>(*request);
    received->clear_forwarded();
    schema::Vouched& vouched = *received->mutable_authentication()->mutable_vouched();
    vouched.Clear();
    if (needs_fresh_secret(*request)) vouched.set_fresh_secret(secrets::random_id().text());
    if (request->change_acl().has_bootstrap())
        vouched.set_bootstrap_reset_index(bootstrap_reset_index(impl_->config));
    if (!needs_keys) return impl_->pass_on(received, std::move(on_response), wake);
    if (secrets::Admission::holds_secrets(*received)) {
        on_response = impl_->resealing(std::make_shared<const schema::Request>(*received),
                                       std::move(on_response), reseal_attempts);
    }
    if (const auto handle = impl_->admit(received, on_response, wake, Blocking::none))
        return *handle;
    return impl_->hold(received, std::move(on_response));
}

RequestHandle FrontEnd::ask_as_server(schema::Request request, OnResponse on_response) {
    schema::Vouched& vouched = *request.mutable_authentication()->mutable_vouched();
    vouched.set_server(true);
    if (!request.change_region().rows().auth_methods().empty()) {
        impl_->seal_and_ask(std::make_shared<schema::Request>(std::move(request)), on_response);
        return 0;
    }
    if (needs_fresh_secret(request)) vouched.set_fresh_secret(secrets::random_id().text());
    return impl_->engine.ask(std::make_shared<const schema::Request>(std::move(request)),
                             std::move(on_response), io::Wake::now);
}

void FrontEnd::write_as_server(schema::Request request, OnResponse on_response) {
    impl_->engine.ask_gateway(std::make_shared<const schema::Request>(std::move(request)),
                              std::move(on_response));
}

void FrontEnd::answer_operator(const schema::Request& call, schema::Consistency consistency,
                               Reply reply, std::function<std::string()> answer) {
    auto check = std::make_shared<schema::Request>();
    *check->mutable_authentication() = call.authentication();
    check->set_consistency(consistency);
    check->mutable_query()->mutable_check_access()->set_need("operator:read");
    const auto then = [reply = std::move(reply),
                       answer = std::move(answer)](const server::ResponsePtr& verdict) {
        if (verdict->has_failure()) return reply(tl::unexpected{error_in(*verdict)});
        reply(answer());
    };
    impl_->engine.ask(std::move(check), then, io::Wake::now);
}

void FrontEnd::abandon(RequestHandle handle) {
    if ((handle & held_ticket_bit) == 0) return impl_->engine.abandon(handle);
    impl_->change_held(handle, [](Impl::Held& one) { one.is_abandoned = true; });
}

void FrontEnd::on_call(const std::string& name, CallHandler handler) {
    const std::lock_guard lock{impl_->mutex};
    impl_->calls[name] = std::move(handler);
}

}  // namespace drover::agent
