// Tests the file API on an allocation directory that contains hostile symlinks and special files.
#include "drivers/shared/alloc_dir/alloc_files.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "tests/drivers/support.hpp"

namespace drover::drivers {
namespace {

namespace fs = std::filesystem;

class AllocFiles : public testing::Test {
protected:
    void SetUp() override {
        for (const char* one : {"alloc/data", "alloc/secrets", "web/local", "web/secrets",
                                "web/private", "web/tmp"}) {
            fs::create_directories(root() / one);
        }
        write(outside_.path() + "/passwords", "outside");
        write(root() / "web/secrets/token", "secret");
        write(root() / "web/private/key", "secret");
        write(root() / "web/local/app.conf", "port = 80\n");
    }
    [[nodiscard]] fs::path root() const { return fs::path{directory_.path()} / "one"; }
    static void write(const fs::path& path, const std::string& text) {
        std::ofstream{path, std::ios::binary} << text;
    }
    void link(const std::string& name, const std::string& target) const {
        fs::create_symlink(target, root() / name);
    }
    [[nodiscard]] Result<std::string> content(const std::string& path,
                                              const AllocFile::Range& range = {}) const {
        const auto file = AllocFile::find(root(), path);
        if (!file) return tl::unexpected{file.error()};
        auto reader = file->read(range);
        if (!reader) return tl::unexpected{reader.error()};
        std::string all;
        while (true) {
            auto part = reader->next(4);
            if (!part) return tl::unexpected{part.error()};
            if (!*part) return all;
            EXPECT_LE((*part)->bytes.size(), 4U);
            all += (*part)->bytes;
        }
    }

    TemporaryDirectory directory_;
    TemporaryDirectory outside_;
};

TEST_F(AllocFiles, ways_out_of_the_allocation_are_refused_by_name) {
    link("web/local/etc", outside_.path());
    link("web/local/file", outside_.path() + "/passwords");
    link("web/local/up", "../../../..");
    link("web/local/round", "round");
    link("web/local/absolute", root() / "web/local/app.conf");
    link("alloc/data/token", "../../web/secrets/token");
    link("alloc/data/folder", "../../web/secrets");
    link("web/local/self", "/proc/self/environ");
    struct Row {
        const char* path;
        Errc code;
        const char* told;
    };
    const Row rows[]{
        {"../two/web", Errc::permission_denied, "Path escapes the alloc directory: ../two/web"},
        {"/..", Errc::permission_denied, "Path escapes"},
        {"web/../../../etc/passwd", Errc::permission_denied, "Path escapes"},
        {"web/local/etc/passwords", Errc::permission_denied, "Path escapes"},
        {"web/local/etc", Errc::permission_denied, "Path escapes"},
        {"web/local/file", Errc::permission_denied, "web/local/file leads outside"},
        {"web/local/up/etc/passwd", Errc::permission_denied, "Path escapes"},
        {"web/local/self", Errc::permission_denied, "Path escapes"},
        {"web/local/absolute", Errc::permission_denied, "over an absolute link"},
        {"web/local/round", Errc::internal, "web/local/round"},
        {"web/secrets", Errc::permission_denied, "Reading secret file prohibited: web/secrets"},
        {"web/secrets/token", Errc::permission_denied, "Reading secret file prohibited"},
        {"/web//local/../secrets/./token", Errc::permission_denied, "prohibited"},
        {"web/private/key", Errc::permission_denied, "prohibited"},
        {"alloc/data/token", Errc::permission_denied, "prohibited: alloc/data/token"},
        {"alloc/data/folder/token", Errc::permission_denied, "prohibited"},
        {"web/nothing", Errc::not_found, "web/nothing"},
    };
    for (const Row& row : rows) {
        const auto read = content(row.path);
        ASSERT_FALSE(read) << row.path << " gave " << *read;
        EXPECT_TRUE(read.error().message.contains(row.told)) << read.error().message;
        EXPECT_EQ(read.error().code, row.code) << row.path;
    }
    EXPECT_EQ(content(std::string{"web/local/app.conf\0/x", 20}).error().code,
              Errc::invalid_argument);
}

TEST_F(AllocFiles, links_within_the_allocation_are_followed) {
    link("alloc/data/current", "../../web/local");
    EXPECT_EQ(content("alloc/data/current/app.conf").value(), "port = 80\n");
    write(root() / "alloc/secrets/plan", "not the agent's");
    EXPECT_EQ(content("alloc/secrets/plan").value(), "not the agent's");
}

TEST_F(AllocFiles, special_files_are_described_and_not_opened) {
    const std::string pipe = root() / "web/local/pipe";
    ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
    const auto file = AllocFile::find(root(), "web/local/pipe");
    ASSERT_TRUE(file);
    EXPECT_EQ(file->info()->mode, "prw-------");
    const auto reader = file->read({});
    ASSERT_FALSE(reader);
    EXPECT_TRUE(reader.error().message.contains("not a regular file"));
    // A non-blocking open for writing would succeed if the FIFO had been opened for reading.
    EXPECT_LT(::open(pipe.c_str(), O_WRONLY | O_NONBLOCK), 0);
}

TEST_F(AllocFiles, a_listing_is_sorted_and_follows_no_link) {
    link("web/local/away", "/etc");
    write(root() / "web/local/blob", std::string{"\x01\x00\x02", 3});
    ::chmod((root() / "web/local/blob").c_str(), 0640);
    ::chmod((root() / "web/tmp").c_str(), 01777);
    fs::rename(root() / "web/tmp", root() / "web/local/tmp");
    auto listing = AllocFile::find(root(), "web/local")->list();
    ASSERT_TRUE(listing);
    std::string seen;
    while (const auto one = listing->next()) {
        seen += one->mode + " " + one->name + " " + one->content_type + "\n";
        EXPECT_EQ(one->is_directory, one->name == "tmp");
    }
    EXPECT_EQ(seen.substr(seen.find("app.conf")),
              "app.conf text/plain; charset=utf-8\nLrwxrwxrwx away \n"
              "-rw-r----- blob application/octet-stream\ndtrwxrwxrwx tmp \n");
    EXPECT_FALSE(AllocFile::find(root(), "web/local/blob")->list());
}

TEST_F(AllocFiles, reads_the_requested_range) {
    write(root() / "alloc/data/text", "0123456789");
    struct Row {
        AllocFile::Range range;
        const char* text;
    };
    const Row rows[]{{{}, "0123456789"},   {{3, false, 4}, "3456"}, {{3, true, {}}, "789"},
                     {{3, true, 2}, "78"}, {{30, false, {}}, ""},   {{30, true, {}}, "0123456789"},
                     {{0, false, 0}, ""},  {{8, false, 100}, "89"}};
    for (const Row& row : rows) {
        EXPECT_EQ(content("alloc/data/text", row.range).value(), row.text)
            << row.range.offset << " " << row.range.from_end;
    }
    EXPECT_FALSE(content("alloc/data/text", {-1, false, {}}));
    EXPECT_FALSE(content("alloc/data/text", {0, false, -1}));
    EXPECT_FALSE(content("alloc/data"));
}

TEST_F(AllocFiles, follow_reports_appends_truncation_and_deletion) {
    const fs::path path = root() / "alloc/data/text";
    write(path, "one");
    auto reader = AllocFile::find(root(), "alloc/data/text")->read({0, false, {}, true});
    ASSERT_TRUE(reader);
    const auto next = [&] { return reader->next(100).value().value(); };
    EXPECT_EQ(next().bytes, "one");
    EXPECT_FALSE(reader->next(100).value());
    std::ofstream{path, std::ios::app} << "two";
    EXPECT_EQ(next().bytes, "two");
    write(path, "3");
    const FilePart cut = next();
    EXPECT_EQ(cut.event, "file truncated");
    EXPECT_EQ(cut.bytes, "3");
    fs::remove(path);
    EXPECT_EQ(next().event, "file deleted");
    EXPECT_FALSE(reader->next(100).value());
}

}  // namespace
}  // namespace drover::drivers
