// Tests how paths from job files are resolved, that symlinks cannot redirect them, and the parser
// for env files.
#include "agent/client/task_dir/safe_path.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "agent/client/task_dir/put_tree.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

class SafePaths : public testing::Test {
protected:
    SafePaths() {
        EXPECT_TRUE(directory_.build());
        EXPECT_TRUE(directory_.build_task("web", ""));
    }

    [[nodiscard]] Result<SafePath> find(const std::string& path) const {
        return resolve_safe_path(directory_, "web", path);
    }
    [[nodiscard]] std::string under(const std::string& path) const {
        const auto place = find(path);
        return place ? fs::relative(place->whole(), directory_.path()).string()
                     : "refused: " + place.error().message;
    }

    io::TemporaryDirectory temporary_;
    const fs::path root_ = temporary_.path();
    drivers::AllocDir directory_{root_.string(), "one"};
};

TEST_F(SafePaths, resolve_only_into_the_task_or_the_shared_directory) {
    const std::string whole = directory_.path();
    for (const auto& [path, expected] : std::initializer_list<std::pair<std::string, std::string>>{
             {"local/a.conf", "web/local/a.conf"},
             {"a.conf", "web/a.conf"},
             {"./local//b/../a", "web/local/a"},
             {"/local/a", "web/local/a"},
             {"/secrets/a", "web/secrets/a"},
             {"/alloc/data/a", "alloc/data/a"},
             {"../alloc/data/a", "alloc/data/a"},
             {whole + "/web/local/a", "web/local/a"},
             {whole + "/alloc/a", "alloc/a"},
             {"/etc/passwd", "web/etc/passwd"},
         })
        EXPECT_EQ(under(path), expected) << path;
    for (const auto& path :
         std::initializer_list<std::string>{"../../x", "../other/local/a", "../x",
                                            "executor/1/exit", "local/../../../x", whole + "/../x"})
        EXPECT_TRUE(under(path).starts_with("refused: ")) << path << ": " << under(path);
}

TEST_F(SafePaths, no_link_is_followed_when_writing_and_none_out_of_the_folder_when_reading) {
    const fs::path outside = root_ / "outside";
    fs::create_directory(outside);
    std::ofstream{outside / "secret"} << "s";
    const fs::path local = directory_.local("web");
    fs::create_symlink(outside, local / "dir");
    fs::create_symlink(outside / "secret", local / "file");
    EXPECT_FALSE(write_safe_path(*find("local/dir/new"), "x", {}));
    EXPECT_FALSE(fs::exists(outside / "new"));
    EXPECT_TRUE(write_safe_path(*find("local/file"), "x", {0640, {}, {}}));
    EXPECT_FALSE(fs::is_symlink(local / "file"));
    EXPECT_EQ(read_safe_path(*find("local/file")).value_or(""), "x");
    EXPECT_EQ(fs::status(local / "file").permissions(), fs::perms{0640});
    const auto read = read_safe_path(*find("local/dir/secret"));
    ASSERT_FALSE(read);
    EXPECT_TRUE(read.error().message.contains("a link out of"));
    ASSERT_EQ(::mkfifo((local / "pipe").c_str(), 0600), 0);
    EXPECT_FALSE(read_safe_path(*find("local/pipe")));
}

TEST_F(SafePaths, a_tree_is_merged_into_existing_files) {
    const fs::path from = root_ / "from";
    fs::create_directories(from / "a" / "b");
    std::ofstream{from / "a" / "new"} << "new";
    std::ofstream{from / "a" / "b" / "old"} << "newer";
    fs::create_symlink("new", from / "a" / "link");
    const fs::path to = fs::path{directory_.local("web")} / "a";
    fs::create_directories(to / "b");
    std::ofstream{to / "b" / "old"} << "old";
    std::ofstream{to / "kept"} << "kept";
    for (const bool moves : {false, true}) {
        ASSERT_TRUE(put_tree(from.string(), *find("local"), moves));
        EXPECT_EQ(read_safe_path(*find("local/a/b/old")).value_or(""), "newer");
        EXPECT_EQ(read_safe_path(*find("local/a/link")).value_or(""), "new");
        EXPECT_EQ(read_safe_path(*find("local/a/kept")).value_or(""), "kept");
        EXPECT_EQ(fs::exists(from / "a" / "new"), !moves);
    }
}

}  // namespace
}  // namespace drover::agent
