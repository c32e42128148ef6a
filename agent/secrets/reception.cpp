// See reception.hpp.
#include "agent/secrets/reception.hpp"

#include <openssl/rand.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>
#include <utility>

#include "agent/login/logins.hpp"
#include "engine/base/ensure.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent {
namespace {

server::ResponsePtr response_to(const schema::Request& request, Result<std::string> outcome) {
    auto response = std::make_shared<schema::Response>();
    response->set_request_id(request.request_id());
    if (outcome) {
        response->set_host_answer(std::move(*outcome));
    } else {
        response->mutable_failure()->set_code(static_cast<std::uint32_t>(outcome.error().code));
        response->mutable_failure()->set_message(outcome.error().message);
    }
    return response;
}

std::string random_uuid_text() {
    Uuid id;
    ENSURE(RAND_bytes(id.bytes.data(), static_cast<int>(id.bytes.size())) == 1);
    return id.text();
}

std::uint64_t bootstrap_reset_index(const Config& config) {
    std::uint64_t index = 0;
    std::ifstream{config.server_dir() + "/acl-bootstrap-reset"} >> index;
    return index;
}

bool needs_fresh_secret(const schema::Request& request) {
    return request.has_change_acl() || request.has_change_variable();
}

}  // namespace

struct Reception::Impl {
    const Config& config;
    Engine engine;
    std::mutex mutex{};
    std::map<std::string, CallHandler> calls{};
    std::unique_ptr<Logins> logins{};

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
        if (!handler) return reply(fail(Errc::unsupported, "this server does not know the call"));
        handler(request, std::move(reply));
    }
};

Reception::Reception(const Config& config, Engine engine)
    : impl_{new Impl{config, std::move(engine)}} {}

Reception::~Reception() = default;

void Reception::start() { impl_->logins = Logins::start(*this, impl_->config); }

void Reception::stop() { impl_->logins.reset(); }

Reception::Asked Reception::ask(server::RequestPtr request, OnResponse on_response, io::Wake wake) {
    if (request->has_register_server()) {
        on_response(response_to(*request, fail(Errc::permission_denied, "Permission denied")));
        return 0;
    }
    // Nearly all requests pass as they are, without a copy.
    if (request->authentication().has_vouched() || request->forwarded() ||
        needs_fresh_secret(*request)) {
        auto received = std::make_shared<schema::Request>(*request);
        received->clear_forwarded();
        schema::Vouched& vouched = *received->mutable_authentication()->mutable_vouched();
        vouched.Clear();
        if (needs_fresh_secret(*request)) vouched.set_fresh_secret(random_uuid_text());
        if (request->change_acl().has_bootstrap())
            vouched.set_bootstrap_reset_index(bootstrap_reset_index(impl_->config));
        request = std::move(received);
    }
    if (!request->has_host_call())
        return impl_->engine.ask(std::move(request), std::move(on_response), wake);
    impl_->call(request, std::move(on_response));
    return 0;
}

Reception::Asked Reception::ask_as_server(schema::Request request, OnResponse on_response) {
    schema::Vouched& vouched = *request.mutable_authentication()->mutable_vouched();
    vouched.set_server(true);
    if (needs_fresh_secret(request)) vouched.set_fresh_secret(random_uuid_text());
    return impl_->engine.ask(std::make_shared<const schema::Request>(std::move(request)),
                             std::move(on_response), io::Wake::now);
}

Reception::Asked Reception::ask_on_behalf(const schema::Request& call, schema::Request question,
                                          OnResponse on_response) {
    *question.mutable_authentication() = call.authentication();
    return impl_->engine.ask(std::make_shared<const schema::Request>(std::move(question)),
                             std::move(on_response), io::Wake::now);
}

void Reception::abandon(Asked asked) { impl_->engine.abandon(asked); }

void Reception::on_call(const std::string& name, CallHandler handler) {
    const std::lock_guard lock{impl_->mutex};
    impl_->calls[name] = std::move(handler);
}

}  // namespace drover::agent
