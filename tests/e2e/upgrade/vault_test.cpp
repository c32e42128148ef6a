// Upgrades and downgrades a node whose task holds a Vault token, a leased secret and a template.
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "tests/agent/client/consul_vault/stand_ins.hpp"
#include "tests/e2e/upgrade/agents.hpp"

namespace drover::agent::releases {
namespace {

constexpr const char* job_with_lease = R"(job "web" {
  group "g" {
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "cat local/user >> local/starts; exec sleep 600"]
      }
      vault {
        role = "app"
      }
      template {
        destination = "local/user"
        data        = "{{with secret \"db/creds/app\"}}{{.Data.user}}{{end}}"
      }
    }
  }
})";

// Waits until the node has renewed both the token and the lease twice more.
bool renews_again(external::VaultStandIn& vault) {
    const auto renewals = [&] {
        return std::min(vault.http.seen("/v1/auth/token/renew-self").size(),
                        vault.http.seen("/v1/sys/leases/renew").size());
    };
    const std::size_t before = renewals();
    return cluster::eventually([&] { return renewals() >= before + 2; });
}

TEST(UpgradeWithVault, a_task_keeps_its_process_its_token_and_its_lease) {
    if (const auto why = previous_skip_reason(); !why.empty()) GTEST_SKIP() << why;
    if (::geteuid() != 0) GTEST_SKIP() << "raw_exec tasks need root";
    external::VaultStandIn vault;
    Agents agents{1};
    agents.client(0).amend("vault {\n enabled = true\n address = \"" + vault.http.url() +
                           "\"\n}\n");
    agents.run(previous());
    ASSERT_TRUE(cluster::eventually([&] { return agents.is_ready(); }));
    const auto file = agents.client(0).directory() / "web.hcl";
    std::ofstream{file} << job_with_lease;
    std::string output;
    ASSERT_EQ(agents.client(0).command({"job", "run", "-detach", file}, output, previous().path), 0)
        << output;
    ASSERT_TRUE(cluster::eventually([&] { return agents.runs("web", 1); }));
    const Json list = agents.get("/v1/job/web/allocations").value_or(Json{});
    const auto task =
        agents.client(0).data() / "alloc" / cluster::text(cluster::items(list).at(0), {"ID"}) / "t";

    for (const Program* const next : {&current(), &previous(), &current()}) {
        SCOPED_TRACE(next->release);
        agents.client(0).restart(next->path);
        ASSERT_TRUE(renews_again(vault));
        EXPECT_EQ(cluster::content_of(task / "local/starts"), "u1");
        EXPECT_EQ(vault.http.with([&] { return vault.logins + vault.credentials; }), 2);
    }
    ASSERT_TRUE(agents.client(0).api().remove("/v1/job/web"));
    EXPECT_TRUE(
        cluster::eventually([&] { return vault.http.with([&] { return vault.tokens.empty(); }); }));
}

}  // namespace
}  // namespace drover::agent::releases
