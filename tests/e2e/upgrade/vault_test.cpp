// Upgrades and downgrades a node whose task holds a Vault token, a leased secret and a template.
#include <gtest/gtest.h>

#include "tests/agent/client/consul_vault/stand_ins.hpp"
#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/upgrade/agents.hpp"

namespace drover::agent::releases {
namespace {

const cluster::JobFile job_with_lease{
    .id = "web", .script = "cat local/user >> local/starts; exec sleep 600", .in_task = R"(
      vault { role = "app" }
      template {
        destination = "local/user"
        data        = "{{with secret \"db/creds/app\"}}{{.Data.user}}{{end}}"
      })"};

// Waits until the node has renewed both the token and the lease twice more.
bool renews_again(external::VaultStandIn& vault) {
    const auto renewals = [&] {
        return std::min(vault.http.seen("/v1/auth/token/renew-self").size(),
                        vault.http.seen("/v1/sys/leases/renew").size());
    };
    const std::size_t before = renewals();
    return cluster::eventually([&] { return renewals() >= before + 2; });
}

using UpgradeWithVault = WithPreviousRelease;

TEST_F(UpgradeWithVault, a_task_keeps_its_process_its_token_and_its_lease) {
    external::VaultStandIn vault;
    Agents agents{1};
    agents.client(0).amend("vault {\n enabled = true\n address = \"" + vault.http.url() +
                           "\"\n}\n");
    agents.run(previous());
    ASSERT_TRUE(cluster::eventually([&] { return agents.is_ready(); }));
    const std::string file = agents.client(0).write("web.hcl", job_with_lease.hcl());
    std::string output;
    ASSERT_EQ(agents.client(0).command({"job", "run", "-detach", file}, output, previous().path), 0)
        << output;
    ASSERT_TRUE(cluster::eventually([&] { return agents.runs("web", 1); }));
    const std::string id = cluster::text(agents.server(0).first_allocation("web"), {"ID"});
    const auto task = agents.client(0).data() / "alloc" / id / "t";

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
