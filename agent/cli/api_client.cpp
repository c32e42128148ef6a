#include "agent/cli/api_client.hpp"

#include <algorithm>
#include <cstdlib>
#include <iterator>

#include "agent/cli/input_text.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent::cli {
namespace {

std::string without_line_end(std::string_view text) {
    return std::string{trimmed_right(text, "\n\r ")};
}

constexpr std::string_view usual_address = "http://127.0.0.1:4646";

bool has_port(std::string_view address, std::string_view port) {
    while (address.ends_with('/')) address.remove_suffix(1);
    return address.ends_with(port);
}

Result<io::HttpsOptions> https_options(const Flags& flags) {
    io::HttpsOptions https;
    https.files = {general_setting(flags, "ca-cert"), general_setting(flags, "ca-path"),
                   general_setting(flags, "client-cert"), general_setting(flags, "client-key")};
    https.server_name = general_setting(flags, "tls-server-name");
    const std::string skips = general_setting(flags, "tls-skip-verify");
    if (!skips.empty() && !parse_truth(skips)) {
        return fail(Errc::invalid_argument,
                    "NOMAD_SKIP_VERIFY \"" + skips + "\": write true or false");
    }
    https.skips_verification = parse_truth(skips).value_or(false) || flags.on("insecure");
    return https;
}

// The socket names the cause; only the command line knows which of its options is the remedy.
std::string_view remedy_for_tls(const std::string& message) {
    constexpr std::string_view own_certificate =
        ". Name a certificate that the cluster's CA has signed with -client-cert and -client-key, "
        "or NOMAD_CLIENT_CERT and NOMAD_CLIENT_KEY; `drover tls cert create -cli` makes one.";
    constexpr std::string_view plain = ". Write http:// in front of the address.";
    constexpr std::pair<std::string_view, std::string_view> remedies[]{
        {"wants a certificate", own_certificate},
        {"refuses this one's certificate", own_certificate},
        {"a CA that this side does not believe",
         ". Name the cluster's CA with -ca-cert or NOMAD_CACERT."},
        {"the certificate of the other side names",
         ". Give one of its names with -tls-server-name or NOMAD_TLS_SERVER_NAME."},
        {"the certificate of the other side has expired",
         ". Replace the agent's certificate and send the agent SIGHUP."},
        {"does not speak TLS", plain},
        {"it may not use it", plain}};
    for (const auto& [cause, remedy] : remedies) {
        if (message.find(cause) != std::string::npos) return remedy;
    }
    return {};
}

// "Not found" is what an agent says, and never that there is none.
tl::unexpected<Error> unanswered(Error error, std::string_view address) {
    if (has_port(address, ":4647") || has_port(address, ":4648")) {
        error.message += (error.message.ends_with('?') ? "" : ".");
        error.message += " That is a port on which agents talk to each other; HTTP has 4646.";
    } else {
        error.message += remedy_for_tls(error.message);
    }
    if (error.code != Errc::not_found) return tl::unexpected{std::move(error)};
    if (address == usual_address) error.message += " `drover agent -dev` starts one.";
    return fail(Errc::internal, std::move(error.message));
}

tl::unexpected<Error> unexpected(const io::HttpResponse& response) {
    const Errc code = response.status == 404 ? Errc::not_found : Errc::internal;
    std::string message = "Unexpected response code: " + std::to_string(response.status) + " (" +
                          without_line_end(response.body) + ")";
    const std::string* const lacking = io::find_header(response.headers, "X-Drover-Denied");
    if (response.status == 403 && lacking != nullptr) message += ": " + *lacking;
    return fail(code, std::move(message));
}

}  // namespace

const std::vector<FlagSpec>& client_flags() {
    static const std::vector<FlagSpec> flags{
        {"address", true, "address of the agent (default http://127.0.0.1:4646)", "NOMAD_ADDR"},
        {"region", true, "region to send the request to (default: the agent's region)",
         "NOMAD_REGION"},
        {"namespace", true, "namespace of the request (default \"default\")", "NOMAD_NAMESPACE"},
        {"token", true, "secret ID of the ACL token to send", "NOMAD_TOKEN"},
        {"no-color", false, "disable coloured output", "NOMAD_CLI_NO_COLOR"},
        {"force-color", false, "use colours even if the output is not a terminal",
         "NOMAD_CLI_FORCE_COLOR"},
        {"ca-cert", true, "PEM file of the CA that signed the agent's certificate", "NOMAD_CACERT"},
        {"ca-path", true, "directory of PEM files with trusted CA certificates", "NOMAD_CAPATH"},
        {"client-cert", true, "PEM file of the client certificate for mutual TLS",
         "NOMAD_CLIENT_CERT"},
        {"client-key", true, "PEM file of the private key for -client-cert", "NOMAD_CLIENT_KEY"},
        {"tls-server-name", true,
         "host name to verify in the agent's certificate (default: the host of -address)",
         "NOMAD_TLS_SERVER_NAME"},
        {"tls-skip-verify", false, "do not verify the agent's certificate", "NOMAD_SKIP_VERIFY"},
        {"insecure", false, "alias of -tls-skip-verify"},
    };
    return flags;
}

std::string general_setting(const Flags& flags, std::string_view flag) {
    if (const std::string* const told = flags.value(flag)) return *told;
    const auto spec = std::ranges::find(client_flags(), flag, &FlagSpec::name);
    const char* const value = std::getenv(std::string{spec->variable}.c_str());
    return value == nullptr ? std::string{} : std::string{value};
}

// Only a job that an earlier release stored can have a longer name than a header holds. Servers
// find it by the beginning of its id (engine/server/writes/jobs/long_job_ids.hpp).
std::string segment(const std::string& text) {
    constexpr std::size_t bytes_max = 16'000;
    return percent_encoded(cut_text(text, bytes_max));
}

Result<ApiClient> ApiClient::create(const Flags& flags, Duration silence) {
    ApiClient client;
    client.address_ = general_setting(flags, "address");
    if (client.address_.empty()) client.address_ = usual_address;
    client.region_ = general_setting(flags, "region");
    client.namespace_ = general_setting(flags, "namespace");
    io::HttpClientOptions options;
    options.address = client.address_;
    auto https = https_options(flags);
    if (!https) return tl::unexpected{https.error()};
    options.https = std::move(*https);
    // A token that comes from a file may bring the end of its line along.
    const std::string token = without_line_end(general_setting(flags, "token"));
    if (!token.empty()) options.headers.emplace_back("X-Nomad-Token", token);
    if (const char* const user = std::getenv("NOMAD_HTTP_AUTH"); user != nullptr && *user != '\0') {
        std::string pair = without_line_end(user);
        if (pair.find(':') == std::string::npos) pair += ':';
        options.headers.emplace_back("Authorization", "Basic " + base64_encoded(pair));
    }
    if (silence != Duration{}) options.silence_timeout = silence;
    client.options_ = options;
    auto http = io::HttpClient::create(std::move(options));
    if (!http) return tl::unexpected{http.error()};
    client.http_ = std::move(*http);
    return client;
}

std::string ApiClient::target(const std::string& path, const Parameters& parameters) const {
    std::string query;
    const auto add = [&](const std::string& name, const std::string& value) {
        query += (query.empty() ? "?" : "&") + name + "=" + percent_encoded(value);
    };
    if (!region_.empty() && io::find_parameter(parameters, "region") == nullptr)
        add("region", region_);
    bool named = false;
    for (const auto& [name, value] : parameters) {
        named = named || name == "namespace";
        add(name, value);
    }
    if (!named && !namespace_.empty()) add("namespace", namespace_);
    return path + query;
}

Result<Reply> ApiClient::send(const std::string& method, const std::string& path,
                              const Parameters& parameters, std::string body, unsigned also_good) {
    auto response = http_->request(method, target(path, parameters), std::move(body), headers_);
    if (!response) return unanswered(response.error(), address_);
    const bool is_good = response->status == also_good && response->body.starts_with('{');
    if (response->status != 200 && !is_good) return unexpected(*response);
    Reply reply;
    if (const auto* index = io::find_header(response->headers, "X-Nomad-Index")) {
        reply.index = std::strtoull(index->c_str(), nullptr, 10);
    }
    const auto* known = io::find_header(response->headers, "X-Nomad-KnownLeader");
    reply.known_leader = known != nullptr && *known == "true";
    if (const auto* token = io::find_header(response->headers, "X-Nomad-NextToken")) {
        reply.next_token = *token;
    }
    if (response->body.empty()) {
        // An answer without a body can tell of a problem only in a header: 299 - "text".
        const auto* const warning = io::find_header(response->headers, "Warning");
        if (warning != nullptr && warning->starts_with("299 - \"") && warning->size() > 8)
            reply.json =
                schema::JsonValue::Object{{"Warning", warning->substr(7, warning->size() - 8)}};
        return reply;
    }
    auto json = schema::parse_json(response->body);
    if (!json)
        return fail(Errc::corrupt,
                    "the answer of " + address_ + " is not valid JSON: " + json.error().message);
    reply.json = std::move(*json);
    return reply;
}

Result<Reply> ApiClient::get(const std::string& path, const Parameters& parameters) {
    return send("GET", path, parameters, {});
}

Result<Reply> ApiClient::get_despite(unsigned status, const std::string& path,
                                     const Parameters& parameters) {
    return send("GET", path, parameters, {}, status);
}

Result<Reply> ApiClient::post(const std::string& path, const schema::JsonValue& body,
                              const Parameters& parameters) {
    return request_body(body).and_then(
        [&](std::string json) { return send("POST", path, parameters, std::move(json)); });
}

Result<Reply> ApiClient::list(const std::string& path, Parameters parameters) {
    constexpr const char* page_size = "2000";
    parameters.emplace_back("per_page", page_size);
    auto all = get(path, parameters);
    for (std::string next = all ? all->next_token : ""; !next.empty();) {
        Parameters more = parameters;
        more.emplace_back("next_token", next);
        auto page = get(path, more);
        if (!page) return page;
        if (all->json.array() != nullptr && page->json.array() != nullptr) {
            std::ranges::move(*page->json.array(), std::back_inserter(*all->json.array()));
        }
        next = page->next_token == next ? "" : page->next_token;
    }
    return all;
}

Result<Reply> ApiClient::put(const std::string& path, const schema::JsonValue& body,
                             const Parameters& parameters) {
    return request_body(body).and_then(
        [&](std::string json) { return send("PUT", path, parameters, std::move(json)); });
}

Result<Reply> ApiClient::put_file(const std::string& path, std::string bytes) {
    return send("PUT", path, {}, std::move(bytes));
}

Result<Reply> ApiClient::remove(const std::string& path, const Parameters& parameters,
                                const schema::JsonValue& body) {
    if (body.is_null()) return send("DELETE", path, parameters, "");
    return request_body(body).and_then(
        [&](std::string json) { return send("DELETE", path, parameters, std::move(json)); });
}

Result<std::unique_ptr<io::WebSocketClient>> ApiClient::web_socket(const std::string& path,
                                                                   const Parameters& parameters,
                                                                   io::WebSocketHandlers handlers) {
    auto answer =
        io::WebSocketClient::open(options_, target(path, parameters), std::move(handlers));
    if (!answer) return unanswered(answer.error(), address_);
    if (!answer->client) return unexpected(answer->refusal);
    return std::move(answer->client);
}

Result<std::string> ApiClient::download(const std::string& path, const Parameters& parameters) {
    std::string bytes;
    const auto done = stream(path, parameters, [&](std::string_view piece) {
        bytes += piece;
        return true;
    });
    return done.map([&] { return std::move(bytes); });
}

Result<void> ApiClient::stream(const std::string& path, const Parameters& parameters,
                               const io::HttpClient::Receiver& receiver) {
    auto response = http_->stream("GET", target(path, parameters), {}, receiver);
    if (!response) return unanswered(response.error(), address_);
    if (response->status != 200) return unexpected(*response);
    return {};
}

}  // namespace drover::agent::cli
