#include "tests/e2e/harness/shop.hpp"

#include <stdexcept>

namespace drover::agent::cluster {
namespace {

// `in_group` and `in_task` are extra HCL for the group and the task.
std::string shop_job(const std::string& role, int count, const std::string& in_group,
                     const std::string& in_task, const std::string& check,
                     const std::string& argument = "") {
    return "job \"" + role + "\" {\n update {\n max_parallel = 0\n }\n group \"g\" {\n count = " +
           std::to_string(count) + "\n network {\n port \"main\" {}\n }\n" + in_group +
           "\n service {\n name = \"" + role + "\"\n provider = \"nomad\"\n port = \"main\"\n" +
           " check {\n" + check + "\n interval = \"1s\"\n timeout = \"10s\"\n }\n }\n" +
           " task \"t\" {\n driver = \"raw_exec\"\n" + in_task +
           "\n config {\n command = \"/usr/bin/python3\"\n args = [\"-S\", \"" DROVER_SHOP
           "\", \"" +
           role + "\", \"" + argument + "\"]\n }\n }\n }\n}\n";
}

int passing(const TwoAgents& agents, const std::string& job) {
    int count = 0;
    for (const Json& one : agents.server().allocations(job)) {
        const Json checks = agents.get("/v1/client/allocation/" + text(one, {"ID"}) + "/checks");
        count += schema::print_json(checks).contains("\"success\"") ? 1 : 0;
    }
    return count;
}

constexpr const char* upstreams_template = R"(template {
  destination = "local/upstreams"
  change_mode = "signal"
  change_signal = "SIGHUP"
  splay = "0s"
  data = "{{ range nomadService `web` }}{{ .Address }}:{{ .Port }}\n{{ end }}"
})";

}  // namespace

Shop::Shop(const TwoAgents& agents, int web_servers) : agents_{&agents} {
    agents.run(shop_job("database", 1, "", "", "type = \"tcp\""));
    if (!eventually([&] { return passing(agents, "database") == 1; }))
        throw std::runtime_error{"the database does not pass its check"};
    agents.run(shop_job("web", web_servers, "shutdown_delay = \"2s\"", "",
                        "type = \"http\"\n path = \"/health\"", std::to_string(agents.dns_port())));
    // Start the proxy last, so that its template does not change during startup: SIGHUP would kill
    // a proxy that has not installed its handler yet.
    if (!eventually([&] { return passing(agents, "web") == web_servers; }))
        throw std::runtime_error{"the web servers do not pass their checks"};
    agents.run(shop_job("proxy", 1, "", upstreams_template, "type = \"tcp\""));
    const bool is_registered = eventually([&] {
        const Json instances = agents.get("/v1/service/proxy");
        for (const Json& one : items(instances))
            proxy_ =
                "http://" + text(one, {"Address"}) + ":" + std::to_string(number(one, {"Port"}));
        return !proxy_.empty();
    });
    if (!is_registered) throw std::runtime_error{"the proxy is not registered"};
    await_upstreams(web_servers);
    customer_ = std::jthread{[this](const std::stop_token& stop) {
        Api api{proxy_};
        while (!stop.stop_requested()) {
            ++(api.get("/") ? served_ : lost_);
            pause_for(std::chrono::milliseconds{5});
        }
    }};
}

void Shop::await_upstreams(int count) const {
    Api api{proxy_};
    const auto has_them = [&] {
        const auto upstreams = api.get("/upstreams");
        return upstreams && number(*upstreams, {"Count"}) == static_cast<std::uint64_t>(count);
    };
    if (!eventually(has_them))
        throw std::runtime_error{"the proxy never has " + std::to_string(count) + " web servers"};
}

void Shop::await_web_servers(int count) const {
    if (!eventually([&] { return agents_->running("web") == static_cast<std::size_t>(count); }))
        throw std::runtime_error{"not exactly " + std::to_string(count) + " web servers run"};
}

std::chrono::duration<double> Shop::scale(int web_servers) {
    const auto began = Clock::now();
    agents_->scale("web", web_servers);
    await_upstreams(web_servers);
    const auto took = Clock::now() - began;
    await_web_servers(web_servers);
    const std::uint64_t enough = served_ + lost_ + 20;
    (void)eventually([&] { return served_ + lost_ >= enough; });
    return took;
}

}  // namespace drover::agent::cluster
