// Starts current agents on data directories that earlier releases wrote, stored in tests/golden.
// This test needs no binary of an earlier release.
#include <signal.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>

#include "tests/e2e/upgrade/contents.hpp"
#include "tests/e2e/upgrade/life.hpp"

namespace drover::agent::releases {
namespace {

namespace fs = std::filesystem;
using cluster::eventually;

std::vector<fs::path> recorded() {
    std::vector<fs::path> found;
    for (const auto& release : fs::directory_iterator{DROVER_GOLDEN_FILES}) {
        const fs::path file = release.path() / "data.tar.gz";
        if (fs::exists(file)) found.push_back(file);
    }
    std::ranges::sort(found);
    return found;
}

void tar(std::vector<std::string> words, const fs::path& scratch) {
    words.insert(words.begin(), "/usr/bin/tar");
    std::string output;
    ASSERT_EQ(cluster::run(words, scratch, output), 0) << output;
}

// Records the data directories of "server-1" and "client", and the API responses to compare with
// later.
TEST(RecordedData, records_the_previous_release_on_request) {
    const char* const file = std::getenv("DROVER_GOLDEN_DATA");
    if (file == nullptr) GTEST_SKIP() << "DROVER_GOLDEN_DATA names no file";
    ASSERT_EQ(previous_skip_reason(), "");
    ASSERT_FALSE(fs::exists(file)) << "what a release wrote is never written again";
    Agents agents{1};
    agents.run(previous());
    ASSERT_TRUE(eventually([&] { return agents.is_ready(); }));
    populate(agents, previous());
    EXPECT_EQ(agents.client(0).stop(), 0);
    const fs::path& root = agents.root();
    std::ofstream{root / "contents.json"} << schema::print_json(contents(agents), true);
    EXPECT_EQ(agents.server(0).stop(), 0);
    tar({"-C", root, "--exclude=LOG*", "--owner=0", "--group=0", "-czf", fs::absolute(file),
         "contents.json", "server-1/data", "client/data"},
        root);
}

class RecordedRelease : public testing::TestWithParam<fs::path> {};

TEST_P(RecordedRelease, loads_completely_and_its_jobs_run_again) {
    Agents agents{1};
    Machine& server = agents.server(0);
    const fs::path& root = agents.root();
    ASSERT_NO_FATAL_FAILURE(tar({"-C", root, "-xzf", GetParam()}, root));
    const auto then = schema::parse_json(cluster::content_of(root / "contents.json"));
    ASSERT_TRUE(then);
    server.restart(current().path);
    ASSERT_TRUE(eventually([&] { return server.api().get("/v1/jobs").has_value(); }));
    EXPECT_EQ(difference(*then, contents(agents)), "");
    if (::geteuid() != 0) return;  // raw_exec tasks need root
    agents.client(0).restart(current().path);
    ASSERT_TRUE(eventually([&] { return agents.is_ready() && agents.runs("web", 3); }));
}

// allows an empty set of recordings
GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(RecordedRelease);
INSTANTIATE_TEST_SUITE_P(Releases, RecordedRelease, testing::ValuesIn(recorded()),
                         [](const testing::TestParamInfo<fs::path>& file) {
                             std::string name = file.param.parent_path().filename();
                             std::ranges::replace(name, '.', '_');
                             return name;
                         });

}  // namespace
}  // namespace drover::agent::releases
