// Enables TLS on a running cluster and then disables it, following the steps in docs/guides/tls.md.
#include <unistd.h>

#include "tests/e2e/security/tls/rig.hpp"

namespace drover::agent::tls_setup {
namespace {

class TlsRolling : public testing::Test {
protected:
    // Checks that each server can commit a write and reach the node.
    void expect_healthy() {
        for (Machine* const server : servers) {
            const auto job = cluster::job("write-" + std::to_string(++writes), 0);
            ASSERT_TRUE(eventually([&] {
                return server->api().register_job(job).fate == cluster::Written::Fate::done;
            })) << server->name();
            const std::string stats = "/v1/client/allocation/" + allocation + "/stats";
            ASSERT_TRUE(eventually([&] { return server->api().get(stats); })) << server->name();
        }
    }
    void restart(const std::vector<Machine*>& machines, const std::string& protection) {
        for (Machine* const machine : machines) {
            if (HasFatalFailure()) return;
            machine->amend(protection);
            ASSERT_TRUE(machine->boot());
            expect_healthy();
        }
    }
    // Returns the allocation ID and task start time, or an empty string unless exactly one
    // allocation exists and is running.
    std::string running() {
        const auto all = servers.front()->allocations("steady");
        if (all.size() != 1) return {};
        const cluster::Json& one = all.front();
        if (cluster::text(one, {"ClientStatus"}) != "running") return {};
        allocation = cluster::text(one, {"ID"});
        return allocation + " " + cluster::text(one, {"TaskStates", "main", "StartedAt"});
    }

    Rig rig;
    const std::vector<Machine*> servers{&rig.add_server("", 3), &rig.add_server("", 3),
                                        &rig.add_server("", 3)};
    Machine& node = rig.add_node("", servers.front()->rpc());
    std::string allocation;
    std::size_t writes = 0;
};

TEST_F(TlsRolling, tls_is_enabled_and_disabled_while_a_task_runs) {
    for (Machine* const server : servers) ASSERT_TRUE(server->boot());
    ASSERT_TRUE(eventually([&] {
        return servers.front()->api().register_job(cluster::job("steady", 1)).fate ==
               cluster::Written::Fate::done;
    }));
    ASSERT_TRUE(node.boot());
    std::string before;
    ASSERT_TRUE(eventually([&] { return !(before = running()).empty(); }));
    const io::CredentialFiles of_server = rig.authority.issue(server_name);
    const std::string both = tls_block(of_server, strict_rpc + "rpc_upgrade_mode = true\n");

    restart(servers, both);
    restart({&node}, tls_block(rig.authority.issue(node_name), strict_rpc + "http = true\n"));
    restart(servers, tls_block(of_server, strict_rpc));
    ASSERT_FALSE(HasFatalFailure());
    for (const Machine* const server : servers)
        EXPECT_TRUE(says(TestPeer{std::nullopt}.ask(server->rpc()), "encrypted connections only"));
    if (::geteuid() == 0) {  // without root, the task uses the mock driver
        const auto typed =
            rig.type({"alloc", "exec", "-i=false", allocation, "/bin/echo", "over tls"},
                     {"NOMAD_ADDR=https://127.0.0.1:" + std::to_string(node.http()),
                      "NOMAD_CACERT=" + of_server.ca_file});
        EXPECT_EQ(typed.output, "over tls\n");
    }

    restart(servers, both);
    restart({&node}, "");
    restart(servers, "");
    ASSERT_FALSE(HasFatalFailure());
    EXPECT_EQ(running(), before);
    EXPECT_EQ(cluster::items(servers.back()->api().get("/v1/jobs").value()).size(), writes + 1);
}

}  // namespace
}  // namespace drover::agent::tls_setup
