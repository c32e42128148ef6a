#include "tests/e2e/upgrade/agents.hpp"

#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <algorithm>
#include <iostream>
#include <stdexcept>

#include "agent/config/release.hpp"

namespace drover::agent::releases {
namespace {

namespace fs = std::filesystem;
using cluster::eventually;
using cluster::items;
using cluster::number;
using cluster::text;

constexpr std::uint16_t ports_each = 3;
constexpr std::size_t log_bytes_shown = 6000;

fs::path make_root() {
    std::string pattern =
        (fs::temp_directory_path() / ("drover-releases-" + std::string(6, 'X'))).string();
    if (::mkdtemp(pattern.data()) == nullptr) throw std::runtime_error{pattern};
    ::chmod(pattern.c_str(), 0755);
    return pattern;
}

std::string addresses(std::uint16_t first, std::size_t servers, std::uint16_t offset) {
    std::string list;
    for (std::size_t i = 0; i < servers; ++i) {
        list += (list.empty() ? "\"127.0.0.1:" : ", \"127.0.0.1:") +
                std::to_string(first + i * ports_each + offset) + "\"";
    }
    return "[" + list + "]";
}

std::string client_settings(std::uint16_t first, std::size_t servers) {
    return "client {\n  enabled = true\n  servers = " + addresses(first, servers, 1) +
           "\n  cpu_total_compute = 20000\n  memory_total_mb = 16000\n}\n"
           "plugin \"raw_exec\" {\n  config {\n    enabled = true\n  }\n}\n";
}

}  // namespace

const Program& current() {
    static const Program program{std::string{release}, DROVER_PROGRAM};
    return program;
}

const Program& previous() {
    static const Program program{DROVER_PREVIOUS_RELEASE, fs::path{DROVER_BUILT_RELEASES} /
                                                              DROVER_PREVIOUS_RELEASE / "drover"};
    return program;
}

std::string previous_skip_reason() {
    if (fs::exists(previous().path)) return {};
    return "the program of release " + previous().release +
           " was not made; make engine RELEASE=" + previous().release;
}

void Agent::run(const Program& program) {
    stop();
    process_ = std::make_unique<cluster::Process>(
        std::vector<std::string>{program.path, "agent", "-config",
                                 machine_.directory() / "agent.hcl"},
        machine_.log());
}

void Agent::stop() {
    if (!runs()) return;
    process_->signal(SIGTERM);
    EXPECT_TRUE(eventually([&] { return !runs(); })) << name() << " does not stop";
    EXPECT_EQ(process_->exit_code(), 0) << name();
}

int Agent::command(const Program& program, std::vector<std::string> words,
                   std::string& output) const {
    words.insert(words.begin(), program.path);
    words.push_back("-address=http://127.0.0.1:" + std::to_string(machine_.http()));
    return cluster::run(words, machine_.directory(), output);
}

Agents::Agents(std::size_t servers, const std::string& node_settings)
    : root_{make_root()},
      ports_{static_cast<std::uint16_t>((servers + 1) * ports_each)},
      client_{"client", root_, static_cast<std::uint16_t>(ports_.first() + servers * ports_each),
              client_settings(ports_.first(), servers) + node_settings} {
    const std::string settings =
        "server {\n  enabled = true\n  bootstrap_expect = " + std::to_string(servers) +
        "\n  server_join {\n    retry_join = " + addresses(ports_.first(), servers, 2) +
        "\n  }\n}\n";
    for (std::size_t i = 0; i < servers; ++i) {
        servers_.emplace_back("server-" + std::to_string(i + 1), root_,
                              static_cast<std::uint16_t>(ports_.first() + i * ports_each),
                              settings);
    }
}

Agents::~Agents() {
    const auto end = [](Agent& agent) {
        agent.kill();
        if (!::testing::Test::HasFailure()) return;
        const std::string log = agent.logged();
        std::cout << "---- the end of what " << agent.name() << " logged\n"
                  << log.substr(log.size() - std::min(log.size(), log_bytes_shown)) << "\n";
    };
    for (Agent& server : servers_) end(server);
    end(client_);
    cluster::kill_all_that_mention(root_.string());
    std::error_code ignored;
    for (int i = 0; i < 50 && fs::exists(root_, ignored); ++i) {
        fs::remove_all(root_, ignored);  // retry, because a dying task may still write files
        if (fs::exists(root_, ignored)) cluster::pause_for(std::chrono::milliseconds{20});
    }
}

void Agents::run(const Program& program) {
    for (Agent& server : servers_) server.run(program);
    client_.run(program);
}

void Agents::stop() {
    client_.stop();
    for (Agent& server : servers_) server.stop();
}

bool Agents::is_ready() {
    for (Agent& server : servers_) {
        if (!server.runs()) continue;
        const auto leader = server.api().get("/v1/status/leader");
        if (!leader || leader->text() == nullptr || leader->text()->empty()) return false;
    }
    const auto self = client_.api().get("/v1/agent/self");
    if (!self || text(*self, {"stats", "client", "registered"}) != "true") return false;
    const auto nodes = get("/v1/nodes");
    return nodes && items(*nodes).size() == 1 && text(items(*nodes).front(), {"Status"}) == "ready";
}

std::optional<Json> Agents::get(const std::string& path) {
    for (Agent& server : servers_) {
        if (!server.runs()) continue;
        if (auto answer = server.api().get(path)) return answer;
    }
    return std::nullopt;
}

void Agents::write(const Json& job) {
    std::size_t next = 0;
    ASSERT_TRUE(eventually([&] {
        Agent& server = servers_[next++ % servers_.size()];
        return server.runs() && server.api().register_job(job).fate == cluster::Written::Fate::done;
    }));
}

bool Agents::job_runs(const std::string& job, std::size_t count) {
    const auto allocations = get("/v1/job/" + job + "/allocations");
    return allocations && items(*allocations).size() == count &&
           std::ranges::all_of(items(*allocations), [](const Json& one) {
               return text(one, {"ClientStatus"}) == "running";
           });
}

bool Agents::agree() {
    std::string first;
    for (Agent& server : servers_) {
        const auto state = server.api().get("/v1/operator/raft/state");
        if (!state || text(*state, {"Digest"}).empty()) return false;
        const std::string here =
            std::to_string(number(*state, {"AppliedIndex"})) + " " + text(*state, {"Digest"});
        if (first.empty()) first = here;
        if (here != first) return false;
    }
    return true;
}

std::vector<std::string> tasks_of(Agents& agents, const std::string& job) {
    std::vector<std::string> tasks;
    const auto allocations = agents.get("/v1/job/" + job + "/allocations");
    if (!allocations) return tasks;
    for (const Json& one : items(*allocations)) {
        const std::string id = text(one, {"ID"});
        EXPECT_EQ(text(one, {"ClientStatus"}), "running") << id;
        EXPECT_EQ(number(one, {"TaskStates", "main", "Restarts"}), 0U) << id;
        // The task from cluster::job() prints one line each time it starts.
        // It counts as running before that line has reached its log.
        const auto log = agents.client().data() / "alloc" / id / "alloc/logs/main.stdout.0";
        EXPECT_TRUE(eventually([&] { return cluster::content_of(log).ends_with('\n'); })) << id;
        const std::string output = cluster::content_of(log);
        EXPECT_EQ(std::ranges::count(output, '\n'), 1) << id << " was started again:\n" << output;
        const pid_t pid = output.starts_with("started ") ? std::stoi(output.substr(8)) : 0;
        EXPECT_TRUE(pid > 0 && ::kill(pid, 0) == 0) << id << " has ended";
        tasks.push_back(id + " " + text(one, {"TaskStates", "main", "StartedAt"}) + " " +
                        std::to_string(pid));
    }
    std::ranges::sort(tasks);
    return tasks;
}

}  // namespace drover::agent::releases
