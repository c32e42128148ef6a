// What tests/releases says must be so: each file names a commit from which today's tree descends.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <regex>
#include <string>

namespace drover {
namespace {

namespace fs = std::filesystem;

bool git(const std::string& arguments) {
    const std::string command = "git -C '" DROVER_SOURCE_DIR "' " + arguments + " >/dev/null 2>&1";
    return std::system(command.c_str()) == 0;
}

std::string commit_in(const fs::path& record) {
    std::ifstream in{record};
    std::string commit;
    std::getline(in, commit);
    return commit;
}

// A source archive may lie in another repository, or be the first commit of a new one.
bool has_history() {
    return git("cat-file -e " + commit_in(DROVER_SOURCE_DIR "/tests/releases/0.1.0")) &&
           !fs::exists(DROVER_SOURCE_DIR "/.git/shallow");
}

TEST(ReleaseRecords, each_names_a_commit_of_the_main_line) {
    const bool history = has_history();
    for (const auto& entry : fs::directory_iterator{DROVER_SOURCE_DIR "/tests/releases"}) {
        const std::string name = entry.path().filename();
        if (name == "README.md") continue;
        EXPECT_TRUE(std::regex_match(name, std::regex{R"(\d+\.\d+\.\d+)"})) << name;
        const std::string commit = commit_in(entry.path());
        ASSERT_TRUE(std::regex_match(commit, std::regex{"[0-9a-f]{40}"})) << name << ": " << commit;
        if (!history) continue;
        EXPECT_TRUE(git("merge-base --is-ancestor " + commit + " HEAD"))
            << name << " names " << commit << ", from which this tree does not descend";
    }
    if (!history) GTEST_SKIP() << "only the form was checked: this tree has no whole history";
}

TEST(ReleaseRecords, a_later_commit_for_the_engine_changes_only_the_boundary) {
    if (!has_history()) GTEST_SKIP() << "this tree has no whole history";
    int checked = 0;
    for (const auto& entry : fs::directory_iterator{DROVER_SOURCE_DIR "/tests/releases"}) {
        std::ifstream in{entry.path()};
        std::string commit, word, engine;
        if (!(in >> commit >> word >> engine) || word != "engine") continue;
        EXPECT_TRUE(git("merge-base --is-ancestor " + engine + " HEAD")) << engine;
        EXPECT_TRUE(git("diff --quiet " + commit + " " + engine +
                        " -- . ':!engine/host' ':!sim' ':!tests'"))
            << entry.path() << ": the two commits build different programs";
        ++checked;
    }
    EXPECT_GE(checked, 1);
}

}  // namespace
}  // namespace drover
