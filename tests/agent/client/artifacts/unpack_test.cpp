// Tests that an untrusted archive cannot write outside its directory or create setuid files.
#include <archive.h>
#include <archive_entry.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "agent/client/artifacts/getter/steps.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent::fetch {
namespace {

namespace fs = std::filesystem;

struct Entry {
    std::string path;
    unsigned type = AE_IFREG;
    unsigned mode = 0644;
    std::string link{};
};

class Unpack : public testing::Test {
protected:
    Unpack() {
        request_.unpacked_bytes_max = 1000;
        request_.unpacked_files_max = 5;
    }

    // Unpacks an archive of these entries, and returns the error, or an empty string on success.
    std::string problem(const std::vector<Entry>& entries) {
        fs::remove_all(root_ / "out");
        fs::create_directory(root_ / "out");
        archive* const to = ::archive_write_new();
        ::archive_write_add_filter_gzip(to);
        ::archive_write_set_format_pax_restricted(to);
        ::archive_write_open_filename(to, (root_ / "a").c_str());
        for (const Entry& one : entries) {
            archive_entry* const entry = ::archive_entry_new();
            ::archive_entry_set_pathname(entry, one.path.c_str());
            ::archive_entry_set_filetype(entry, one.type);
            ::archive_entry_set_perm(entry, static_cast<mode_t>(one.mode));
            if (one.type == AE_IFLNK)
                ::archive_entry_set_symlink(entry, one.link.c_str());
            else if (!one.link.empty())
                ::archive_entry_set_hardlink(entry, one.link.c_str());
            const std::string text = one.path;
            const bool has_text = one.type == AE_IFREG && one.link.empty();
            if (has_text) ::archive_entry_set_size(entry, static_cast<la_int64_t>(text.size()));
            ::archive_write_header(to, entry);
            if (has_text) ::archive_write_data(to, text.data(), text.size());
            ::archive_entry_free(entry);
        }
        ::archive_write_free(to);
        try {
            unpack(request_, "tar.gz", (root_ / "a").string(), (root_ / "out").string(), "a");
            inspect(request_, (root_ / "out").string());
        } catch (const Failure& failure) {
            return failure.message;
        }
        return {};
    }

    const io::TemporaryDirectory folder_;
    const fs::path root_ = folder_.path();
    FetchRequest request_;
};

TEST_F(Unpack, unpacks_files_directories_and_internal_links) {
    EXPECT_EQ(problem({{"./d/", AE_IFDIR, 0755},
                       {"d/tool", AE_IFREG, 04755},
                       {"link", AE_IFLNK, 0777, "d/tool"},
                       {"same", AE_IFREG, 0644, "d/tool"}}),
              "");
    struct stat info{};
    ASSERT_EQ(::stat((root_ / "out" / "link").c_str(), &info), 0);
    EXPECT_EQ(info.st_mode & 07777U, 0755U);
    EXPECT_TRUE(fs::exists(root_ / "out" / "same"));
}

TEST_F(Unpack, escaping_paths_and_links_are_rejected) {
    const fs::path outside = root_ / "outside";
    EXPECT_NE(problem({{"../outside"}}), "");
    EXPECT_NE(problem({{"a/../../outside"}}), "");
    EXPECT_NE(problem({{outside.string()}}), "");
    EXPECT_NE(problem({{"l", AE_IFLNK, 0777, "/etc"}}), "");
    EXPECT_NE(problem({{"l", AE_IFLNK, 0777, ".."}}), "");
    EXPECT_NE(problem({{"l", AE_IFLNK, 0777, ".."}, {"l/outside"}}), "");
    EXPECT_NE(problem({{"h", AE_IFREG, 0644, "../../etc/passwd"}}), "");
    // Each link alone stays inside the directory, but the chain of both escapes.
    EXPECT_NE(problem({{"x/y/", AE_IFDIR, 0755},
                       {"x/y/up", AE_IFLNK, 0777, "../.."},
                       {"x/y/out", AE_IFLNK, 0777, "up/.."}}),
              "");
    EXPECT_FALSE(fs::exists(outside));
}

TEST_F(Unpack, devices_and_oversized_archives_are_rejected) {
    EXPECT_NE(problem({{"null", AE_IFCHR, 0666}}), "");
    EXPECT_NE(problem({{"pipe", AE_IFIFO, 0666}}), "");
    EXPECT_NE(problem({{"1"}, {"2"}, {"3"}, {"4"}, {"5"}, {"6"}}), "");
    request_.unpacked_bytes_max = 5;
    EXPECT_NE(problem({{"123"}, {"456"}}), "");
}

}  // namespace
}  // namespace drover::agent::fetch
