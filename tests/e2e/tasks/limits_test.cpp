// Tests task resource limits under cgroups v2. The agent runs in a small virtual machine, because
// the build machine may have only cgroups v1.
#include <gtest/gtest.h>

#include <string>

#include "engine/schema/json_value.hpp"
#include "tests/e2e/harness/guest.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent::cluster {
namespace {

using schema::JsonValue;

// Each kind of limit has its own group, because a failed task stops the other tasks in its group.
constexpr const char* script = R"sh(
cat > /limits.nomad.hcl <<'END'
variable "quota" {}

job "limits" {
  type = "batch"

  reschedule {
    attempts  = 0
    unlimited = false
  }

  group "quota" {
    task "busy" {
      driver = "raw_exec"
      config {
        command        = "/bin/sh"
        args           = ["-c", "while :; do :; done"]
        cpu_hard_limit = true
      }
      resources {
        cpu    = var.quota
        memory = 50
      }
    }
  }

  group "core" {
    task "alone" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "grep Cpus_allowed_list /proc/self/status; sleep 1000"]
      }
      resources {
        cores  = 1
        memory = 50
      }
    }
  }

  group "memory" {
    restart {
      attempts = 0
      mode     = "fail"
    }

    task "greedy" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "head -c 200M /dev/zero | tail"]
      }
      resources {
        cpu    = 20
        memory = 30
      }
    }
  }
}
END
ifconfig lo up
drover agent -dev > /agent.log 2>&1 &
until drover node status -self > /node 2>&1 && grep -q "ready" /node; do sleep 1; done
core=$(drover node status -self -verbose | sed -n 's/^ *cpu.frequency  *= *\([0-9]*\).*/\1/p')
drover job run -detach -var quota=$((core / 4)) /limits.nomad.hcl
id_of() {
  drover job allocs -t "{{range .}}{{if eq .TaskGroup \"$1\"}}{{.ID}}{{end}}{{end}}" limits
}
for group in quota core; do
  until drover alloc status -short "$(id_of $group)" | grep -q running; do sleep 1; done
done
until drover alloc status "$(id_of memory)" | grep "Terminated"; do sleep 1; done
drover alloc logs "$(id_of core)"
wget -qO - "http://127.0.0.1:4646/v1/client/allocation/$(id_of quota)/stats"
echo
)sh";

std::string line_with(const std::string& text, const std::string& word) {
    const auto at = text.find(word);
    if (at == std::string::npos) return {};
    const auto begin = text.rfind('\n', at);
    const auto end = std::min(text.find_first_of("\r\n", at), text.size());
    return text.substr(begin == std::string::npos ? 0 : begin + 1, end - begin - 1);
}

TEST(Limits, AreEnforcedWithCgroupsV2) {
    if (const std::string why = guest::why_not(); !why.empty()) GTEST_SKIP() << why;
    const io::TemporaryDirectory folder;
    guest::Guest machine{folder.path()};
    machine.add(DROVER_PROGRAM, "/bin/drover");
    const std::string console = machine.run(script);

    EXPECT_TRUE(line_with(console, "Terminated").contains("OOM Killed")) << console;
    const std::string cores = line_with(console, "Cpus_allowed_list");
    EXPECT_EQ(cores.find_first_of(",-"), std::string::npos) << console;

    const auto stats = schema::parse_json(line_with(console, "\"ResourceUsage\""));
    ASSERT_TRUE(stats) << console;
    const JsonValue* const use = stats->find("ResourceUsage");
    ASSERT_NE(use, nullptr) << console;
    const auto number = [&](const char* kind, const char* name) {
        const JsonValue* const value = use->find(kind)->find(name);
        if (value == nullptr) return -1.0;
        if (const auto* whole = value->integer()) return static_cast<double>(*whole);
        return value->real() == nullptr ? -1.0 : *value->real();
    };
    EXPECT_GT(number("CpuStats", "Percent"), 5) << console;
    EXPECT_LT(number("CpuStats", "Percent"), 40) << console;
    EXPECT_GT(number("CpuStats", "ThrottledPeriods"), 0) << console;
    EXPECT_GT(number("MemoryStats", "Usage"), 0) << console;
}

}  // namespace
}  // namespace drover::agent::cluster
