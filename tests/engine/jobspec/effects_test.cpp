// Tests that every job field that has no effect causes a warning.
#include "engine/jobspec/effects.hpp"

#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>

#include <set>

#include "engine/schema/job.pb.h"

namespace drover::jobspec {
namespace {

using google::protobuf::Descriptor;

void expect_decided(const Descriptor& type, std::set<std::string>& seen) {
    if (!seen.insert(type.name()).second) return;
    for (int i = 0; i < type.field_count(); ++i) {
        const auto& field = *type.field(i);
        const auto effect = has_effect(field);
        EXPECT_TRUE(effect) << field.full_name()
                            << ": say in engine/jobspec/effects.cpp whether it does something";
        if (effect.value_or(false) && field.message_type() != nullptr)
            expect_decided(*field.message_type(), seen);
    }
}

TEST(Effects, are_decided_for_every_field_of_a_job) {
    std::set<std::string> seen;
    expect_decided(*schema::Job::descriptor(), seen);
    EXPECT_GT(seen.size(), 20U);
}

std::string told(const std::string& group_parts, const std::string& task_parts) {
    const std::string text = R"(job "j" {
  group "g" {
)" + group_parts + R"(
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/true"
      }
)" + task_parts + "\n    }\n  }\n}\n";
    auto parsed = parse_hcl(Source{"job.hcl", text}, {});
    EXPECT_TRUE(parsed) << text;
    if (!parsed) return {};
    canonicalise(parsed->job);
    const Validation validation = review(parsed->job);
    EXPECT_EQ(error_text(validation.errors), "");
    std::string all;
    for (const auto& warning : validation.warnings) all += warning + "\n";
    return all;
}

TEST(Effects, a_job_that_asks_for_nothing_special_is_not_warned_of) {
    EXPECT_EQ(told("network {\n port \"http\" {}\n }", "resources {\n cpu = 20\n }"), "");
}

TEST(Effects, each_ignored_field_is_named_with_its_path) {
    const std::string text = told(R"(
    service {
      name     = "web"
      provider = "nomad"
      meta {
        a = "b"
      }
    }
    network {
      device = "eth0"
    }
    ephemeral_disk {
      sticky  = true
      migrate = true
    })",
                                  R"(
      template {
        data        = "x"
        destination = "local/x"
        vault_grace = "5s"
      }
      vault {}
      identity {
        env = true
      })");
    for (const char* line :
         {"network: device has no effect",
          "group \"g\", task \"t\", template: vault_grace has no effect in this release\n",
          "service \"web\": meta has no effect with provider nomad"}) {
        EXPECT_TRUE(text.contains(line)) << line << "is not in\n" << text;
    }
    EXPECT_FALSE(text.contains("ephemeral_disk")) << text;
    EXPECT_FALSE(text.contains("vault has")) << text;
    EXPECT_FALSE(text.contains("identity")) << text;
}

}  // namespace
}  // namespace drover::jobspec
