#include "tests/e2e/harness/two_agents.hpp"

#include <algorithm>
#include <stdexcept>

namespace drover::agent::cluster {

TwoAgents::TwoAgents(bool has_acl, const std::string& client_settings) {
    const std::string acl = has_acl ? acl_block : "";
    const std::string large =
        "network_interface = \"lo\"\ncpu_total_compute = 1000000\nmemory_total_mb = 1000000\n"
        "disk_total_mb = 10000000\ndisk_free_mb = 10000000\n";
    server_.configure(server_block() + acl);
    node_.configure(client_block({server_.rpc()}, large + client_settings) + raw_exec_block + acl +
                    "dns {\n enabled = true\n port = " + std::to_string(dns_port()) + "\n}\n");
    server_.start();
    const bool leads =
        has_acl ? eventually([&] { return server_.try_bootstrap(); }) : server_.wait_until_ready(0);
    node_.start();
    if (!leads || !server_.wait_until_ready())
        throw std::runtime_error{server_.logged() + node_.logged()};
}

Json TwoAgents::put(const std::string& target, const Json& body) const {
    const auto response = server_.send("PUT", target, schema::print_json(body));
    if (response.status != 200) throw std::runtime_error{target + ": " + response.body};
    return schema::parse_json(response.body).value_or(Json{});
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

std::size_t TwoAgents::running(const std::string& job) const {
    return static_cast<std::size_t>(std::ranges::count_if(
        server_.allocations(job),
        [](const Json& one) { return text(one, {"TaskStates", "t", "State"}) == "running"; }));
}

std::string TwoAgents::file(const Json& allocation, const std::string& path) const {
    return content_of(node_.data() / "alloc" / text(allocation, {"ID"}) / "t" / path);
}

std::string TwoAgents::events(const Json& allocation) {
    std::string all;
    for (const Json& event : items(at(allocation, {"TaskStates", "t", "Events"})))
        all += text(event, {"Type"}) + ": " + text(event, {"DisplayMessage"}) + "\n";
    return all;
}

}  // namespace drover::agent::cluster
