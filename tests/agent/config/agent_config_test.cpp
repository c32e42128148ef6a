// Tests that agent configuration files are read regardless of their name and encoding.
#include <gtest/gtest.h>

#include <fstream>

#include "agent/config/config.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent {
namespace {

std::string region_in(const std::string& name, const std::string& bytes) {
    const io::TemporaryDirectory folder;
    const auto path = folder.path() / name;
    std::ofstream{path, std::ios::binary} << bytes;
    Config config;
    const auto merged = merge_path(config, path.string());
    return merged ? config.region : "error: " + merged.error().message;
}

std::string utf16(const std::string& text) {
    std::string bytes = "\xFF\xFE";
    for (const char c : text) bytes += std::string{c} + '\0';
    return bytes;
}

TEST(AgentConfig, the_format_is_detected_from_the_content) {
    const std::string hcl = "region = \"north\"\r\nserver {\r\n  enabled = true\r\n}\r\n";
    const std::string json = "{\"region\": \"north\",\r\n \"server\": {\"enabled\": true}}\r\n";
    for (const std::string& text : {hcl, json}) {
        for (const char* name : {"agent", "agent.hcl", "nomad748291"}) {
            EXPECT_EQ(region_in(name, text), "north") << name;
            EXPECT_EQ(region_in(name, "\xEF\xBB\xBF" + text), "north") << name;
            EXPECT_EQ(region_in(name, utf16(text)), "north") << name;
        }
    }
    EXPECT_EQ(region_in("agent.json", json), "north");
    EXPECT_TRUE(region_in("agent.hcl", utf16(hcl) + "x").contains("save the file as UTF-8"));
}

TEST(AgentConfig, ignored_keys_warn_and_invalid_values_fail) {
    const auto read = [](const std::string& text) {
        Config config;
        const auto merged = merge_text(config, "agent.hcl", text);
        if (!merged) return merged.error().message;
        return config.warnings.empty() ? std::string{} : config.warnings.front();
    };
    EXPECT_TRUE(read("eventlog = \"/p\"").contains("key eventlog is accepted but"));
    const std::string raw_exec = R"(client { options = { "driver.raw_exec.enable" = )";
    EXPECT_EQ(read(raw_exec + "\"1\" } }"), "");
    EXPECT_NE(read(raw_exec + "\"yes\" } }").find("driver.raw_exec.enable\" must be true or false"),
              std::string::npos);
}

}  // namespace
}  // namespace drover::agent
