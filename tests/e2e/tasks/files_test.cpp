// Tests the templates, artifacts and volumes that a real agent prepares for its tasks.
#include <sys/stat.h>

#include "tests/e2e/tasks/task_files.hpp"

namespace drover::agent {
namespace {

TEST_F(TaskFiles, a_template_is_rendered_with_its_permissions) {
    run("file", R"(template {
  destination = "${NOMAD_TASK_DIR}/app.conf"
  perms = "640"
  data = <<EOT
listen = {{ env "NOMAD_ALLOC_INDEX" }} on {{ env "node.unique.name" | len | lt 0 }}
EOT
})",
        "stat -c %a local/app.conf; cat local/app.conf");
    expect_output("file", "640\nlisten = 0 on true\n");
}

TEST_F(TaskFiles, a_template_gives_variables_to_the_task_and_to_its_configuration) {
    run("env", R"(template {
  destination = "secrets/app.env"
  env = true
  data = "RETENTION_DAYS=30\nNAME='a b'\n"
})",
        "echo $${RETENTION_DAYS:-0} $${NAME}");
    expect_output("env", "30 a b\n");
}

TEST_F(TaskFiles, a_variable_of_a_template_wins_in_the_configuration_too) {
    run("wins", R"(env {
  PORT = "80"
}
template {
  destination = "local/env"
  env = true
  data = "PORT=81"
})",
        "echo '${PORT}' $PORT");
    expect_output("wins", "81 81\n");
}

TEST_F(TaskFiles, a_restart_keeps_what_the_task_has_edited_unless_its_policy_renders) {
    for (const std::string renders : {"false", "true"}) {
        run("edit-" + renders,
            "restart {\n attempts = 1\n delay = \"0s\"\n render_templates = " + renders +
                "\n}\ntemplate {\n destination = \"local/a\"\n data = \"first\\n\"\n}",
            "cat local/a; echo edited > local/a; exit 1");
    }
    expect_output("edit-false", "first\nedited\n");
    expect_output("edit-true", "first\nfirst\n");
}

TEST_F(TaskFiles, a_task_cannot_choose_the_variables_of_its_next_start) {
    run("choose",
        "restart {\n attempts = 1\n delay = \"0s\"\n}\n"
        "template {\n destination = \"local/env\"\n env = true\n data = \"DIR=/srv\"\n}",
        "echo $DIR; echo DIR=/ > local/env; exit 1");
    expect_output("choose", "/srv\n/srv\n");
}

TEST_F(TaskFiles, a_change_script_runs_in_the_task_and_its_end_is_an_event) {
    run("script", R"(template {
  destination = "local/a"
  data = "a"
  change_mode = "script"
  change_script {
    command = "/bin/sh"
    args = ["-c", "test -f local/a && exit 3"]
    run_on_first_render = true
  }
})",
        "sleep 1000", "service");
    expect_event("script", "change_script /bin/sh failed: it ended with exit code 3");
}

TEST_F(TaskFiles, a_template_that_cannot_be_rendered_fails_its_task_with_the_reason) {
    run("wrong", "template {\n destination = \"local/a\"\n data = \"{{ key \\\"a\\\" }}\"\n}",
        "true");
    expect_event("wrong", "key comes with Consul");
}

TEST_F(TaskFiles, a_template_is_tried_again_only_if_another_attempt_can_succeed) {
    const auto blocks = [](const std::string& call) {
        return "restart {\n attempts = 1\n delay = \"1h\"\n}\n"
               "template {\n destination = \"local/a\"\n data = \"{{ " +
               call + " `b` }}\"\n}";
    };
    run("hopeless", blocks("secret"), "true");
    expect_event("hopeless", "Not Restarting");
    run("early", blocks("file"), "true");
    expect_event("early", "Task restarting in");
}

TEST_F(TaskFiles, a_file_that_changes_restarts_the_task_once) {
    const std::string one = "template {\n destination = \"local/";
    const std::string two =
        "\"\n splay = \"0s\"\n wait {\n min = \"0s\"\n }\n data = \"{{ file "
        "\\\"../alloc/data/s\\\" }}\"\n}\n";
    run("watch", one + "a" + two + one + "b" + two, "cat local/a local/b; sleep 1000", "service",
        R"(task "first" {
  driver = "raw_exec"
  lifecycle {
    hook = "prestart"
  }
  config {
    command = "/bin/sh"
    args = ["-c", "echo 1 > ../alloc/data/s"]
  }
}
)");
    expect_output("watch", "1\n1\n");
    std::ofstream{directory_of(allocation_of("watch")) / "alloc/data/s"} << "22\n";
    expect_output("watch", "1\n1\n22\n22\n");
    cluster::pause_for(std::chrono::seconds{5});
    EXPECT_EQ(output_of("watch"), "1\n1\n22\n22\n") << "it was restarted again";
    expect_event("watch", "Template with change_mode restart re-rendered");
}

TEST_F(TaskFiles, an_artifact_is_fetched_once_however_often_its_task_starts) {
    std::ofstream{served_ / "tool.sh"} << "echo from the server\n";
    run("artifact", artifact(url("tool.sh")), "sh local/tool.sh; sleep 1000", "service");
    expect_output("artifact", "from the server\n");
    agent_->cli({"alloc", "restart", allocation_of("artifact")});
    expect_output("artifact", "from the server\nfrom the server\n");
    EXPECT_EQ(requests_for("tool.sh"), 1U);
    expect_event("artifact", "Client is downloading artifacts");
}

TEST_F(TaskFiles, an_archive_is_checked_and_unpacked) {
    const fs::path tree = served_ / "tree";
    fs::create_directories(tree / "bin");
    std::ofstream{tree / "bin" / "tool"} << "#!/bin/sh\necho unpacked\n";
    fs::permissions(tree / "bin" / "tool", fs::perms{04755});
    const std::string sum =
        serve("tar -C tree -czf t.tar.gz bin; sha256sum t.tar.gz").substr(0, 64);
    run("archive",
        artifact(url("t.tar.gz"),
                 "destination = \"local/t\"\n options { checksum = \"sha256:" + sum + "\" }"),
        "local/t/bin/tool; stat -c %a local/t/bin/tool");
    expect_output("archive", "unpacked\n755\n");
    run("damaged", artifact(url("t.tar.gz") + "?checksum=md5:" + std::string(32, '0')), "true");
    expect_event("damaged", "its checksum is ");
}

TEST_F(TaskFiles, a_missing_artifact_is_reported_with_the_http_status) {
    run("missing", artifact(url("nope.bin?token=abc")), "true");
    expect_event("missing", "Failed Artifact Download: artifact " + url("nope.bin") +
                                ": the server answered HTTP 404");
    run("local", artifact("/etc/passwd"), "true");
    expect_event("local", "artifact /etc/passwd: ");
}

TEST_F(TaskFiles, an_object_of_s3_is_fetched_with_a_signed_request) {
    const cluster::Ports ports{1};
    const std::string port = std::to_string(ports.first());
    const cluster::Process store{{"/usr/bin/python3", DROVER_S3_STORE, port}, served_ / "s3"};
    ASSERT_TRUE(
        eventually([] { return cluster::content_of(served_ / "s3").starts_with("ready"); }));
    const auto block = [&](const std::string& secret) {
        return artifact(
            "s3::http://127.0.0.1:" + port +
            "/b/day=1/a+b?version=1/2&region=north&aws_access_key_id=me&aws_access_token=t&"
            "aws_access_key_secret=" +
            secret);
    };
    run("signed", block("se/cr%2Bet"), "cat local/a+b");
    expect_output("signed", "/b/day=1/a+b?versionId=1/2 me north t\n");
    run("forged", block("guess"), "true");
    expect_event("forged", "HTTP 403; check aws_access_key_id");
    run("unescaped", block("se/cr+et"), "true");
    expect_event("unescaped", "write + as %2B");
    EXPECT_FALSE(events_of("unescaped").contains("se/cr")) << "the secret is shown";
}

TEST_F(TaskFiles, a_task_that_is_stopped_waits_for_no_download) {
    // the file server blocks until this FIFO gets a writer
    ASSERT_EQ(::mkfifo((served_ / "endless").c_str(), 0600), 0);
    const std::string blocks = artifact(url("endless"));
    run("stopped", blocks, "true", "service");
    run("goes-on", blocks, "test -f local/endless && echo came", "batch");
    expect_event("stopped", "Client is downloading artifacts");
    expect_event("goes-on", "Client is downloading artifacts");
    agent_->cli({"job", "stop", "-detach", "stopped"});
    EXPECT_TRUE(agent_->await_allocations("stopped", 1, R"("ClientStatus":"complete")"))
        << events_of("stopped");
    EXPECT_FALSE(events_of("stopped").contains("Driver Failure"));
    // The other task shares the download, which must continue after the first task stops.
    std::ofstream{served_ / "endless"}.put('a');
    expect_output("goes-on", "came\n");
    EXPECT_EQ(requests_for("endless"), 1U);
}

TEST_F(TaskFiles, a_task_that_drops_its_environment_is_still_measured) {
    run("bare", "", "exec env -i /bin/sh -c '/bin/sleep 1000 & echo up; wait'", "service");
    expect_output("bare", "up\n");
    expect_event("bare", "Started");
    const Json stats = agent_->get("/v1/client/allocation/" + allocation_of("bare") + "/stats");
    const auto* const processes = cluster::at(stats, {"Tasks", "t", "Pids"}).object();
    ASSERT_NE(processes, nullptr) << schema::print_json(stats);
    EXPECT_EQ(processes->size(), 2U);
}

TEST_F(TaskFiles, a_repository_is_cloned) {
    serve(
        "git init -q -b main work; cd work; mkdir sub; echo cloned > sub/a; git add .; "
        "git -c user.name=a -c user.email=a@b commit -qm one; git tag v1; "
        "git clone -q --bare . ../repo.git; git -C ../repo.git update-server-info");
    run("clone", artifact("git::" + url("repo.git//sub?ref=v1"), "destination = \"local/r\""),
        "cat local/r/a");
    expect_output("clone", "cloned\n");
}

TEST_F(TaskFiles, a_host_volume_is_advertised_but_raw_exec_cannot_mount_it) {
    EXPECT_EQ(cluster::text(node(), {"HostVolumes", "data", "Path"}), "/srv");
    run("mount", "volume_mount {\n volume = \"data\"\n destination = \"/data\"\n}", "true");
    expect_event("mount", "driver raw_exec shows its tasks the machine's own files");
}

}  // namespace
}  // namespace drover::agent
