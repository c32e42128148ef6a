#include "agent/rpc/known_servers.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace drover::agent {
namespace {

using Addresses = std::vector<std::string>;

TEST(KnownServers, are_used_only_while_the_configured_servers_are_unchanged) {
    const std::string file = testing::TempDir() + "known-servers";
    std::filesystem::remove(file);
    const KnownServers told{file, {"10.0.0.1:4647"}};
    EXPECT_EQ(told.load(), Addresses{});
    const Addresses servers{"10.0.0.7:4647", "[fd77::2]:4647"};
    told.save(servers);
    EXPECT_EQ(told.load(), servers);
    for (const Addresses& otherwise :
         {Addresses{}, Addresses{"10.0.0.1:4647", "10.0.0.2:4647"}, Addresses{"10.0.0.10:4647"}}) {
        EXPECT_EQ((KnownServers{file, otherwise}.load()), Addresses{});
    }
    std::ofstream{file} << "nonsense";
    EXPECT_EQ(told.load(), Addresses{});
}

}  // namespace
}  // namespace drover::agent
