// Tests the CLI's help, error messages and completion, and some commands against a dev agent.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "agent/cli/command.hpp"
#include "agent/cli/files/debug_bundle.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/first_steps.hpp"
#include "agent/cli/text/text.hpp"
#include "tests/agent/api/dev_agent.hpp"
#include "tests/agent/cli/typed_command.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent::cli {
namespace {

TEST(CommandLine, a_misspelt_name_gets_one_line_with_what_was_meant) {
    struct Case {
        std::vector<std::string> typed;
        int code;
        std::string error;
    };
    const std::vector<Case> cases{
        {{"jbo"},
         127,
         "drover jbo: no such command. Did you mean \"job\"? `drover help` lists all.\n"},
        {{"job", "stats"},
         127,
         "drover job stats: no such command. Did you mean \"job status\"? `drover job` lists "
         "all.\n"},
        {{"job", "dep"},
         127,
         "drover job dep: no such command. Did you mean \"job deployments\"? `drover job` lists "
         "all.\n"},
        {{"job", "logs"},  // `logs` exists under another command group
         127,
         "drover job logs: no such command. Did you mean \"alloc logs\"? `drover job` lists "
         "all.\n"},
        {{"operator", "raft", "list-pers"},
         127,
         "drover operator raft list-pers: no such command. Did you mean \"operator raft "
         "list-peers\"? `drover operator raft` lists all.\n"},
        {{"xyzzy"}, 127, "drover xyzzy: no such command. `drover help` lists all.\n"},
        {{"job", "status", "-adress=x"},
         1,
         "drover job status: no such option: -adress. Did you mean -address? `drover job status "
         "-help` says more.\n"},
        {{"job", "plan"},  // exits with 255, since 1 means that the job would change
         255,
         "drover job plan: takes [options] <path>. `drover job plan -help` says more.\n"},
        {{"job", "run", "none.hcl"}, 1, "none.hcl: there is no such file\n"},
    };
    for (const Case& one : cases) {
        const Outcome outcome = type(one.typed);
        EXPECT_EQ(outcome.code, one.code) << one.error;
        EXPECT_EQ(outcome.error, one.error);
        EXPECT_EQ(outcome.out, "");
    }
}

TEST(CommandLine, help_fits_a_terminal_and_begins_with_the_first_steps) {
    const Outcome all = type({"help"});
    EXPECT_EQ(all.code, 0);
    const auto steps = all.out.find("drover agent -dev"), nouns = all.out.find("Commands:");
    EXPECT_LT(steps, nouns) << all.out;
    EXPECT_LE(std::ranges::count(all.out, '\n'), 30) << all.out;
    EXPECT_EQ(type({"-help"}).out, all.out);
    EXPECT_EQ(type({}).error, all.out);
    EXPECT_EQ(type({"job"}).error, type({"job", "-help"}).out);
    EXPECT_EQ(type({"help", "job", "run"}).out, type({"job", "run", "-h"}).out);
}

TEST(CommandLine, part_of_a_command_exits_as_nomad_does) {
    EXPECT_EQ(type({}).code, 127);
    EXPECT_EQ(type({"job"}).code, 127);
    EXPECT_EQ(type({"operator", "raft"}).code, 127);
    EXPECT_EQ(type({"operator", "raft", "-help"}).code, 0);
}

TEST(CommandLine, every_command_is_listed_under_its_noun) {
    for (const Command& command : commands()) {
        const std::string_view name = command.names.front();
        const auto noun = std::ranges::find(nouns(), noun_of(command), &Noun::name);
        ASSERT_NE(noun, nouns().end())
            << name << ": add its noun to agent/cli/commands/commands.cpp";
        EXPECT_TRUE(noun->topics.empty() ||
                    std::ranges::find(noun->topics, command.topic) != noun->topics.end())
            << name << ": topic \"" << command.topic << "\"";
    }
}

TEST(CommandLine, the_user_for_a_proxy_is_sent_and_never_printed) {
    ASSERT_EQ(::setenv("NOMAD_HTTP_AUTH", "user:password", 1), 0);
    const auto api = ApiClient::create(*Flags::parse({}, {}));
    const Outcome curl = type({"operator", "api", "-dryrun", "-X=GET", "-token=hush",
                               "-filter=a==b", "http://127.0.0.1:1/v1/jobs?prefix=a b"});
    ::unsetenv("NOMAD_HTTP_AUTH");
    ASSERT_TRUE(api);
    EXPECT_EQ(api->options().headers,
              (io::HttpFields{{"Authorization", "Basic dXNlcjpwYXNzd29yZA=="}}));
    EXPECT_EQ(curl.out,
              "curl \\\n  -H \"X-Nomad-Token: ${NOMAD_TOKEN}\" \\\n  -u \"${NOMAD_HTTP_AUTH}\" \\\n"
              "  'http://127.0.0.1:1/v1/jobs?prefix=a%20b&filter=a%3D%3Db'\n");
}

TEST(CommandLine, fmt_checks_before_it_writes_and_descends_only_when_asked) {
    const io::TemporaryDirectory folder;
    std::filesystem::create_directory(folder.path() / "below");
    const std::string top = folder.path().string(), file = top + "/below/a.nomad";
    std::ofstream{file} << "a=1\n";
    EXPECT_EQ(type({"fmt", "-check", top}).code, 0);
    EXPECT_EQ(type({"fmt", "-check", "-recursive", top}).code, 1);
    EXPECT_EQ(type({"fmt", "-write=false", "-list=false", file}).out, "a = 1\n");
    EXPECT_EQ(*read_text(file), "a=1\n");
    EXPECT_EQ(type({"fmt", "-recursive", top}).out, file + "\n");
    EXPECT_EQ(*read_text(file), "a = 1\n");
}

TEST(DebugBundle, loses_secrets_by_name_by_place_and_by_value) {
    const auto json = schema::parse_json(
        R"({"Key":"web","Payload":{"ACLToken":{"Name":"n","SecretID":"a"},"Env":{"X":"b"},)"
        R"("Meta":{"db_password":"c","rack":"r"},"Payload":"d"}})");
    EXPECT_EQ(without_secrets(*json),
              *schema::parse_json(
                  R"({"Key":"web","Payload":{"ACLToken":{"Name":"n","SecretID":"<redacted>"},)"
                  R"("Env":{"X":"<redacted>"},"Meta":{"db_password":"<redacted>","rack":"r"},)"
                  R"("Payload":"<redacted>"}})"));
    EXPECT_EQ(without_secrets("hush https://u:p@host/a@b", {"hush"}),
              "<redacted> https://<redacted>@host/a@b");
    EXPECT_EQ(without_secrets("no s3::https://host/a?key=b here? yes", {}),
              "no s3::https://host/a?<redacted> here? yes");
    EXPECT_EQ(without_secrets(*schema::parse_json(
                  R"({"GetterSource":"git@host:a?sshkey=b","Path":"/up?token=c","Body":"d"})")),
              *schema::parse_json(R"({"GetterSource":"git@host:a?<redacted>",)"
                                  R"("Path":"/up?<redacted>","Body":"<redacted>"})"));
}

// Runs a job with three allocations of two tasks each on a dev agent.
class RunningJob : public testing::Test {
protected:
    void SetUp() override {
        const std::string file = (folder.path() / "web.hcl").string();
        std::ofstream{file} << R"(job "web" {
  group "g" {
    count = 3
    dynamic "task" {
      for_each = ["a", "b"]
      labels   = [task.value]
      content {
        driver = "mock_driver"
        env { PLAIN = "hush-hush" }
        config { run_for = "1h" }
      }
    }
  }
})";
        ASSERT_TRUE(agent.await_node());
        ASSERT_EQ(ask({"job", "run", "-detach", file}).code, 0);
        ASSERT_TRUE(await_running(3, 0));
    }

    Outcome ask(std::vector<std::string> words) {
        words.push_back("-address=http://" + agent.address());
        return type(words);
    }

    // Waits until three of `in_all` allocations run, and task "a" of each has restarted `restarts`
    // times.
    bool await_running(std::size_t in_all, std::int64_t restarts) {
        return agent.await("/v1/allocations", [&](const schema::JsonValue& all) {
            const auto count = std::ranges::count_if(elements(all), [&](const auto& one) {
                const schema::JsonValue& tasks = at(one, "TaskStates");
                return text(one, "ClientStatus") == "running" &&
                       text(at(tasks, "a"), "State") == "running" &&
                       integer(at(tasks, "a"), "Restarts") == restarts &&
                       integer(at(tasks, "b"), "Restarts") == 0;
            });
            return count == 3 && elements(all).size() == in_all;
        });
    }

    const io::TemporaryDirectory folder;
    DevAgent agent;
};

TEST_F(RunningJob, is_restarted_in_batches_replaced_stopped_and_started) {
    EXPECT_EQ(ask({"job", "restart", "-yes", "-task=c", "web"}).error,
              "Task \"c\" not found in job \"web\"\n");
    EXPECT_EQ(ask({"job", "restart", "-yes", "-batch-size=0", "web"}).code, 1);
    const Outcome in_place = ask({"job", "restart", "-yes", "-batch-size=50%", "-task=a", "web"});
    EXPECT_EQ(in_place.code, 0) << in_place.error;
    EXPECT_TRUE(in_place.out.contains("Restarting 2nd batch of 1 allocations\n"));
    EXPECT_EQ(in_place.out.find_first_of("\r\033"), std::string::npos) << "a pipe gets plain text";
    ASSERT_TRUE(await_running(3, 1));
    const Outcome replaced =
        ask({"job", "restart", "-on-error=fail", "-reschedule", "-batch-size=2", "web"});
    EXPECT_EQ(replaced.code, 0) << replaced.error;
    ASSERT_TRUE(await_running(6, 0));

    EXPECT_EQ(ask({"job", "start", "web"}).error, "Job \"web\" has not been stopped\n");
    ASSERT_EQ(ask({"job", "stop", "web"}).code, 0);
    EXPECT_EQ(ask({"job", "start", "-detach", "web"}).code, 0);
    EXPECT_TRUE(await_running(9, 0));
    EXPECT_TRUE(ask({"job", "inspect", "-hcl", "web"}).out.starts_with("job \"web\" {"));
}

TEST_F(RunningJob, shows_in_events_and_in_a_debug_bundle_without_its_environment) {
    EXPECT_EQ(ask({"event", "-topic=Job", "-index=1", "-n=1", "-t={{.Type}} {{.Key}}"}).out,
              "JobRegistered web\n");
    const std::filesystem::path output = folder.path() / "debug";
    const Outcome debug = ask({"operator", "debug", "-duration=1s", "-pprof-duration=0s",
                               "-event-topic=Job", "-event-index=1", "-output=" + output.string()});
    ASSERT_EQ(debug.code, 0) << debug.error;
    const std::string bundle = std::filesystem::directory_iterator{output}->path().string();
    const std::string events = read_text(bundle + "/cluster/eventstream.json").value_or("");
    EXPECT_TRUE(events.contains("\"PLAIN\"")) << events;
    EXPECT_FALSE(events.contains("hush-hush"));
    EXPECT_TRUE(read_text(bundle + "/interval/0000/jobs.json").value_or("").contains("\"web\""));
}

TEST(CommandLine, the_autopilot_keeps_the_settings_that_are_not_named) {
    DevAgent agent;
    ASSERT_TRUE(agent.await_node());
    const std::string address = "-address=http://" + agent.address();
    EXPECT_EQ(type({"operator", "autopilot", "set-config", address, "-min-quorum=3"}).code, 0);
    EXPECT_EQ(
        type({"operator", "autopilot", "set-config", address, "-cleanup-dead-servers=false"}).code,
        0);
    EXPECT_EQ(type({"operator", "autopilot", "get-config", address,
                    "-t={{.MinQuorum}} {{.CleanupDeadServers}}"})
                  .out,
              "3 false\n");
    EXPECT_EQ(type({"check", address}).code, 0);
    EXPECT_EQ(type({"check", address, "-min-peers=1"}).code, 2);
}

TEST(FirstSteps, a_dev_agent_says_only_what_does_not_work_here) {
    schema::Node node;
    for (const std::string name : {"docker", "exec", "java", "qemu"}) {
        auto& driver = *node.add_drivers();
        driver.set_name(name);
        driver.set_healthy(name != "java");
        driver.set_health_description(name == "java" ? "no java in the agent's PATH" : "Healthy");
    }
    const std::string no_java = "Tasks of java are not placed: no java in the agent's PATH.";
    EXPECT_EQ(missing_here(node, true).size(), 2) << "nothing was said of limits";
    auto& limits = *node.add_attributes();
    limits.set_key("os.cgroups.usable");
    limits.set_value("true");
    EXPECT_EQ(missing_here(node, true), std::vector{no_java});
    EXPECT_EQ(missing_here(node, false).size(), 2);
    const std::string welcome = dev_welcome("127.0.0.1:4646", {});
    EXPECT_FALSE(welcome.contains("NOMAD_ADDR")) << "it is the usual address";
    EXPECT_FALSE(welcome.contains("does not work")) << "everything does";
    EXPECT_TRUE(dev_welcome("127.0.0.1:25000", {}).contains("NOMAD_ADDR=http://127.0.0.1:25000\n"));
}

TEST(FirstSteps, the_example_is_a_valid_job_and_overwrites_no_file) {
    const io::TemporaryDirectory folder;
    for (const std::string how : {"-short=false", "-short"}) {
        const std::string file = (folder.path() / ("job" + how)).string();
        ASSERT_EQ(type({"job", "init", how, file}).code, 0);
        const Outcome again = type({"job", "init", file});
        EXPECT_EQ(again.code, 1);
        EXPECT_TRUE(again.error.contains(file)) << again.error;
        const auto job = read_job_file(file, *Flags::parse({}, {}));
        ASSERT_TRUE(job) << job.error().message;
        EXPECT_EQ(job->job.id(), "example");
        EXPECT_EQ(job->job.task_groups(0).tasks(0).driver(), "raw_exec");
    }
}

TEST(CommandLine, a_jobs_name_leads_to_its_output_and_is_completed) {
    const io::TemporaryDirectory folder;
    const std::string file = (folder.path() / "example.hcl").string();
    std::ofstream{file} << R"(job "example" {
  type = "batch"
  group "main" {
    task "main" {
      driver = "mock_driver"
      config {
        stdout_string = "hello"
      }
    }
  }
})";
    DevAgent agent;
    ASSERT_TRUE(agent.await_node());
    const std::string address = "-address=http://" + agent.address();
    const Outcome run = type({"job", "run", address, file});
    ASSERT_EQ(run.code, 0) << run.out << run.error;
    ASSERT_TRUE(agent.await("/v1/allocations", [](const schema::JsonValue& all) {
        return text_at(all.array()->front(), "ClientStatus") == "complete";
    }));
    EXPECT_EQ(type({"alloc", "logs", address, "-job", "example"}).out, "hello");
    EXPECT_TRUE(
        type({"alloc", "logs", address, "example"}).error.contains("alloc logs -job example"));

    // `complete` takes the prefix of the current word, followed by the preceding words.
    EXPECT_EQ(type({"complete", "exa", "job", "status", address}).out, "example\n");
    EXPECT_EQ(type({"complete", "exa", "alloc", "logs", address, "-job"}).out, "example\n");
    EXPECT_EQ(type({"complete", "", "alloc", "status", address}).out.size(), 37U);
    EXPECT_EQ(type({"complete", "exa", "node", "status", address}).out, "");
}

TEST(CommandLine, a_missing_agent_is_not_taken_for_a_missing_job) {
    const cluster::Ports unused{1};
    const std::string address = "-address=http://127.0.0.1:" + std::to_string(unused.first());
    for (const std::string command : {"status", "stop", "inspect", "allocs"}) {
        const Outcome outcome = type({"job", command, address, "example"});
        EXPECT_EQ(outcome.code, 1);
        EXPECT_TRUE(outcome.error.contains("is an agent running there")) << outcome.error;
    }
}

TEST(CommandLine, completion_is_silent_without_an_agent) {
    const cluster::Ports unused{1};
    const std::string address = "-address=http://127.0.0.1:" + std::to_string(unused.first());
    const Outcome outcome = type({"complete", "exa", "job", "status", address});
    EXPECT_EQ(outcome.code, 0);
    EXPECT_EQ(outcome.out + outcome.error, "");
}

}  // namespace
}  // namespace drover::agent::cli
