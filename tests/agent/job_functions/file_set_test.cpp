// Tests which files the patterns of fileset() match.
#include "agent/job_functions/file_set.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/io/temporary_directory.hpp"

namespace drover::agent {
namespace {

using Names = std::vector<std::string>;

TEST(FileSet, patterns_name_files_below_a_folder) {
    const io::TemporaryDirectory folder;
    const std::filesystem::path& root = folder.path();
    for (const char* name : {"a.toml", "b.toml", "c.yml", "x/d.toml", "x/y/e.toml", ".f.toml"}) {
        std::filesystem::create_directories((root / name).parent_path());
        std::ofstream{root / name} << "1\n";
    }
    std::filesystem::create_directories(root / "folder.toml");
    struct Row {
        const char* pattern;
        Names names;
    };
    const Row rows[]{
        {"*.toml", {".f.toml", "a.toml", "b.toml"}},
        {"**/*.toml", {".f.toml", "a.toml", "b.toml", "x/d.toml", "x/y/e.toml"}},
        {"x/**", {"x/d.toml", "x/y/e.toml"}},
        {"x/*", {"x/d.toml"}},
        {"*/*.toml", {"x/d.toml"}},
        {"{a,c}.*", {"a.toml", "c.yml"}},
        {"[a-b].toml", {"a.toml", "b.toml"}},
        {"[!a].toml", {"b.toml"}},
        {"?.yml", {"c.yml"}},
        {"a.toml", {"a.toml"}},
        {"none.*", {}},
    };
    for (const Row& row : rows) {
        const auto found = file_set(root.string(), row.pattern);
        ASSERT_TRUE(found) << row.pattern;
        EXPECT_EQ(*found, row.names) << row.pattern;
    }
    EXPECT_EQ(file_set((root / "x").string(), "../*.yml").value(), Names{"../c.yml"});
    EXPECT_EQ(file_set((root / "absent").string(), "*").value(), Names{});
    EXPECT_FALSE(file_set(root.string(), "[a"));
}

}  // namespace
}  // namespace drover::agent
