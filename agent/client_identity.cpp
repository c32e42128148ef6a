// See client_identity.hpp.
#include "agent/client_identity.hpp"

#include <cstdlib>
#include <optional>
#include <utility>

#include "agent/log.hpp"
#include "engine/jobspec/hcl/encoding.hpp"
#include "engine/schema/request.pb.h"
#include "io/durable_file.hpp"

namespace drover::agent {
namespace {

constexpr Duration host_call_timeout = std::chrono::seconds{15};
constexpr std::size_t introduction_bytes_max = 16384;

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
    auto bytes = io::read_file(file, 0, introduction_bytes_max);
    if (!bytes) {
        if (bytes.error().code != Errc::not_found)
            log(LogLevel::warn, "client.identity", bytes.error().message);
        return {};
    }
    const auto text = hcl::utf8_text(std::move(*bytes));
    if (!text) log(LogLevel::warn, "client.identity", file + ": " + text.error());
    return text.value_or("");
}

}  // namespace

CallServer calls_as_node(ClientHost::AskServer ask, const schema::Node& node, std::string region) {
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
    std::string token = config.protection.identity.introduction_token;
    if (const char* const told = std::getenv("NOMAD_CLIENT_INTRO_TOKEN"); told && token.empty())
        token = told;
    if (token.empty()) token = introduction_in(config.client_dir() + "/intro_token.jwt");
    std::erase_if(token, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
    if (token.empty()) return request;
    auto introduced = std::make_shared<schema::Request>(*request);
    introduced->mutable_authentication()->set_token(token);
    return introduced;
}

}  // namespace drover::agent
