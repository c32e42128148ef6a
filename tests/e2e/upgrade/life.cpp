#include "tests/e2e/upgrade/life.hpp"

#include <algorithm>

#include "engine/base/strings.hpp"
#include "tests/e2e/harness/job_file.hpp"

namespace drover::agent::releases {
namespace {

using cluster::eventually;

// The task of the job "web" prints the line that tasks_of() expects.
std::string job_file(const std::string& id) {
    cluster::JobFile file{
        .id = id, .in_task = cluster::resources_block(20, 16), .group = "group", .task = "main"};
    if (id == "web") {
        file.script = "echo started $$; exec sleep 3600";
        file.in_job = "update { min_healthy_time = \"0s\" }";
        file.in_group = "count = 2";
    } else {
        file.script = "true";
        file.in_job = cluster::batch_type +
                      (id == "nightly" ? "periodic { crons = [\"@daily\"] }" : "parameterized {}");
    }
    return file.hcl();
}

}  // namespace

std::string expect_success(Agents& agents, const Program& program, std::vector<std::string> words) {
    SCOPED_TRACE(program.release + " " + joined(words, " "));
    std::string output;
    EXPECT_EQ(agents.server(0).command(std::move(words), output, program.path), 0) << output;
    return output;
}

void populate(Agents& agents, const Program& program) {
    const Machine& server = agents.server(0);
    expect_success(agents, program,
                   {"namespace", "apply", "-description", "a team of ours", "team"});
    expect_success(agents, program,
                   {"node", "pool", "apply",
                    server.write("pool.hcl",
                                 "node_pool \"edge\" {\n  description = \"near the users\"\n}\n")});
    expect_success(agents, program,
                   {"operator", "scheduler", "set-config", "-preempt-service-scheduler=true"});
    for (const std::string id : {"web", "nightly", "encode"}) {
        expect_success(agents, program,
                       {"job", "run", "-detach", server.write(id + ".hcl", job_file(id))});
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
