// Tests templates that watch services and variables, with real tasks on a cluster with ACLs
// enabled.
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>

#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/shop.hpp"

namespace drover::agent::cluster {
namespace {

// No task here listens on its ports.
constexpr const char* failing_check =
    "check {\n type = \"tcp\"\n interval = \"1s\"\n timeout = \"1s\"\n}";

class WatchedTemplates : public testing::Test {
protected:
    static void SetUpTestSuite() {
        if (::geteuid() != 0) return;
        agents_ = new TwoAgents{true,
                                "gc_max_allocs = 1000\n template {\n nomad_retry {\n attempts = 0\n"
                                " backoff = \"50ms\"\n max_backoff = \"200ms\"\n }\n}"};
    }
    static void TearDownTestSuite() { delete agents_; }
    void SetUp() override {
        if (::geteuid() != 0) GTEST_SKIP() << "raw_exec tasks need root";
        ASSERT_NE(agents_, nullptr);
    }

    static std::string block(const std::string& data, const std::string& more = "",
                             const std::string& file = "local/a") {
        return "template {\n destination = \"" + file + "\"\n splay = \"0s\"\n" + more +
               "\n data = \"" + data + "\"\n}\n";
    }
    // Runs a job whose task appends the output of `script` to the file `starts` each time it
    // starts.
    static void run(const std::string& id, const std::string& blocks,
                    const std::string& in_group = "", const std::string& script = "cat local/a") {
        const JobFile file{.id = id,
                           .script = "trap 'echo hup >> starts' HUP; echo $(" + script +
                                     ") >> starts; while :; do sleep 1000 & wait; done",
                           .in_group = in_group,
                           .in_task = blocks};
        agents_->run(file.hcl());
    }
    static Json first(const std::string& id) { return agents_->server().first_allocation(id); }
    static void expect_file(const std::string& id, const std::string& path,
                            const std::string& content) {
        EXPECT_TRUE(eventually([&] { return agents_->file(first(id), path) == content; }))
            << path << " has: " << agents_->file(first(id), path) << "\n"
            << TwoAgents::events(first(id));
    }
    static bool has_event(const Json& allocation, const std::string& part) {
        return TwoAgents::events(allocation).contains(part);
    }
    static void expect_event(const std::string& id, const std::string& part) {
        EXPECT_TRUE(eventually([&] { return has_event(first(id), part); }))
            << TwoAgents::events(first(id));
    }
    static std::string service(const std::string& name, const std::string& port,
                               const std::string& more = "") {
        return "service {\n name = \"" + name + "\"\n provider = \"nomad\"\n port = \"" + port +
               "\"\n" + more + "\n}\n";
    }

    static std::string own(const std::string& id) {
        return "{{ with nomadVar `nomad/jobs/" + id + "` }}{{ .k }}{{ end }}";
    }
    static void set(const std::string& id, const std::string& value) {
        agents_->set_variable("nomad/jobs/" + id, "k", value);
    }
    static void allow(const std::string& id, const std::string& paths) {
        agents_->put(
            "/v1/acl/policy/" + id,
            Json::Object{{"Name", id},
                         {"Rules", "namespace \"default\" {\n variables {\n path \"" + paths +
                                       "\" {\n capabilities = [\"read\"]\n}\n}\n}"},
                         {"JobACL", Json::Object{{"Namespace", "default"}, {"JobID", id}}}});
    }

    static inline TwoAgents* agents_ = nullptr;
};

TEST_F(WatchedTemplates, a_task_waits_for_its_variable_and_is_restarted_once_when_it_changes) {
    run("wait", block(own("wait")) + block("V=" + own("wait"), "env = true", "secrets/env"), "",
        "cat local/a; echo $V");
    expect_event("wait", "Template: Missing: nomad.var.block(nomad/jobs/wait@default.global)");
    set("wait", "1");
    expect_file("wait", "starts", "11\n");
    set("wait", "2");
    expect_file("wait", "starts", "11\n22\n");
    EXPECT_EQ(agents_->server().send("DELETE", "/v1/var/nomad/jobs/wait").status, 204U);
    EXPECT_TRUE(agents_->node().await_log("is unchanged"));
    agents_->put("/v1/client/allocation/" + text(first("wait"), {"ID"}) + "/restart",
                 Json::Object{});
    expect_file("wait", "starts", "11\n22\n22\n");
    expect_event("wait", "the task restarts with what it had");
}

TEST_F(WatchedTemplates, each_change_mode_works_and_once_renders_only_once) {
    set("modes", "1");
    run("modes", block(own("modes"), "change_mode = \"signal\"\n change_signal = \"SIGHUP\"") +
                     block(own("modes"), "change_mode = \"noop\"", "local/noop") +
                     block(own("modes"), "once = true", "local/once") +
                     block(own("modes"),
                           "change_mode = \"script\"\n change_script {\n command = \"/bin/cp\"\n"
                           " args = [\"local/script\", \"local/copy\"]\n}",
                           "local/script"));
    expect_file("modes", "starts", "1\n");
    set("modes", "2");
    expect_file("modes", "starts", "1\nhup\n");
    expect_file("modes", "local/noop", "2");
    expect_file("modes", "local/copy", "2");
    expect_file("modes", "local/once", "1");
}

// The expected output is what Nomad 1.11 renders, for the expressions that Nomad supports.
TEST_F(WatchedTemplates, variables_have_the_forms_of_consul_template) {
    agents_->put("/v1/var/forms/b", Json::Object{{"Items", Json::Object{{"k", "v<"}, {"a", "1"}}}});
    agents_->set_variable("forms/c", "k", "w");
    allow("forms", "forms/*");
    run("forms",
        block(
            "{{ with nomadVar `forms/b` }}{{ . }}|{{ .k }}|{{ .k.Value }}|{{ .k.Parent.Path }}|"
            "{{ .Keys }}|{{ .Values }}|{{ .Tuples | toJSON }}|{{ .Metadata }}|{{ .nope }}|"
            "{{ len . }}|{{ toJSON . }}|{{ .Parent.Items.k }}|{{ (index . `a`).Key }}|"
            "{{ range $k, $v := . }}{{ $k }}={{ $v }};{{ end }}|{{ .a | parseInt | add 1 }}"
            "{{ end }}|{{ nomadVarExists `/forms/b/` }}|{{ nomadVarExists `forms/no@default` }}") +
            block("{{ with nomadVar `forms/b` }}{{ if .nope }}item{{ end }}"
                  "{{ if .nope.Value }}value{{ end }}|{{ .nope | sprig_default `d` }}|"
                  "{{ .Parent.Items.nope }}|{{ .Metadata.ModifyTime.Time.Format `2006` | len }}"
                  "{{ end }}",
                  "change_mode = \"noop\"", "local/missing") +
            block("{{ range nomadVarList `forms` }}{{ . }}={{ (nomadVar .Path).k }} {{ end }}",
                  "change_mode = \"noop\"", "local/list"));
    expect_file(
        "forms", "local/a",
        R"(map[a:1 k:v<]|v<|v<|forms/b|[a k]|[1 v<]|[{"K":"a","V":"1"},{"K":"k","V":"v\u003c"}]|)"
        R"(forms/b||2|{"a":"1","k":"v\u003c"}|v<|a|a=1;k=v<;|2|true|false)");
    expect_file("forms", "local/missing", "item|||4");
    expect_file("forms", "local/list", "forms/b=v< forms/c=w ");
    agents_->set_variable("forms/d", "k", "x");
    EXPECT_EQ(agents_->server().send("DELETE", "/v1/var/forms/c").status, 204U);
    expect_file("forms", "local/list", "forms/b=v< forms/d=x ");
}

TEST_F(WatchedTemplates, services_are_chosen_by_tag_health_and_key) {
    run("reader",
        block(
            "{{ len (nomadService `api`) }} {{ len (nomadService `api|any`) }} "
            "{{ len (nomadService `y.api`) }} {{ len (nomadService 1 `key` `api`) }} "
            "{{ range nomadService `x.api` }}{{ .Name }},{{ .JobID }},{{ .Tags }},"
            "{{ .Tags.Contains `y` }},{{ .Weight }} {{ end }}"
            "{{ range $tag, $all := nomadService `api` | byTag }}{{ $tag }}{{ len $all }}{{ end }} "
            "{{ range nomadServices }}{{ if eq .Name `api` }}{{ .Tags }}{{ end }}{{ end }}",
            "change_mode = \"noop\""));
    expect_file("reader", "local/a", "0 0 0 0  ");
    run("api", "",
        "network {\n port \"a\" {}\n port \"b\" {}\n port \"c\" {}\n}\n" +
            service("api", "a", "tags = [\"y\", \"x\"]") + service("api", "b", "tags = [\"y\"]") +
            service("api", "c", failing_check),
        "true");
    expect_file("reader", "local/a", "2 3 2 1 api,api,[x y],true,1 x1y2 [x y]");
    EXPECT_EQ(agents_->server().send("DELETE", "/v1/job/api").status, 200U);
    expect_file("reader", "local/a", "0 0 0 0  ");
}

TEST_F(WatchedTemplates, failing_instances_are_listed_for_their_own_group_and_where_none_passes) {
    const std::string counts = block(
        "{{ len (nomadService `ring`) }} {{ len (nomadService `ring|passing`) }} "
        "{{ len (nomadService `db`) }} {{ len (nomadService `db|passing`) }}",
        "change_mode = \"noop\"");
    run("ring", counts + service("ring", "c", failing_check),
        "network {\n port \"a\" {}\n port \"b\" {}\n port \"c\" {}\n}\n" + service("ring", "a") +
            service("ring", "b", failing_check) + service("db", "a", failing_check));
    run("stranger", counts);
    expect_file("ring", "local/a", "3 1 1 0");
    expect_file("stranger", "local/a", "1 1 1 0");
}

TEST_F(WatchedTemplates, a_variable_reaches_only_tasks_that_may_read_it) {
    set("owner", "hunter2");
    run("owner", block(own("owner")));
    expect_file("owner", "starts", "hunter2\n");
    run("other", "env {\n NOMAD_JOB_ID = \"owner\"\n}\n" + block(own("owner")));
    expect_event("other", "may not read the variable nomad/jobs/owner");
    expect_event("other", "drover acl policy apply -namespace default -job other");
    EXPECT_EQ(agents_->file(first("other"), "local/a"), "");
    allow("other", "nomad/jobs/owner");
    expect_file("other", "starts", "hunter2\n");
}

TEST_F(WatchedTemplates, an_error_of_a_template_shows_no_secret) {
    set("leak", "hunter2");
    run("leak", block("{{ (nomadVar `nomad/jobs/leak`).k | parseInt }}"));
    expect_event("leak", "parseInt: ");
    EXPECT_FALSE(has_event(first("leak"), "hunter2"));
}

TEST_F(WatchedTemplates, secrets_reach_env_and_config_and_a_missing_key_is_named) {
    const std::string secret =
        "secret \"db\" {\n provider = \"nomad\"\n path = \"nomad/jobs/${NOMAD_JOB_ID}\"\n"
        " config {\n namespace = \"default\"\n }\n}\n";
    set("secret", "s3");
    set("typo", "s3");
    run("secret", secret + "env {\n URL = \"db:${secret.db.k}@host\"\n}", "",
        "echo $URL ${secret.db.k}");
    run("typo", secret, "", "echo ${secret.db.key}");
    expect_file("secret", "starts", "db:s3@host s3\n");
    expect_event("typo", "${secret.db.key} has no value");
}

TEST_F(WatchedTemplates, tasks_that_wait_hold_no_threads_and_can_be_stopped) {
    const auto before = agents_->node().thread_count();
    run("many", "resources {\n cpu = 1\n memory = 10\n}\n" + block(own("many")), "count = 60");
    ASSERT_TRUE(agents_->server().await_allocations("many", 60, "Missing"));
    EXPECT_TRUE(eventually([&] { return agents_->node().thread_count() < before + 20; }));
    EXPECT_EQ(agents_->server().send("DELETE", "/v1/job/many").status, 200U);
    EXPECT_TRUE(agents_->server().await_allocations("many", 60, R"("ClientStatus":"complete")"));
}

TEST_F(WatchedTemplates, a_rolling_restart_takes_max_parallel_allocations_at_a_time) {
    set("roll", "1");
    run("roll", block(own("roll"), "rolling = true") + block(own("roll"), "", "local/b"),
        "count = 4\n update {\n max_parallel = 2\n min_healthy_time = \"700ms\"\n}");
    ASSERT_TRUE(eventually(
        [] { return text(agents_->get("/v1/job/roll/deployment"), {"Status"}) == "successful"; }));
    set("roll", "2");
    std::vector<std::uint64_t> starts;
    ASSERT_TRUE(eventually([&] {
        starts.clear();
        for (const Json& one : agents_->server().allocations("roll")) {
            if (agents_->file(one, "starts") != "1\n2\n" ||
                number(one, {"TaskStates", "t", "Restarts"}) != 1)
                return false;
            const Json& last = items(at(one, {"TaskStates", "t", "Events"})).back();
            if (text(last, {"Type"}) == "Started") starts.push_back(number(last, {"Time"}));
        }
        return starts.size() == 4;
    })) << TwoAgents::events(first("roll"));
    std::ranges::sort(starts);
    constexpr std::uint64_t healthy_ns = 700'000'000;
    EXPECT_GE(starts[2], starts[0] + healthy_ns);
    EXPECT_GE(starts[3], starts[1] + healthy_ns);
}

TEST_F(WatchedTemplates, a_shared_query_outlives_the_allocation_whose_identity_it_used) {
    set("pair", "1");
    run("pair", block(own("pair"), "change_mode = \"noop\""), "update {\n max_parallel = 0\n}");
    expect_file("pair", "starts", "1\n");
    const std::string old = text(first("pair"), {"ID"});
    agents_->scale("pair", 2);
    ASSERT_TRUE(eventually([] { return agents_->running("pair") == 2; }));
    agents_->put("/v1/allocation/" + old + "/stop", Json::Object{});
    ASSERT_TRUE(eventually([&] {
        return text(agents_->get("/v1/allocation/" + old), {"ClientStatus"}) == "complete";
    }));
    set("pair", "2");
    EXPECT_TRUE(eventually([] {
        return std::ranges::count_if(agents_->server().allocations("pair"), [](const Json& one) {
                   return agents_->file(one, "local/a") == "2";
               }) == 2;
    }));
}

TEST_F(WatchedTemplates, scaling_reaches_a_proxy_without_a_lost_request) {
    Shop shop{*agents_, 1};
    (void)shop.scale(3);
    (void)shop.scale(1);
    EXPECT_GT(shop.served(), 0U);
    EXPECT_EQ(shop.lost(), 0U);
}

TEST_F(WatchedTemplates, a_deleted_secret_blocks_only_its_templates_and_the_next_start) {
    const std::string noop = "change_mode = \"noop\"";
    set("gone", "1");
    set("gone/g", "s");
    run("gone",
        "secret \"s\" {\n provider = \"nomad\"\n path = \"nomad/jobs/gone/g\"\n}\n"
        "env {\n S = \"${secret.s.k}\"\n}\n" +
            block(own("gone") + "{{ env `S` }}", noop) + block(own("gone"), noop, "local/b"));
    expect_file("gone", "starts", "1s\n");
    expect_event("gone", "Started");
    agents_->node().kill();
    EXPECT_EQ(agents_->server().send("DELETE", "/v1/var/nomad/jobs/gone/g").status, 204U);
    set("gone", "2");
    agents_->node().start();
    expect_file("gone", "local/b", "2");
    EXPECT_EQ(agents_->file(first("gone"), "local/a"), "1s");
    set("gone/g", "t");
    expect_file("gone", "local/a", "2t");

    EXPECT_EQ(agents_->server().send("DELETE", "/v1/var/nomad/jobs/gone/g").status, 204U);
    agents_->put("/v1/client/allocation/" + text(first("gone"), {"ID"}) + "/restart",
                 Json::Object{});
    expect_event("gone", "Missing");
    set("gone/g", "u");
    expect_file("gone", "starts", "1s\n2u\n");
}

TEST_F(WatchedTemplates,
       a_service_has_the_variables_of_its_task_also_after_a_restart_of_the_agent) {
    set("site", "s3");
    const auto site = [](const std::string& tag) {
        run("site", block("DOMAIN=example.org", "env = true") +
                        "secret \"s\" {\n provider = \"nomad\"\n path = \"nomad/jobs/site\"\n}\n"
                        "service {\n provider = \"nomad\"\n name = \"site\"\n tags = [\"" +
                        tag + "=${DOMAIN},${secret.s.k}\"]\n}\n");
        const auto listed = [] { return agents_->server().send("GET", "/v1/service/site").body; };
        EXPECT_TRUE(eventually([&] { return mentions(listed(), tag + "=example.org,s3"); }))
            << listed();
    };
    site("before");
    agents_->node().kill();
    agents_->node().start();
    site("after");
    expect_file("site", "starts", "DOMAIN=example.org\n");
}

TEST_F(WatchedTemplates, a_restarted_agent_disturbs_only_tasks_whose_templates_have_changed) {
    const std::string secret =
        "secret \"s\" {\n provider = \"nomad\"\n path = \"nomad/jobs/same\"\n}\n"
        "env {\n S = \"${secret.s.k}\"\n}\n";
    set("same", "1");
    set("moved", "1");
    run("same", secret + block(own("same") + "{{ env `S` }}") +
                    block(own("same") + "{{ timestamp `05.000` }}", "", "local/time"));
    run("moved", block(own("moved")));
    expect_file("same", "starts", "11\n");
    expect_file("moved", "starts", "1\n");
    agents_->node().kill();
    set("moved", "2");
    agents_->server().kill();
    agents_->node().start();
    ASSERT_TRUE(agents_->node().await_log("nomad/jobs/moved@default.global): no server"));
    agents_->server().start();
    expect_file("moved", "starts", "1\n2\n");
    pause_for(std::chrono::milliseconds{500});
    expect_file("same", "starts", "11\n");
    set("same", "2");
    expect_file("same", "starts", "11\n22\n");
    EXPECT_EQ(agents_->node().stop(), 0);
}

}  // namespace
}  // namespace drover::agent::cluster
