// What files do on every system. `make test-windows` runs these tests under Wine too.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/path.hpp"

namespace drover::os {
namespace {

class FileContract : public testing::Test {
protected:
    FileContract() {
        make_directory(path_, 0700);
        root_ = keep(open_file(path_, O_RDONLY | only_directory));
    }
    ~FileContract() override {
        for (const int file : files_) ::close(file);
        std::error_code ignored;
        std::filesystem::remove_all(path_, ignored);
    }

    int keep(int file) {
        if (file >= 0) files_.push_back(file);
        return file;
    }
    int write(const std::string& name, const std::string& bytes, int flags = O_TRUNC) {
        const int file = keep(open_at(root_, name, O_WRONLY | O_CREAT | flags));
        EXPECT_EQ(write_some(file, bytes.data(), bytes.size()), std::ssize(bytes)) << name;
        return file;
    }
    static std::string content(int file) {
        std::string bytes(100, '\0');
        bytes.resize(
            static_cast<std::size_t>(std::max<ssize_t>(read_at(file, bytes.data(), 100, 0), 0)));
        return bytes;
    }
    std::string content(const std::string& name) {
        return content(keep(open_at(root_, name, O_RDONLY)));
    }
    // Returns the errno of a failure, or 0.
    int error_of(int file) { return keep(file) < 0 ? errno : 0; }

    const std::string path_ =
        (std::filesystem::temp_directory_path() / "drover-os-").generic_string() +
        std::to_string(::getpid());
    std::vector<int> files_;
    int root_{};
};

TEST_F(FileContract, bytes_are_not_translated_and_appends_go_to_the_end) {
    write("é", "a\r\n\x1a\n");
    write("é", "z", O_APPEND);
    EXPECT_EQ(content("é"), "a\r\n\x1a\nz");
    EXPECT_EQ(names_in(root_), std::vector<std::string>{"é"});
    write("é", "new");
    EXPECT_EQ(content("é"), "new");
}

TEST_F(FileContract, the_standard_library_means_the_same_files) {
    const std::string name = "aé€😀z";
    write(name, "");
    EXPECT_TRUE(std::filesystem::exists(path_ + "/" + name));
    EXPECT_EQ(std::filesystem::path{name}.string(), name);
    EXPECT_TRUE(std::ifstream{path_ + "/" + name}.is_open());
}

TEST_F(FileContract, failures_have_the_usual_numbers) {
    const int file = write("file", "");
    ASSERT_TRUE(make_directory_at(root_, "folder", 0700));
    EXPECT_EQ(error_of(open_at(root_, "missing", O_RDONLY)), ENOENT);
    EXPECT_EQ(error_of(open_at(root_, "file", O_WRONLY | O_CREAT | O_EXCL)), EEXIST);
    EXPECT_EQ(error_of(open_at(root_, "file", O_RDONLY | only_directory)), ENOTDIR);
    EXPECT_EQ(error_of(open_at(root_, "folder", O_WRONLY)), EISDIR);
    EXPECT_TRUE(!make_directory_at(root_, "folder", 0700) && errno == EEXIST);
    EXPECT_TRUE(!remove_at(root_, "folder") && errno == EISDIR);
    EXPECT_TRUE(!names_in(file) && errno == ENOTDIR);
}

TEST_F(FileContract, an_open_file_can_be_renamed_and_synced) {
    ::close(open_at(root_, "old", O_WRONLY | O_CREAT));
    const int draft = write("draft", "new");
    EXPECT_EQ(path_of(draft), path_of(root_) + "/draft");
    ASSERT_TRUE(rename_at(root_, "draft", root_, "old"));
    EXPECT_TRUE(sync_file(draft) && sync_file(root_));
    EXPECT_EQ(content(keep(reopen_for_reading(keep(open_at(root_, "old", only_path))))), "new");
    EXPECT_TRUE(is_absolute(path_of(draft)));
}

TEST_F(FileContract, a_directory_replaces_only_an_empty_one) {
    for (const char* name : {"a", "empty", "full"})
        ASSERT_TRUE(make_directory_at(root_, name, 0700));
    write("full/file", "kept");
    EXPECT_FALSE(rename_at(root_, "a", root_, "full"));
    EXPECT_TRUE(rename_at(root_, "a", root_, "empty"));
    EXPECT_EQ(content("full/file"), "kept");
}

TEST_F(FileContract, no_path_leaves_the_directory_that_it_is_opened_beneath) {
    ASSERT_TRUE(make_directory_at(root_, "in", 0700) && make_directory_at(root_, "in/deep", 0700));
    write("outside", "secret");
    const int in = keep(open_at(root_, "in", O_RDONLY | only_directory));
    EXPECT_EQ(error_of(open_beneath(in, "deep/..", only_path)), 0);
    for (const std::string& path : std::vector<std::string>{
             "../outside", "deep/../../outside", "..\\outside", path_ + "/outside", "../in/deep"})
        EXPECT_NE(error_of(open_beneath(in, path, O_RDONLY)), 0) << path;
}

TEST_F(FileContract, a_lock_lasts_until_its_descriptor_is_closed) {
    write("lock", "readable");
    const int holder = open_at(root_, "lock", O_RDWR), other = keep(open_at(root_, "lock", O_RDWR));
    EXPECT_FALSE(is_locked(other));
    ASSERT_TRUE(try_lock(holder, Lock::exclusive));
    EXPECT_TRUE(is_locked(other));
    EXPECT_TRUE(!try_lock(other, Lock::shared) && errno == EAGAIN);
    EXPECT_EQ(content(other), "readable");
    ::close(holder);
    EXPECT_TRUE(try_lock(other, Lock::exclusive));
}

TEST_F(FileContract, the_status_has_sizes_beyond_32_bits_and_the_time_that_was_set) {
    const int file = write("large", "");
    constexpr std::int64_t size = std::int64_t{5} << 30;
    constexpr WallTime time{1'700'000'000'123'456'700};
    ASSERT_TRUE(resize_file(file, size) && set_modified(file, time));
    const FileStatus status = status_at(root_, "large", no_follow).value();
    EXPECT_TRUE(status.is_regular());
    EXPECT_EQ(status.size, size);
    EXPECT_EQ(status.modified.value(), time.value());
    EXPECT_NE(status.inode, status_of(root_)->inode);
}

}  // namespace
}  // namespace drover::os
