// Tests the search in a task's rotated log files.
#include "agent/streams/log_search.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "engine/base/prng.hpp"
#include "engine/schema/view.pb.h"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent {
namespace {

class SearchInLog : public ::testing::Test {
protected:
    using Lines = std::vector<std::string>;

    [[nodiscard]] std::filesystem::path file(int number) const {
        return directory_.path() / ("app.stdout." + std::to_string(number));
    }
    [[nodiscard]] Result<schema::LogMatches> once(const LogSearch& search) const {
        return search_log(directory_.path(), "app", search);
    }
    // Continues the search to the start of the log.
    [[nodiscard]] Lines all(LogSearch search) const {
        Lines lines;
        for (bool has_more = true; has_more; has_more = !search.before.empty()) {
            const schema::LogMatches page = once(search).value();
            auto at = lines.begin();
            for (const auto& line : page.lines())
                at = lines.insert(at, (line.is_context() ? "-" : "") + line.text()) + 1;
            search.before = page.before();
        }
        return lines;
    }

private:
    io::TemporaryDirectory directory_;
};

TEST_F(SearchInLog, PagesHoldEveryMatchOnceAcrossBlocksAndFiles) {
    Prng prng{1};
    Lines expected;
    for (const int number : {9, 10, 11}) {
        std::ofstream out{file(number)};
        for (int i = 0; i < 1500; ++i) {
            const bool is_match = prng.below(3) == 0;
            const std::string line =
                std::string(prng.below(900), 'x') + (is_match ? "A.b" : "aab") + std::to_string(i);
            out << line << (i % 2 == 0 ? "\n" : "\r\n");
            if (is_match) expected.push_back(line);
        }
    }
    for (const std::uint32_t limit : {7U, 1000U})
        EXPECT_TRUE(all({.pattern = "a.B", .limit = limit}) == expected);
}

TEST_F(SearchInLog, ContextSurroundsEachMatch) {
    std::ofstream{file(0)} << "a\nb\n1\nc\nd\ne\n2";
    EXPECT_EQ(all({.is_regex = true, .pattern = "^\\d$", .context = 1}),
              (Lines{"-b", "1", "-c", "-e", "2"}));
}

TEST_F(SearchInLog, ALongLineIsCutAroundTheMatchAndStaysText) {
    std::ofstream{file(0)} << std::string(100'000, 'x') << "needle\xff"
                           << std::string(100'000, 'y');
    const Lines lines = all({.pattern = "needle"});
    ASSERT_EQ(lines.size(), 1U);
    EXPECT_LT(lines[0].size(), 5000U);
    EXPECT_TRUE(lines[0].contains("xneedle\uFFFDy"));
}

TEST_F(SearchInLog, FollowsNoSymbolicLink) {
    const auto secret = file(0).replace_filename("secret");
    std::ofstream{secret} << "needle\n";
    std::filesystem::create_symlink(secret, file(0));
    const auto found = once({.pattern = "needle"});
    EXPECT_TRUE(!found || found->lines().empty());
}

TEST_F(SearchInLog, AnErrorNamesTheParameter) {
    const std::vector<std::pair<LogSearch, std::string>> cases{
        {{.is_regex = true, .pattern = "("}, "regex is not valid"},
        {{.before = "1:-1"}, "before is \"1:-1\""},
        {{.limit = 1001}, "limit is 1001"},
        {{.context = 11}, "context is 11"}};
    for (const auto& [search, start] : cases) {
        const auto found = once(search);
        ASSERT_FALSE(found) << start;
        EXPECT_TRUE(found.error().message.starts_with(start)) << found.error().message;
    }
}

}  // namespace
}  // namespace drover::agent
