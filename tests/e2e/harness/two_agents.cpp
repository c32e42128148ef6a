#include "tests/e2e/harness/two_agents.hpp"

#include <stdlib.h>

#include <algorithm>
#include <stdexcept>

namespace drover::agent::cluster {
namespace {

std::filesystem::path make_root() {
    std::string pattern =
        std::filesystem::temp_directory_path() / ("drover-following-" + std::string(6, 'X'));
    if (::mkdtemp(pattern.data()) == nullptr) throw std::runtime_error{pattern};
    return pattern;
}

std::string acl_block(bool has_acl) { return has_acl ? "acl {\n enabled = true\n}\n" : ""; }

}  // namespace

TwoAgents::TwoAgents(bool has_acl, const std::string& client_settings)
    : root_{make_root()},
      server_{"server", root_, ports_.first(),
              "server {\n enabled = true\n bootstrap_expect = 1\n}\n" + acl_block(has_acl)},
      node_{
          "node", root_, static_cast<std::uint16_t>(ports_.first() + 3),
          "client {\n enabled = true\n servers = [\"" + server_.rpc() +
              "\"]\n network_interface = \"lo\"\n cpu_total_compute = 1000000\n"
              " memory_total_mb = 1000000\n disk_total_mb = 10000000\n disk_free_mb = 10000000\n" +
              client_settings + "\n}\nplugin \"raw_exec\" {\n config {\n enabled = true\n }\n}\n" +
              "dns {\n enabled = true\n port = " + std::to_string(dns_port()) + "\n}\n" +
              acl_block(has_acl)} {
    server_.start();
    const bool leads = eventually([&] {
        if (!has_acl) return send("GET", "/v1/nodes").status == 200;
        token_ = text(schema::parse_json(send("PUT", "/v1/acl/bootstrap").body).value_or(Json{}),
                      {"SecretID"});
        return !token_.empty();
    });
    node_.start();
    const auto is_ready = [&] {
        const Json nodes = get("/v1/nodes");
        return !items(nodes).empty() && text(items(nodes).front(), {"Status"}) == "ready";
    };
    if (!leads || !eventually(is_ready))
        throw std::runtime_error{content_of(server_.log()) + content_of(node_.log())};
}

TwoAgents::~TwoAgents() {
    node_.kill();
    server_.kill();
    kill_all_that_mention(root_.string());
    std::error_code ignored;
    std::filesystem::remove_all(root_, ignored);
}

std::uint16_t TwoAgents::dns_port() const { return static_cast<std::uint16_t>(ports_.first() + 6); }

io::HttpResponse TwoAgents::send(const std::string& method, const std::string& target,
                                 const std::string& body) const {
    io::HttpClientOptions options;
    options.address = server_.url();
    options.silence_timeout = patience;
    if (!token_.empty()) options.headers.emplace_back("X-Nomad-Token", token_);
    auto response = (*io::HttpClient::create(options))->request(method, target, body);
    return response ? std::move(*response) : io::HttpResponse{0, {}, {}};
}

Json TwoAgents::put(const std::string& target, const Json& body) const {
    const auto response = send("PUT", target, schema::print_json(body));
    if (response.status != 200) throw std::runtime_error{target + ": " + response.body};
    return schema::parse_json(response.body).value_or(Json{});
}

Json TwoAgents::get(const std::string& target) const {
    return schema::parse_json(send("GET", target).body).value_or(Json{});
}

void TwoAgents::set_variable(const std::string& path, const std::string& key,
                             const std::string& value) const {
    put("/v1/var/" + path, Json::Object{{"Items", Json::Object{{key, value}}}});
}

void TwoAgents::run(const std::string& job_file) const {
    put("/v1/jobs",
        Json::Object{{"Job", put("/v1/jobs/parse", Json::Object{{"JobHCL", job_file}})}});
}

void TwoAgents::scale(const std::string& job, int count) const {
    put("/v1/job/" + job + "/scale",
        Json::Object{{"Count", count}, {"Target", Json::Object{{"Group", "g"}}}});
}

Json::Array TwoAgents::allocations(const std::string& job) const {
    return items(get("/v1/job/" + job + "/allocations"));
}

std::size_t TwoAgents::running(const std::string& job) const {
    return static_cast<std::size_t>(std::ranges::count_if(allocations(job), [](const Json& one) {
        return text(one, {"TaskStates", "t", "State"}) == "running";
    }));
}

std::string TwoAgents::file(const Json& allocation, const std::string& path) const {
    return content_of(node_.directory() / "data/alloc" / text(allocation, {"ID"}) / "t" / path);
}

std::string TwoAgents::events(const Json& allocation) {
    std::string all;
    for (const Json& event : items(at(allocation, {"TaskStates", "t", "Events"})))
        all += text(event, {"Type"}) + ": " + text(event, {"DisplayMessage"}) + "\n";
    return all;
}

}  // namespace drover::agent::cluster
