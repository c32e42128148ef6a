// Compares the table of excuses with the simulator's source.
#include "sim/scenario/excuses.hpp"

#include <gtest/gtest.h>
#include <re2/re2.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

namespace drover::sim {
namespace {

TEST(Excuses, the_table_has_exactly_those_that_checks_use) {
    std::set<std::string> used, listed;
    const RE2 call{R"re((?:excuses|excuse_named)\(\s*"([^"]+)")re"};
    for (const auto& file :
         std::filesystem::recursive_directory_iterator{DROVER_SOURCE_DIR "/sim"}) {
        if (!file.path().string().ends_with("pp")) continue;
        std::ostringstream source;
        source << std::ifstream{file.path()}.rdbuf();
        const std::string text = source.str();
        re2::StringPiece rest{text};
        for (std::string name; RE2::FindAndConsume(&rest, call, &name);) used.insert(name);
    }
    for (const Excuse& excuse : all_excuses()) {
        EXPECT_TRUE(listed.emplace(excuse.name).second) << excuse.name;
        EXPECT_LE(excuse.bound, std::chrono::hours{1}) << excuse.name;
        EXPECT_TRUE(excuse.reason.ends_with('.')) << excuse.name;
    }
    EXPECT_EQ(used, listed);
}

}  // namespace
}  // namespace drover::sim
