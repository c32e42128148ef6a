// Tests the files that a real agent prepares for isolated `exec` tasks, and the paths that it
// refuses to fetch or read for them.
#include "drivers/shared/isolation/isolation.hpp"
#include "tests/e2e/tasks/task_files.hpp"

namespace drover::agent {
namespace {

class IsolatedFiles : public TaskFiles {
protected:
    void SetUp() override {
        if (const auto possible = drivers::can_isolate(); !possible)
            GTEST_SKIP() << possible.error().message;
    }
    static void run_isolated(const std::string& id, const std::string& blocks,
                             const std::string& script, const std::string& more = "") {
        run(id, blocks, "exec 2>&1; " + script, "batch", more, "exec");
    }
    static std::string text_at(const std::string& destination, const std::string& more = "") {
        return "template {\n data = \"a\\n\"\n destination = \"" + destination + "\"\n" + more +
               "\n}\n";
    }
};

TEST_F(IsolatedFiles, files_can_be_read_wherever_the_job_puts_them) {
    serve("mkdir -p site/a; echo b > site/a/b; tar -C site -czf site.tgz a");
    run_isolated("places",
                 text_at("conf/a") + text_at("alloc/data/deep/a") +
                     artifact(url("site.tgz"), "destination = \"/alloc/data/site\"") +
                     artifact(url("site.tgz"), "destination = \"app\"\n chown = true"),
                 "cat /conf/a /alloc/data/deep/a /alloc/data/site/a/b; stat -c %U /app /app/a/b");
    expect_output("places", "a\na\nb\nnobody\nnobody\n");
}

TEST_F(IsolatedFiles, a_template_keeps_the_owner_that_it_names) {
    run_isolated("owner", text_at("local/a", "uid = 1234") + text_at("local/b", "gid = 77"),
                 "stat -c %u:%g /local/a /local/b");
    expect_output("owner", "1234:65534\n65534:77\n");
}

TEST_F(IsolatedFiles, the_groups_dns_servers_appear_in_resolv_conf) {
    run_isolated("names", "", "grep nameserver /etc/resolv.conf",
                 "network {\n dns {\n servers = [\"127.0.0.53\"]\n }\n}\n");
    expect_output("names", "nameserver 127.0.0.53\n");
}

TEST_F(IsolatedFiles, root_is_denied_by_name_and_by_number) {
    for (const std::string user : {"root", "0"}) {
        run_isolated("user-" + user, "user = \"" + user + "\"", "true");
        expect_event("user-" + user, "change \"user.denylist\"");
    }
}

TEST_F(IsolatedFiles, memory_max_counts_only_where_the_cluster_allows_it) {
    if (cluster::text(node(), {"Attributes", "os.cgroups.usable"}) != "true")
        GTEST_SKIP() << "no control groups can be made";
    run_isolated("greedy", "resources {\n memory = 20\n memory_max = 500\n}",
                 "head -c 100M /dev/zero | tail > /dev/null");
    expect_event("greedy", "OOM Killed");
}

TEST_F(IsolatedFiles, a_template_reads_nothing_outside_of_its_allocation) {
    serve("echo of the host > secret");
    const std::string secret = (served_ / "secret").string();
    const auto reading = [](const std::string& how) {
        return "template {\n destination = \"local/a\"\n " + how + "\n}";
    };
    run_isolated("up", reading("data = \"{{ file `../../../../../../.." + secret + "` }}\""),
                 "cat local/a");
    expect_event("up", "leaves the allocation's directory");
    run_isolated("source", reading("source = \"" + secret + "\""), "cat local/a");
    expect_event("source", "No such file");
    run_isolated("linked", reading("data = \"{{ file `/alloc/data/s` }}\""), "cat local/a",
                 "task \"first\" {\n driver = \"exec\"\n lifecycle {\n hook = \"prestart\"\n }\n"
                 " config {\n command = \"ln\"\n args = [\"-s\", \"" +
                     secret + "\", \"/alloc/data/s\"]\n }\n}\n");
    expect_event("linked", "is a link out of");
}

TEST_F(IsolatedFiles, a_repository_brings_no_link_that_leads_outside) {
    serve(
        "git init -q -b main links; cd links; ln -s /etc out; git add .; "
        "git -c user.name=a -c user.email=a@b commit -qm one; git clone -q --bare . ../links.git; "
        "git -C ../links.git update-server-info");
    run_isolated("whole", artifact("git::" + url("links.git")), "true");
    expect_event("whole", "out is a link out of its folder");
    run_isolated("part", artifact("git::" + url("links.git//out")), "true");
    expect_event("part", "Failed Artifact Download");
}

TEST_F(IsolatedFiles, an_archive_cannot_forge_the_records_of_a_driver) {
    serve(
        "mkdir -p forged/executor/1; touch forged/executor/1/task; tar -C forged -czf forged.tgz "
        "executor");
    run_isolated("forger", artifact(url("forged.tgz"), "destination = \".\""), "true");
    expect_event("forger", "it holds \"executor\", a folder that the agent reserves");
}

}  // namespace
}  // namespace drover::agent
