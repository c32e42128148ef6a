#include "tests/e2e/upgrade/life.hpp"

#include <algorithm>
#include <fstream>

namespace drover::agent::releases {
namespace {

using cluster::eventually;

std::string group(const std::string& command, int count) {
    return "  group \"group\" {\n    count = " + std::to_string(count) +
           "\n    task \"main\" {\n      driver = \"raw_exec\"\n      config {\n"
           "        command = \"/bin/sh\"\n        args    = [\"-c\", \"" +
           command +
           "\"]\n      }\n      resources {\n        cpu    = 20\n        memory = 16\n      }\n"
           "    }\n  }\n}\n";
}

// The task of the job "web" prints the line that tasks_of() expects.
std::string job_file(const std::string& id) {
    if (id == "web") {
        return "job \"web\" {\n  update {\n    min_healthy_time = \"0s\"\n  }\n" +
               group("echo started $$; exec sleep 3600", 2);
    }
    const std::string kind =
        id == "nightly" ? "periodic {\n    crons = [\"@daily\"]\n  }\n" : "parameterized {}\n";
    return "job \"" + id + "\" {\n  type = \"batch\"\n  " + kind + group("true", 1);
}

}  // namespace

std::string expect_success(Agents& agents, const Program& program, std::vector<std::string> words) {
    std::string command_line = program.release;
    for (const std::string& word : words) command_line += " " + word;
    std::string output;
    EXPECT_EQ(agents.server(0).command(std::move(words), output, program.path), 0)
        << command_line << "\n"
        << output;
    return output;
}

void populate(Agents& agents, const Program& program) {
    const auto file = [&](const std::string& name, const std::string& content) {
        const auto path = agents.server(0).directory() / name;
        std::ofstream{path} << content;
        return path.string();
    };
    expect_success(agents, program,
                   {"namespace", "apply", "-description", "a team of ours", "team"});
    expect_success(
        agents, program,
        {"node", "pool", "apply",
         file("pool.hcl", "node_pool \"edge\" {\n  description = \"near the users\"\n}\n")});
    expect_success(agents, program,
                   {"operator", "scheduler", "set-config", "-preempt-service-scheduler=true"});
    for (const std::string id : {"web", "nightly", "encode"}) {
        expect_success(agents, program, {"job", "run", "-detach", file(id + ".hcl", job_file(id))});
    }
    expect_success(agents, program, {"var", "put", "nomad/jobs/web", "password=of the shop"});
    expect_success(agents, program, {"job", "tag", "apply", "-name", "first", "web"});
    expect_success(agents, program, {"job", "dispatch", "-detach", "encode"});
    const auto settled = [&] {
        const auto deployments = agents.get("/v1/job/web/deployments");
        return deployments && !cluster::items(*deployments).empty() &&
               std::ranges::all_of(cluster::items(*deployments), [](const Json& one) {
                   return cluster::text(one, {"Status"}) == "successful";
               });
    };
    ASSERT_TRUE(eventually(settled));
    expect_success(agents, program, {"job", "scale", "-detach", "web", "3"});
    ASSERT_TRUE(eventually([&] { return agents.runs("web", 3) && settled(); }));
    ASSERT_TRUE(eventually([&] {
        const auto jobs = agents.get("/v1/jobs?prefix=encode/");
        return jobs && cluster::items(*jobs).size() == 1 &&
               cluster::text(cluster::items(*jobs).front(), {"Status"}) == "dead";
    }));
}

}  // namespace drover::agent::releases
