#include "tests/e2e/harness/cluster.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace drover::agent::cluster {
namespace {

constexpr std::size_t servers_max = 3, clients_max = 2;

std::string name_of(const char* kind, std::size_t i) { return kind + std::to_string(i + 1); }

}  // namespace

Cluster::Cluster(const std::vector<std::string>& told, Place place) {
    if (place == Place::hosts && hosts::Site::refusal().empty()) {
        place_on_hosts(told);
    } else {
        place_on_loopback(told, {servers_max, clients_max, "", fixed_resources});
    }
}

Cluster::Cluster(const AsTheyCome& machines) : site_{std::make_unique<hosts::Site>()} {
    std::string first;
    for (std::size_t i = 0; i < machines.servers; ++i) {
        const hosts::Host& host = site_->add(name_of("server-", i), machines.hosts);
        if (first.empty()) first = host.address();
        const bool alone = machines.alone_expecting != 0;
        const std::size_t expected = alone ? machines.alone_expecting : machines.servers;
        std::vector<std::string> flags{"-server", "-bootstrap-expect=" + std::to_string(expected)};
        if (!alone) flags.push_back("-retry-join=" + first);
        servers_.emplace_back(host, root(), machines.settings, std::move(flags));
    }
    for (std::size_t i = 0; i < machines.clients; ++i) {
        clients_.emplace_back(site_->add(name_of("client-", i), machines.hosts), root(),
                              machines.settings,
                              std::vector<std::string>{"-client", "-servers=" + first});
    }
}

Cluster::Cluster(const OnLoopback& layout) { place_on_loopback({}, layout); }

hosts::Host& Cluster::host_of(const Machine& machine) { return site_->host(machine.name()); }

void Cluster::place_on_hosts(const std::vector<std::string>& told) {
    site_ = std::make_unique<hosts::Site>();
    std::vector<const hosts::Host*> hosts;
    std::vector<std::string> servers;
    for (std::size_t i = 0; i < servers_max; ++i) {
        hosts.push_back(&site_->add(name_of("server-", i)));
        servers.push_back(hosts.back()->address());
    }
    const std::string general = "log_level = \"DEBUG\"\n";
    for (std::size_t i = 0; i < servers_max; ++i) {
        servers_.emplace_back(*hosts[i], root(),
                              general + server_block(i < told.size() ? told[i] : "", servers));
    }
    for (std::size_t i = 0; i < clients_max; ++i) {
        clients_.emplace_back(site_->add(name_of("client-", i)), root(),
                              general + client_block(servers, fixed_resources) + raw_exec_block);
    }
}

void Cluster::place_on_loopback(const std::vector<std::string>& told, const OnLoopback& layout) {
    std::vector<std::string> rpc, serf;
    for (std::size_t i = 0; i < layout.servers; ++i) {
        const Machine& server = servers_.emplace_back(name_of("server-", i), root());
        rpc.push_back(server.rpc());
        serf.push_back(server.serf());
    }
    for (std::size_t i = 0; i < layout.servers; ++i)
        servers_[i].configure(server_block(i < told.size() ? told[i] : layout.in_server, serf));
    for (std::size_t i = 0; i < layout.clients; ++i) {
        clients_.emplace_back(layout.clients == 1 ? "client" : name_of("client-", i), root(),
                              client_block(rpc, layout.in_client) + raw_exec_block);
    }
}

void Cluster::start() {
    for (Machine* machine : machines()) machine->start();
}

std::vector<Machine*> Cluster::machines() {
    std::vector<Machine*> all;
    for (auto& server : servers_) all.push_back(&server);
    for (auto& client : clients_) all.push_back(&client);
    return all;
}

bool Cluster::is_ready() {
    if (!leader()) return false;
    for (auto& client : clients_) {
        const auto self = client.api().get("/v1/agent/self");
        if (!self || text(*self, {"stats", "client", "registered"}) != "true") return false;
    }
    const auto nodes = servers_.front().api().get("/v1/nodes");
    return nodes && items(*nodes).size() == clients_.size() &&
           std::all_of(items(*nodes).begin(), items(*nodes).end(),
                       [](const Json& node) { return text(node, {"Status"}) == "ready"; });
}

std::optional<std::size_t> Cluster::leader() {
    for (std::size_t i = 0; i < servers_.size(); ++i) {
        if (!servers_[i].runs()) continue;
        const auto state = servers_[i].api().get("/v1/operator/raft/state");
        if (state && text(*state, {"Role"}) == "leader") return i;
    }
    return std::nullopt;
}

bool Cluster::know_each_other() {
    std::set<std::string> expected;
    for (const auto& server : servers_) {
        expected.insert(server.name() + ".global alive " +
                        (site_ ? host_of(server).address() : "127.0.0.1"));
    }
    return std::all_of(servers_.begin(), servers_.end(), [&](const Machine& server) {
        const auto answer = server.api().get("/v1/agent/members");
        std::set<std::string> told;
        if (!answer) return false;
        for (const auto& member : items(at(*answer, {"Members"}))) {
            told.insert(text(member, {"Name"}) + " " + text(member, {"Status"}) + " " +
                        text(member, {"Addr"}));
        }
        return told == expected;
    });
}

bool Cluster::runs(const std::string& job, std::size_t count) {
    for (auto& server : servers_) {
        if (!server.runs()) continue;
        const auto allocations = server.api().get("/v1/job/" + job + "/allocations?consistent");
        if (!allocations) continue;
        return items(*allocations).size() == count &&
               std::all_of(
                   items(*allocations).begin(), items(*allocations).end(),
                   [](const Json& one) { return text(one, {"ClientStatus"}) == "running"; });
    }
    return false;
}

std::vector<RunningTask> Cluster::tasks_of(const std::string& job) {
    const auto allocations =
        servers_.front().api().get("/v1/job/" + job + "/allocations?consistent");
    std::vector<RunningTask> tasks;
    if (!allocations) return tasks;
    for (const auto& one : items(*allocations)) {
        RunningTask task{text(one, {"ID"}), text(one, {"TaskStates", "main", "StartedAt"}), 0,
                         nullptr};
        EXPECT_EQ(text(one, {"ClientStatus"}), "running") << task.allocation;
        EXPECT_EQ(number(one, {"TaskStates", "main", "Restarts"}), 0U) << task.allocation;
        std::string output;
        // A task runs a moment before its shell has written.
        (void)eventually([&] {
            for (const auto& client : clients_) {
                const std::string logged =
                    content_of(client.directory() / "data" / "alloc" / task.allocation / "alloc" /
                               "logs" / "main.stdout.0");
                if (!logged.empty()) task.machine = &client;
                output += logged;
            }
            return !output.empty();
        });
        EXPECT_EQ(std::count(output.begin(), output.end(), '\n'), 1)
            << task.allocation << " was started more than once:\n"
            << output;
        if (output.starts_with("started ")) task.pid = std::stoi(output.substr(8));
        EXPECT_TRUE(task.lives()) << task.allocation << " is gone";
        tasks.push_back(std::move(task));
    }
    std::sort(tasks.begin(), tasks.end());
    return tasks;
}

std::vector<Json> Cluster::raft_states() {
    std::vector<Json> states;
    for (auto& server : servers_) {
        std::string output;
        const int code = server.command({"operator", "raft", "state", "-json"}, output);
        auto json = schema::parse_json(output);
        states.push_back(code == 0 && json ? std::move(*json) : Json{});
    }
    return states;
}

bool Cluster::agrees() {
    const auto states = raft_states();
    const Json& first = states.front();
    return !text(first, {"Digest"}).empty() &&
           std::all_of(states.begin(), states.end(), [&](const Json& state) {
               return number(state, {"AppliedIndex"}) == number(first, {"AppliedIndex"}) &&
                      text(state, {"Digest"}) == text(first, {"Digest"});
           });
}

std::set<std::string> Cluster::job_ids(std::size_t server) {
    std::set<std::string> ids;
    const auto jobs = servers_[server].api().get("/v1/jobs?consistent");
    if (!jobs) return ids;
    for (const auto& one : items(*jobs)) ids.insert(text(one, {"ID"}));
    return ids;
}

}  // namespace drover::agent::cluster
