// `operator api` and `operator metrics`: raw HTTP requests with the CLI's address, token and TLS.

#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/percent_encoding.hpp"
#include "io/os/file_status.hpp"

namespace drover::agent::cli {
namespace {

struct RawRequest {
    std::string address, method, target, body;
    io::HttpFields headers;
};

bool is_http_word(const std::string& word) {
    return !word.empty() && std::ranges::all_of(word, [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
    });
}

std::string piped_body() {
    constexpr std::size_t bytes_max = std::size_t{256} << 20;
    const auto input = os::status_of(STDIN_FILENO);
    std::string body;
    if (!input || !(input->kind == os::FileStatus::Kind::pipe || input->is_regular())) return body;
    std::string piece(std::size_t{64} << 10, '\0');
    while (std::cin.read(piece.data(), std::ssize(piece)).gcount() > 0) {
        body.append(piece, 0, static_cast<std::size_t>(std::cin.gcount()));
        if (body.size() > bytes_max) throw CommandError{"Standard input holds more than 256 MiB"};
    }
    return body;
}

// Sets the request's address and target from the argument, which is a path or a full URL.
void read_target(const Invocation& invocation, RawRequest& request) {
    std::string given = invocation.arguments()[0];
    request.address = invocation.api->address();
    if (given.starts_with("http://") || given.starts_with("https://")) {
        request.address = given.substr(0, given.find('/', given.find("//") + 2));
        given.erase(0, request.address.size());
    }
    while (request.address.ends_with('/')) request.address.pop_back();
    if (!given.starts_with('/')) request.target = "/";
    for (const char c : given) {
        const std::string one(1, c);
        request.target += c > ' ' && c < '\x7f' ? one : percent_encoded(one);
    }
    const auto parsed = io::parse_http_target(request.target);
    for (const auto& [name, value] : Parameters{{"filter", invocation.flags.value_or("filter", "")},
                                                {"namespace", invocation.api->namespace_name()},
                                                {"region", invocation.api->region()}}) {
        if (value.empty() || (parsed && io::find_parameter(parsed->query, name) != nullptr))
            continue;
        request.target += !request.target.contains('?') ? '?' : '&';
        request.target += name + "=" + percent_encoded(value);
    }
}

RawRequest read_request(const Invocation& invocation) {
    RawRequest request;
    read_target(invocation, request);
    for (const std::string& header : invocation.flags.values("H")) {
        const std::size_t colon = header.find(':');
        if (colon == std::string::npos || !is_http_word(header.substr(0, colon)) ||
            header.find_first_of("\r\n") != std::string::npos)
            throw CommandError{"-H: write one header, as \"Name: value\""};
        const std::size_t value = std::min(header.find_first_not_of(' ', colon + 1), header.size());
        request.headers.emplace_back(header.substr(0, colon), header.substr(value));
    }
    request.method = invocation.flags.value_or("X", "");
    if (request.method != "GET" && request.method != "HEAD") request.body = piped_body();
    if (request.method.empty()) request.method = request.body.empty() ? "GET" : "POST";
    if (is_http_word(request.method)) return request;
    throw CommandError{"-X=\"" + request.method + "\": write a method, as PUT"};
}

std::string for_shell(const std::string& word) {
    if (word.find_first_of(" !\"#$&'()*;<>?[\\]^`{|}~") == std::string::npos) return word;
    std::string out = "'";
    for (const char c : word) out += c == '\'' ? std::string{"'\\''"} : std::string(1, c);
    return out + "'";
}

// Prints the request as a curl command. Secrets are replaced by their environment variables.
int print_curl(const Invocation& invocation, const RawRequest& request) {
    const io::HttpClientOptions& options = invocation.api->options();
    const auto option = [](const std::string& words) { raw_output() << " \\\n  " << words; };
    raw_output() << "curl";
    if (invocation.flags.on("verbose")) option("--verbose");
    if (request.method != "GET") option("-X " + request.method);
    if (!request.body.empty()) option("--data-binary @-");
    for (const auto& [name, value] : request.headers)
        option("-H " + for_shell(name + ": " + value));
    if (io::find_header(options.headers, "X-Nomad-Token") != nullptr)
        option("-H \"X-Nomad-Token: ${NOMAD_TOKEN}\"");
    if (io::find_header(options.headers, "Authorization") != nullptr)
        option("-u \"${NOMAD_HTTP_AUTH}\"");
    if (options.https.skips_verification) option("--insecure");
    for (const auto& [ours, curls] :
         {std::pair{"ca-cert", "--cacert "}, std::pair{"ca-path", "--capath "},
          std::pair{"client-cert", "--cert "}, std::pair{"client-key", "--key "}}) {
        const std::string file = general_setting(invocation.flags, ours);
        if (!file.empty()) option(curls + for_shell(file));
    }
    const bool is_socket = request.address.starts_with("unix://");
    if (is_socket) option("--unix-socket " + for_shell(request.address.substr(7)));
    option(for_shell((is_socket ? "http://localhost" : request.address) + request.target));
    raw_output() << "\n";
    return 0;
}

int operator_api(const Invocation& invocation) {
    RawRequest request = read_request(invocation);
    if (invocation.flags.on("dryrun")) return print_curl(invocation, request);
    io::HttpClientOptions options = invocation.api->options();
    options.address = request.address;
    std::erase_if(options.headers, [&](const auto& usual) {
        return io::find_header(request.headers, usual.first) != nullptr;
    });
    const auto http =
        or_fail(io::HttpClient::create(std::move(options)), "Error initializing client");
    const bool verbose = invocation.flags.on("verbose");
    if (verbose) std::cerr << "> " << request.method << " " << request.target << " HTTP/1.1\n";
    const auto response =
        or_fail(http->stream(request.method, request.target, std::move(request.body), write_chunk,
                             request.headers),
                "Error performing request");
    raw_output() << response.body << std::flush;
    if (!verbose) return 0;
    std::cerr << "\n< HTTP/1.1 " << response.status << "\n";
    for (const auto& [name, value] : response.headers)
        std::cerr << "< " << name << ": " << value << "\n";
    return 0;
}

int operator_metrics(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    const std::string format = flags.value_or("format", "json");
    const bool is_shaped = flags.on("json") || flags.value("t") != nullptr;
    if (format != "json" && format != "prometheus")
        return report_error("-format=\"" + format + "\": write json or prometheus");
    if (format == "prometheus") {
        if (is_shaped)
            return report_error("-json and -t cannot be combined with -format=prometheus");
        const auto done = invocation.api->stream("/v1/metrics", {{"format", format}}, write_chunk);
        return done ? 0 : report_error("Error getting metrics: " + done.error().message);
    }
    const Reply reply = or_fail(invocation.api->get("/v1/metrics"), "Error getting metrics");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    if (flags.on("pretty")) return print(reply.json);
    raw_output() << schema::print_json(reply.json) << "\n";
    return 0;
}

}  // namespace

std::vector<Command> operator_api_commands() {
    return {{.names = {"operator api"},
             .usage = "[options] <path>",
             .summary = "Send one request to the HTTP API and print the response",
             .help = "The path may include a query string, or be a full URL. Data piped to "
                     "standard input becomes the request body.",
             .exits = "0 the agent responded (with any HTTP status), 1 the request failed",
             .flags = {{"X", true, "HTTP method (default: GET, or POST if there is a body)"},
                       {"H", true, "request header, as \"Name: value\"; repeatable"},
                       {"filter", true, "filter expression for a list endpoint"},
                       {"dryrun", false,
                        "print the equivalent curl command instead of sending the request"},
                       {"verbose", false, "print the status and the headers to standard error"}},
             .run = operator_api},
            {.names = {"operator metrics"},
             .summary = "Print the metrics of an agent",
             .flags = {{"format", true, "output format: json (default) or prometheus"},
                       {"pretty", false, "indent the JSON"},
                       json_flag,
                       template_flag},
             .run = operator_metrics}};
}

}  // namespace drover::agent::cli
