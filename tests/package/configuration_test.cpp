// Tests that the packaged configuration, including its commented-out examples, is valid and causes
// no warnings.
#include <gtest/gtest.h>

#include "agent/config/config.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

std::string packaged() {
    constexpr std::size_t size_max = 1 << 20;
    const auto text = io::read_file(DROVER_PACKAGED_CONFIGURATION, 0, size_max);
    return text.value_or("");
}

// Replaces the text from `first` through `last` with `instead`.
void replace(std::string& text, const std::string& first, const std::string& last,
             const std::string& instead) {
    const auto begin = text.find(first);
    ASSERT_NE(begin, std::string::npos) << first;
    const auto end = text.find(last, begin);
    ASSERT_NE(end, std::string::npos) << last;
    text.replace(begin, end + last.size() - begin, instead);
}

void uncomment(std::string& text) {
    const std::string offered = "  #   ";
    for (auto at = text.find(offered); at != std::string::npos; at = text.find(offered))
        text.erase(at, offered.size());
}

Config read(const std::string& text) {
    Config config;
    const auto merged = merge_text(config, "drover.hcl", text);
    EXPECT_TRUE(merged) << merged.error().message;
    const auto checked = check(config);
    EXPECT_TRUE(checked) << checked.error().message;
    for (const auto& warning : config.warnings) ADD_FAILURE() << warning;
    return config;
}

TEST(PackagedConfiguration, configures_a_single_machine_cluster) {
    const Config config = read(packaged());
    EXPECT_TRUE(config.server.enabled && config.client.enabled);
    EXPECT_EQ(config.server.bootstrap_expect, 1U);
    EXPECT_EQ(config.bind_addr, "127.0.0.1");
    EXPECT_EQ(config.data_dir, "/var/lib/drover");
}

TEST(PackagedConfiguration, has_a_valid_example_for_three_servers) {
    std::string text = packaged();
    replace(text, "  bootstrap_expect = 1", "\n", "");
    replace(text, "client {", "\n}\n", "");
    uncomment(text);
    const Config config = read(text);
    EXPECT_EQ(config.server.bootstrap_expect, 3U);
    EXPECT_EQ(config.server.join.retry.size(), 3U);
}

TEST(PackagedConfiguration, has_a_valid_example_for_a_client) {
    std::string text = packaged();
    replace(text, "server {", "\n}\n", "");
    uncomment(text);
    const Config config = read(text);
    EXPECT_FALSE(config.server.enabled);
    EXPECT_EQ(config.client.servers.size(), 3U);
}

}  // namespace
}  // namespace drover::agent
