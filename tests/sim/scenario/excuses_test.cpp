// Compares the tables of excuses and omissions with the simulator's source.
#include "sim/scenario/excuses.hpp"

#include <gtest/gtest.h>
#include <re2/re2.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "engine/base/strings.hpp"
#include "sim/scenario/omissions.hpp"

namespace drover::sim {
namespace {

// Returns what the group of `call` matches in the simulator's source.
std::set<std::string> names_in_source(const RE2& call) {
    std::set<std::string> used;
    for (const auto& file :
         std::filesystem::recursive_directory_iterator{DROVER_SOURCE_DIR "/sim"}) {
        if (!file.path().string().ends_with("pp")) continue;
        std::ostringstream source;
        source << std::ifstream{file.path()}.rdbuf();
        const std::string text = source.str();
        re2::StringPiece rest{text};
        for (std::string name; RE2::FindAndConsume(&rest, call, &name);) used.insert(name);
    }
    return used;
}

TEST(Excuses, the_table_has_exactly_those_that_checks_use) {
    std::set<std::string> listed;
    for (const Excuse& excuse : all_excuses()) {
        EXPECT_TRUE(listed.emplace(excuse.name).second) << excuse.name;
        EXPECT_LE(excuse.bound, std::chrono::hours{1}) << excuse.name;
        EXPECT_TRUE(excuse.reason.ends_with('.')) << excuse.name;
    }
    EXPECT_EQ(names_in_source(R"re((?:excuses|excuse_named)\(\s*"([^"]+)")re"), listed);
}

TEST(Omissions, the_table_has_exactly_those_that_checks_use) {
    std::set<std::string> listed;
    for (const Omission& omission : all_omissions()) {
        EXPECT_TRUE(listed.emplace(omission.name).second) << omission.name;
        EXPECT_TRUE(omission.reason.ends_with('.')) << omission.name;
        for (const std::string_view check : split(omission.checks, ' '))
            EXPECT_NE(find_form(check_forms, check), nullptr) << omission.name << ": " << check;
    }
    EXPECT_EQ(
        names_in_source(R"re(\.(?:omits?|admits|sample)\(\s*(?:[\w.]*world,\s*)?"([^"]+)")re"),
        listed);
}

}  // namespace
}  // namespace drover::sim
