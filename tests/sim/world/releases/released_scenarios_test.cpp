// Tests that the scenario files of every release in tests/releases pass with the current simulator.
// scenario_files_test.cpp covers the files that have not changed since their release.
#include <gtest/gtest.h>

#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <sstream>
#include <string>

#include "sim/run/run.hpp"
#include "sim/run/scenario_file.hpp"
#include "tests/long_form.hpp"

namespace drover::sim {
namespace {

// Returns nullopt if git fails.
std::optional<std::string> output_of_git(const std::string& arguments) {
    const std::string command = "git -C '" DROVER_SOURCE_DIR "' " + arguments + " 2>/dev/null";
    FILE* const pipe = popen(command.c_str(), "r");
    if (pipe == nullptr) return std::nullopt;
    std::string output;
    std::array<char, 4096> buffer{};
    while (const std::size_t size = std::fread(buffer.data(), 1, buffer.size(), pipe))
        output.append(buffer.data(), size);
    if (pclose(pipe) != 0) return std::nullopt;
    return output;
}

void expect_released_file_passes(const std::string& text, const std::string& name) {
    const auto scenario = read_scenario(text, name);
    ASSERT_TRUE(scenario) << scenario.error().message;
    // The quick form reads every file, and runs those about upgrades.
    if (scenario->large || (!is_long_form() && !name.contains("upgrade"))) return;
    const RunReport report = run(*scenario, 1, nullptr);
    EXPECT_TRUE(report.as_expected) << name << ": " << report.check << ": " << report.message;
}

TEST(ReleasedScenarios, pass_with_todays_simulator) {
    std::string oldest;
    std::ifstream{DROVER_SOURCE_DIR "/tests/releases/0.1.0"} >> oldest;
    if (!output_of_git("cat-file -e " + oldest)) GTEST_SKIP() << "this tree has no whole history";
    std::set<std::string> texts;  // releases share most of their files
    for (const auto& record :
         std::filesystem::directory_iterator{DROVER_SOURCE_DIR "/tests/releases"}) {
        if (record.path().extension() == ".md") continue;
        std::string commit;
        std::ifstream{record.path()} >> commit;
        const auto changed = output_of_git("diff --name-only -M100% --diff-filter=MD " + commit +
                                           " -- 'scenarios/*.yaml'");
        ASSERT_TRUE(changed) << record.path() << " names a commit that git does not know";
        std::istringstream files{*changed};
        for (std::string file; std::getline(files, file);) {
            const auto text = output_of_git("show '" + commit + ":" + file + "'");
            ASSERT_TRUE(text) << file;
            if (texts.insert(*text).second)
                expect_released_file_passes(*text, record.path().filename().string() + "/" + file);
        }
    }
    // At least rolling-upgrade-is-finalized.yaml differs in every release, because each release
    // rehearses the feature level after its own.
    EXPECT_GE(texts.size(), 3U);
}

}  // namespace
}  // namespace drover::sim
