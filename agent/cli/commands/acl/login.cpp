// `login`: exchanges a JWT, or an OIDC login in the browser, for an ACL token.
#include <strings.h>

#include <algorithm>
#include <array>
#include <condition_variable>
#include <cstdlib>
#include <iostream>
#include <mutex>
#include <thread>

#include "agent/cli/browser.hpp"
#include "agent/cli/commands/acl/acl_token.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/text/text.hpp"
#include "agent/crypto/digests.hpp"
#include "agent/crypto/jwt.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "io/http/http_server.hpp"
#include "io/net/address.hpp"
#include "io/os/terminal.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* oidc_callback_path = "/oidc/callback";
constexpr auto browser_timeout = std::chrono::minutes{10};  // lifetime of the OIDC state

Result<JsonValue> method_to_log_in_with(const Invocation& invocation) {
    const auto methods = invocation.api->get("/v1/acl/auth-methods");
    if (!methods) return tl::unexpected{methods.error()};
    const std::string* const name = invocation.flags.value("method");
    std::string names;
    for (const JsonValue& method : elements(methods->json)) {
        if (name != nullptr ? text(method, "Name") == *name : truth(method, "Default"))
            return method;
        names += (names.empty() ? "" : ", ") + text(method, "Name");
    }
    if (names.empty())
        return fail(Errc::invalid_argument,
                    "there is no auth method; `drover acl auth-method create` adds one");
    return fail(Errc::invalid_argument,
                (name != nullptr ? "there is no auth method " + drover::quoted(*name)
                                 : "no auth method is the default") +
                    "; give -method one of these: " + names);
}

// ---- JWT

Reply log_in_with_jwt(const Invocation& invocation, const std::string& method) {
    const std::string* const given = invocation.flags.value("login-token");
    if (given == nullptr)
        throw CommandError{"the auth method " + method + " takes a JWT; give it with -login-token"};
    const std::string token = given->starts_with('@') ? or_fail(read_source(given->substr(1)))
                              : *given == "-"         ? or_fail(read_source(*given))
                                                      : *given;
    const JsonValue request =
        JsonValue::Object{{"AuthMethodName", method}, {"LoginToken", std::string{trimmed(token)}}};
    return or_fail(invocation.api->put("/v1/acl/login", request));
}

// ---- OIDC

std::string parameter_text(const io::HttpFields& query, std::string_view name) {
    const std::string* const found = io::find_parameter(query, name);
    return found != nullptr ? *found : std::string{};
}

// Receives the provider's redirect from the browser. Any web page can send a browser to this
// address, so only a request with this login's `state` parameter is accepted.
class BrowserReturn {
public:
    void expect(std::string state) {
        const std::lock_guard lock{mutex_};
        state_ = std::move(state);
    }

    void take(const io::HttpRequest& request, const io::HttpResponder& responder) {
        const io::HttpFields headers{{"Content-Type", "text/plain; charset=utf-8"}};
        const std::lock_guard lock{mutex_};
        if (request.path != oidc_callback_path || state_.empty() ||
            parameter_text(request.query, "state") != state_) {
            return responder.respond(
                {400, headers, "This request does not belong to the login that is in progress.\n"});
        }
        responder.respond(
            {200, headers,
             "Your terminal shows the result of the login. You can close this page.\n"});
        query_ = request.query;
        came_.notify_one();
    }

    [[nodiscard]] std::optional<io::HttpFields> wait() {
        std::unique_lock lock{mutex_};
        came_.wait_for(lock, browser_timeout, [&] { return query_.has_value(); });
        return query_;
    }

private:
    std::mutex mutex_;
    std::condition_variable came_;
    std::string state_;
    std::optional<io::HttpFields> query_;
};

// Opens the URL in a browser. Failures are ignored, because the URL is also printed. Does nothing
// without BROWSER or a display, since xdg-open would start a text browser on this terminal.
void open_in_browser(const std::string& url) {
    if (std::getenv("BROWSER") != nullptr || os::has_desktop()) (void)start_browser(url);
}

// Returns the URL's `state` parameter. The URL must be printable HTTP or HTTPS, because it is
// written to the terminal and passed to another program.
std::string state_of_auth_url(const std::string& url) {
    const bool is_plain = (url.starts_with("https://") || url.starts_with("http://")) &&
                          std::ranges::all_of(url, [](char c) { return c > ' ' && c <= '~'; });
    const auto target =
        io::parse_http_target("/" + url.substr(std::min(url.find('?'), url.size())));
    std::string state = is_plain && target ? parameter_text(target->query, "state") : "";
    if (state.empty())
        throw CommandError{"the server returned an invalid login URL for the provider"};
    return state;
}

Reply log_in_with_oidc(const Invocation& invocation, const std::string& method) {
    if (invocation.flags.value("login-token") != nullptr) {
        throw CommandError{"the auth method " + method +
                           " uses OIDC and takes no -login-token; name a JWT method with -method"};
    }
    io::HttpServerOptions options;
    options.listen = invocation.flags.value_or("oidc-callback-addr", "localhost:4649");
    options.threads = 1;
    options.connections_max = 64;
    options.body_bytes_max = 4096;
    const auto wanted = or_fail(io::split_address(options.listen), "-oidc-callback-addr");
    // Listen on 127.0.0.1, which every machine has. Browsers try both IPv4 and IPv6 for localhost.
    if (wanted.host == "localhost") options.listen = "127.0.0.1:" + wanted.port;
    BrowserReturn browser;
    const auto server = or_fail(
        io::HttpServer::start(
            options, [&](const io::HttpRequest& request,
                         const io::HttpResponder& responder) { browser.take(request, responder); }),
        "-oidc-callback-addr");
    const std::string bound = server->address();
    const auto port = static_cast<std::uint16_t>(std::stoul(bound.substr(bound.rfind(':') + 1)));

    JsonValue request = JsonValue::Object{
        {"AuthMethodName", method},
        {"RedirectURI", "http://" + io::join_address(wanted.host, port) + oidc_callback_path},
        {"ClientNonce", jwt::to_base64url(agent::login::random_bytes(32))}};
    const Reply begun = or_fail(invocation.api->put("/v1/acl/oidc/auth-url", request));
    const std::string url = text(begun.json, "AuthURL");
    const std::string state = state_of_auth_url(url);
    browser.expect(state);
    std::cerr << "Log in with your browser at this address:\n\n    " << url << "\n\n";
    open_in_browser(url);

    const auto query = browser.wait();
    if (!query) throw CommandError{"the browser login was not completed within 10 minutes"};
    // Give the browser time to receive the response before the listener closes.
    std::this_thread::sleep_for(std::chrono::milliseconds{100});
    if (const std::string error = parameter_text(*query, "error"); !error.empty()) {
        throw CommandError{"the provider refused with " + drover::quoted(error) + ": " +
                           drover::quoted(parameter_text(*query, "error_description"))};
    }
    request.set("State", state);
    request.set("Code", parameter_text(*query, "code"));
    request.set("Iss", parameter_text(*query, "iss"));
    // Use a new connection: the agent may have closed the idle one, and a PUT is never retried.
    auto api = or_fail(ApiClient::create(invocation.flags));
    return or_fail(api.put("/v1/acl/oidc/complete-auth", request));
}

int log_in(const Invocation& invocation) {
    const auto method = method_to_log_in_with(invocation);
    if (!method) throw acl_error("logging in", method.error());
    const std::string name = text(*method, "Name"), type = text(*method, "Type");
    if (const std::string* given = invocation.flags.value("type");
        given != nullptr && ::strcasecmp(given->c_str(), type.c_str()) != 0) {
        return report_error("Error logging in: the auth method " + name + " has the type " + type +
                            ", not " + drover::quoted(*given) + "; leave -type out");
    }
    const Reply reply = in_context("Error logging in", [&] {
        return type == "JWT" ? log_in_with_jwt(invocation, name)
                             : log_in_with_oidc(invocation, name);
    });
    if (!invocation.flags.on("json") && invocation.flags.value("t") == nullptr)
        std::cout << "Successfully logged in via " << type << " and " << name << "\n\n";
    return print_token(invocation, reply.json);
}

}  // namespace

std::vector<Command> login_commands() {
    return {
        {.names = {"login"},
         .summary = "Log in with an identity provider to get an ACL token",
         .help = "With an OIDC auth method, the command opens a browser, or the program in the "
                 "BROWSER environment variable. The command prints the token and does not store "
                 "it. Set NOMAD_TOKEN to the token's secret ID.",
         .flags = {{"method", true,
                    "auth method to use (default: the cluster's default auth method)"},
                   {"type", true, "fail unless the auth method has this type: OIDC or JWT"},
                   {"login-token", true,
                    "JWT to log in with, for a JWT auth method: the token, @FILE, or - for "
                    "standard input"},
                   {"oidc-callback-addr", true,
                    "local address for the OIDC callback (default localhost:4649)"},
                   json_flag,
                   template_flag},
         .run = log_in},
    };
}

}  // namespace drover::agent::cli
