// What the command line says to somebody who does not know it yet.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "agent/cli/command.hpp"
#include "agent/cli/first_steps.hpp"
#include "agent/cli/job_file.hpp"
#include "tests/agent/api/dev_agent.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent::cli {
namespace {

struct Outcome {
    int code;
    std::string out, error;
};

Outcome type(const std::vector<std::string>& arguments) {
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    const int code = run_command_line(arguments);
    std::string out = testing::internal::GetCapturedStdout();
    return {code, std::move(out), testing::internal::GetCapturedStderr()};
}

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
        {{"job", "logs"},  // there is one, elsewhere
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
        {{"job", "plan"},  // its 1 means that something would change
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
        ASSERT_NE(noun, nouns().end()) << name << ": add its noun to agent/cli/commands.cpp";
        EXPECT_TRUE(noun->topics.empty() ||
                    std::ranges::find(noun->topics, command.topic) != noun->topics.end())
            << name << ": topic \"" << command.topic << "\"";
    }
}

TEST(CommandLine, a_variable_without_effect_is_named) {
    ASSERT_EQ(::setenv("NOMAD_HTTP_AUTH", "user:password", 1), 0);
    const std::string address = "-address=http://127.0.0.1:" + std::to_string(free_port());
    const Outcome warned = type({"job", "status", address});
    ::unsetenv("NOMAD_HTTP_AUTH");
    const std::string warning = "Warning: NOMAD_HTTP_AUTH has no effect in this release\n";
    EXPECT_TRUE(warned.error.starts_with(warning)) << warned.error;
    EXPECT_EQ(type({"job", "status", address}).error.find(warning), std::string::npos);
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
    EXPECT_EQ(welcome.find("NOMAD_ADDR"), std::string::npos) << "it is the usual address";
    EXPECT_EQ(welcome.find("does not work"), std::string::npos) << "everything does";
    EXPECT_NE(dev_welcome("127.0.0.1:25000", {}).find("NOMAD_ADDR=http://127.0.0.1:25000\n"),
              std::string::npos);
}

TEST(FirstSteps, the_example_is_a_valid_job_and_overwrites_no_file) {
    const io::TemporaryDirectory folder;
    for (const std::string how : {"-short=false", "-short"}) {
        const std::string file = (folder.path() / ("job" + how)).string();
        ASSERT_EQ(type({"job", "init", how, file}).code, 0);
        const Outcome again = type({"job", "init", file});
        EXPECT_EQ(again.code, 1);
        EXPECT_NE(again.error.find(file), std::string::npos) << again.error;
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
    EXPECT_NE(type({"alloc", "logs", address, "example"}).error.find("alloc logs -job example"),
              std::string::npos);

    // The completion asks with the beginning of the word, and with what stands before it.
    EXPECT_EQ(type({"complete", "exa", "job", "status", address}).out, "example\n");
    EXPECT_EQ(type({"complete", "exa", "alloc", "logs", address, "-job"}).out, "example\n");
    EXPECT_EQ(type({"complete", "", "alloc", "status", address}).out.size(), 37U);
    EXPECT_EQ(type({"complete", "exa", "node", "status", address}).out, "");
}

TEST(CommandLine, a_missing_agent_is_not_taken_for_a_missing_job) {
    const std::string address = "-address=http://127.0.0.1:" + std::to_string(free_port());
    for (const std::string command : {"status", "stop", "inspect", "allocs"}) {
        const Outcome outcome = type({"job", command, address, "example"});
        EXPECT_EQ(outcome.code, 1);
        EXPECT_NE(outcome.error.find("is an agent running there"), std::string::npos)
            << outcome.error;
    }
}

TEST(CommandLine, completion_is_silent_without_an_agent) {
    const std::string address = "-address=http://127.0.0.1:" + std::to_string(free_port());
    const Outcome outcome = type({"complete", "exa", "job", "status", address});
    EXPECT_EQ(outcome.code, 0);
    EXPECT_EQ(outcome.out + outcome.error, "");
}

}  // namespace
}  // namespace drover::agent::cli
