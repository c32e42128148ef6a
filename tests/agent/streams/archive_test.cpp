// Tests that migrated data arrives unchanged, and that an archive cannot write outside its
// directory.
#include <archive.h>
#include <archive_entry.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>

#include "agent/streams/archive_pack.hpp"
#include "agent/streams/archive_unpack.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent::moving {
namespace {

namespace fs = std::filesystem;

class MigrationArchive : public testing::Test {
protected:
    void SetUp() override {
        for (const char* folder :
             {"from/alloc/data", "from/alloc/logs", "from/web/local", "from/web/secrets", "to"}) {
            fs::create_directories(root / folder);
        }
    }

    void write(const std::string& name, const std::string& text) const {
        std::ofstream{root / name} << text;
    }
    [[nodiscard]] std::string read(const std::string& name) const {
        std::ifstream in{root / name};
        return {std::istreambuf_iterator<char>{in}, {}};
    }
    [[nodiscard]] struct stat info(const std::string& name) const {
        struct stat found{};
        EXPECT_EQ(::lstat((root / name).c_str(), &found), 0) << name;
        return found;
    }
    Result<std::vector<std::string>> move() {
        auto packing = ArchivePacker::begin((root / "from").string());
        if (!packing) return tl::unexpected{packing.error()};
        return unpack((root / "to").string(), [&]() -> Result<std::string> {
            for (;;) {
                auto next = packing->next();
                if (!next) return tl::unexpected{next.error()};
                if (!*next) return std::string{};
                sent += (*next)->size();
                most = std::max(most, (*next)->size());
                if (!(*next)->empty()) return std::move(**next);
            }
        });
    }

    const io::TemporaryDirectory directory;
    const fs::path root = directory.path();
    std::size_t sent{}, most{};
};

TEST_F(MigrationArchive, task_data_arrives_unchanged) {
    write("from/alloc/data/rows", "1\n2\n");
    write("from/alloc/logs/web.stdout.0", "noise");
    write("from/web/secrets/token", "secret");
    write("from/web/local/run.sh", "true");
    const std::string odd = "from/web/local/" + std::string(180, 'x') + "\xff\xc3\xa4";
    write(odd, "odd");
    ::chmod((root / "from/web/local/run.sh").c_str(), 04750);
    fs::create_hard_link(root / "from/alloc/data/rows", root / "from/alloc/data/same");
    fs::create_symlink("../../alloc/data/rows", root / "from/web/local/link");
    fs::create_symlink("/local/run.sh", root / "from/web/local/own");
    fs::create_directory(root / "from/alloc/data/closed");
    ::chmod((root / "from/alloc/data/closed").c_str(), 0500);
    if (::geteuid() == 0) (void)!::chown((root / "from/alloc/data/closed").c_str(), 1234, 2345);

    const auto moved = move();
    ASSERT_TRUE(moved) << moved.error().message;
    EXPECT_TRUE(moved->empty());
    EXPECT_EQ(read("to/alloc/data/rows"), "1\n2\n");
    EXPECT_EQ(read("to" + odd.substr(4)), "odd");
    EXPECT_EQ(info("to/web/local/run.sh").st_mode & 07777U, 0750U) << "without its special right";
    EXPECT_EQ(info("to/alloc/data/same").st_ino, info("to/alloc/data/rows").st_ino);
    EXPECT_EQ(fs::read_symlink(root / "to/web/local/link"), "../../alloc/data/rows");
    EXPECT_EQ(fs::read_symlink(root / "to/web/local/own"), "/local/run.sh");
    EXPECT_EQ(info("to/alloc/data/closed").st_mode & 07777U, 0500U);
    EXPECT_EQ(info("to/alloc/data/closed").st_uid, info("from/alloc/data/closed").st_uid);
    EXPECT_EQ(info("to/alloc/data/rows").st_mtime, info("from/alloc/data/rows").st_mtime);
    EXPECT_FALSE(fs::exists(root / "to/alloc/logs"));
    EXPECT_FALSE(fs::exists(root / "to/web/secrets"));
}

TEST_F(MigrationArchive, holes_are_not_sent_and_large_files_are_chunked) {
    const std::string large(std::size_t{9} << 20, 'a');
    write("from/alloc/data/large", large);
    for (const char* name : {"from/alloc/data/hole", "from/alloc/data/islands"}) {
        write(name, "");
        fs::resize_file(root / name, std::uintmax_t{3} << 30);
    }
    std::fstream islands{root / "from/alloc/data/islands", std::ios::in | std::ios::out};
    islands.seekp(std::streamoff{1} << 30) << "land";
    islands.close();
    const auto moved = move();
    ASSERT_TRUE(moved) << moved.error().message;
    EXPECT_EQ(read("to/alloc/data/large"), large);
    EXPECT_LT(sent, large.size() + (1U << 20U));
    EXPECT_LT(most, std::size_t{160} << 10) << "a stream's window";
    for (const char* name : {"to/alloc/data/hole", "to/alloc/data/islands"}) {
        EXPECT_EQ(info(name).st_size, std::int64_t{3} << 30);
        EXPECT_LT(info(name).st_blocks * 512, 1 << 20);
    }
    std::ifstream there{root / "to/alloc/data/islands"};
    std::string land(4, ' ');
    there.seekg(std::streamoff{1} << 30).read(land.data(), 4);
    EXPECT_EQ(land, "land");
}

TEST_F(MigrationArchive, escaping_symlinks_are_dropped) {
    fs::create_symlink("/etc/hostname", root / "from/web/local/host");
    fs::create_symlink("../../..", root / "from/web/local/up");
    fs::create_symlink("nowhere", root / "from/web/local/dangling");
    fs::remove_all(root / "from/alloc/data");
    fs::create_symlink("/etc", root / "from/alloc/data");
    const auto moved = move();
    ASSERT_TRUE(moved) << moved.error().message;
    EXPECT_EQ(*moved, (std::vector<std::string>{"web/local/host", "web/local/up"}));
    EXPECT_FALSE(fs::is_symlink(root / "to/web/local/host"));
    EXPECT_TRUE(fs::is_symlink(root / "to/web/local/dangling"));
    EXPECT_FALSE(fs::exists(root / "to/alloc/data")) << "a link in place of the folder";
}

// Builds a malicious archive, which no agent would send.
std::string planted(const std::string& name, const char* symlink, const char* hardlink) {
    std::string bytes(std::size_t{64} << 10, '\0');
    std::size_t used = 0;
    archive* const tar = ::archive_write_new();
    ::archive_write_set_format_pax_restricted(tar);
    ::archive_write_open_memory(tar, bytes.data(), bytes.size(), &used);
    archive_entry* const entry = ::archive_entry_new();
    const auto add = [&](const std::string& path) {
        ::archive_entry_set_pathname(entry, path.c_str());
        ::archive_entry_set_perm(entry, 0644);
        ::archive_write_header(tar, entry);
        ::archive_entry_clear(entry);
    };
    if (symlink != nullptr) {
        ::archive_entry_set_filetype(entry, AE_IFLNK);
        ::archive_entry_set_symlink(entry, symlink);
        add("folder");
    }
    ::archive_entry_set_filetype(entry, AE_IFREG);
    if (hardlink != nullptr) ::archive_entry_set_hardlink(entry, hardlink);
    add(name);
    ::archive_entry_free(entry);
    ::archive_write_free(tar);
    bytes.resize(used);
    return bytes;
}

TEST_F(MigrationArchive, nothing_is_written_out_of_the_folder) {
    write("outside", "mine");
    const std::string outside = (root / "outside").string();
    const std::string folder = root.string();
    for (auto& archive :
         {planted("../planted", nullptr, nullptr), planted(folder + "/planted", nullptr, nullptr),
          planted("folder/planted", folder.c_str(), nullptr),
          planted("web", nullptr, outside.c_str()), planted("web", nullptr, "../outside")}) {
        bool given = false;
        const auto done = unpack((root / "to").string(), [&]() -> Result<std::string> {
            return std::exchange(given, true) ? std::string{} : archive;
        });
        EXPECT_FALSE(done);
        EXPECT_FALSE(fs::exists(root / "planted"));
        fs::remove_all(root / "to");
        fs::create_directory(root / "to");
    }
    EXPECT_EQ(info("outside").st_nlink, 1U);
}

TEST_F(MigrationArchive, a_stream_error_is_returned_unchanged) {
    const auto done = unpack((root / "to").string(), []() -> Result<std::string> {
        return fail(Errc::timed_out, "the line is cut");
    });
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error(), (Error{Errc::timed_out, "the line is cut"}));
}

}  // namespace
}  // namespace drover::agent::moving
