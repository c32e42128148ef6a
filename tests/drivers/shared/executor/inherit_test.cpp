// Tests moving data from an allocation to its replacement on the same node.
#include <filesystem>

#include "tests/drivers/support.hpp"

namespace drover::drivers {
namespace {

namespace fs = std::filesystem;

class InheritTest : public testing::Test {
protected:
    void SetUp() override {
        for (const AllocDir* dir : {&old_, &new_}) {
            ASSERT_TRUE(dir->build().has_value());
            ASSERT_TRUE(dir->build_task("web", "").has_value());
        }
    }
    static void write(const std::string& path, const std::string& text) {
        ASSERT_TRUE(replace_file(fs::path{path}.parent_path(), fs::path{path}.filename(), text,
                                 Durability::process_crash)
                        .has_value());
    }

    TemporaryDirectory root_;
    AllocDir old_{root_.path(), "old"};
    AllocDir new_{root_.path(), "new"};
};

TEST_F(InheritTest, DataOfTasksMoveOnce) {
    write(old_.shared() + "/data/db", "rows");
    write(old_.local("web") + "/cache", "pages");
    new_.inherit(old_, {"web"});
    EXPECT_EQ(content_of(new_.shared() + "/data/db"), "rows");
    EXPECT_EQ(content_of(new_.local("web") + "/cache"), "pages");
    write(new_.shared() + "/data/db", "more rows");
    ASSERT_TRUE(old_.build().has_value());
    new_.inherit(old_, {"web"});
    EXPECT_EQ(content_of(new_.shared() + "/data/db"), "more rows");
}

TEST_F(InheritTest, ALinkInPlaceOfAFolderStaysBehind) {
    fs::remove(old_.local("web"));
    fs::create_directory_symlink("/etc", old_.local("web"));
    new_.inherit(old_, {"web", "../../etc"});
    EXPECT_FALSE(fs::is_symlink(new_.local("web")));
    EXPECT_TRUE(fs::is_empty(new_.local("web")));
}

TEST_F(InheritTest, NothingHappensWithoutThePreviousAllocation) {
    new_.inherit(AllocDir{root_.path(), "elsewhere"}, {"web"});
    EXPECT_TRUE(fs::exists(new_.shared() + "/data"));
}

}  // namespace
}  // namespace drover::drivers
