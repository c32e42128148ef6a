// Runs complete downloads for go-getter's source syntax, and checks the resulting files or errors.
#include <archive.h>
#include <archive_entry.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <set>
#include <sstream>

#include "agent/client/artifacts/getter/proxy.hpp"
#include "agent/client/artifacts/getter/steps.hpp"
#include "engine/base/strings.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "tests/agent/client/artifacts/file_server.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent::fetch {
namespace {

namespace fs = std::filesystem;
using Texts = std::map<std::string, std::string>;

constexpr const char* md5_of_hello = "5d41402abc4b2a76b9719d911017c592";

std::string packed(int format, int filter, const Texts& files) {
    std::string bytes(1U << 16U, '\0');
    std::size_t used = 0;
    archive* const to = ::archive_write_new();
    ::archive_write_set_format(to, format);
    ::archive_write_add_filter(to, filter);
    if (format == ARCHIVE_FORMAT_ZIP) ::archive_write_set_options(to, "zip:compression=store");
    ::archive_write_set_bytes_in_last_block(to, 1);
    ::archive_write_open_memory(to, bytes.data(), bytes.size(), &used);
    for (const auto& [path, text] : files) {
        archive_entry* const entry = ::archive_entry_new();
        ::archive_entry_set_pathname(entry, path.c_str());
        ::archive_entry_set_mode(entry, AE_IFREG | 0644);
        ::archive_entry_set_size(entry, static_cast<la_int64_t>(text.size()));
        ::archive_write_header(to, entry);
        ::archive_write_data(to, text.data(), text.size());
        ::archive_entry_free(entry);
    }
    ::archive_write_free(to);
    bytes.resize(used);
    return bytes;
}

std::string tar_of(const Texts& files, int filter = ARCHIVE_FILTER_GZIP) {
    return packed(ARCHIVE_FORMAT_TAR_PAX_RESTRICTED, filter, files);
}

std::string gzip_of(const std::string& text) {
    return packed(ARCHIVE_FORMAT_RAW, ARCHIVE_FILTER_GZIP, {{"x", text}});
}

// Builds a zip in which every name is flagged as UTF-8 (bit 11 of the flags, in both headers).
std::string zip_of(const Texts& files) {
    std::string bytes = packed(ARCHIVE_FORMAT_ZIP, ARCHIVE_FILTER_NONE, files);
    for (const auto& [mark, offset] : {std::pair{"PK\3\4", 7U}, std::pair{"PK\1\2", 9U}}) {
        for (auto at = bytes.find(mark); at != std::string::npos; at = bytes.find(mark, at + 1))
            bytes[at + offset] = 8;
    }
    return bytes;
}

std::string text_of(const fs::path& file) {
    std::ostringstream text;
    text << std::ifstream{file}.rdbuf();
    return text.str();
}

testing::AssertionResult has(const std::string& text, const std::string& part) {
    if (text.contains(part)) return testing::AssertionSuccess();
    return testing::AssertionFailure() << text;
}

class Forms : public testing::Test {
protected:
    Forms() {
        request_.download_bytes_max = request_.unpacked_bytes_max = 1'000'000;
        request_.unpacked_files_max = 100;
        clear_variables();
    }
    ~Forms() override {
        fs::current_path(before_);
        clear_variables();
    }
    static void clear_variables() {
        for (const char* name : {"HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "https_proxy",
                                 "NO_PROXY", "no_proxy", "GIT_SSH_COMMAND"})
            ::unsetenv(name);
    }

    // Runs the download, and returns "path=content" for every file, or the error.
    std::string result(const std::string& source, const Texts& options = {}, Mode mode = {}) {
        const fs::path work = folder_.path() / std::to_string(++count_);
        fs::create_directory(work);
        fs::current_path(work);
        request_.source = source;
        request_.options = options;
        request_.mode = mode;
        try {
            fetch(request_, "the user's host keys");
        } catch (const Failure& failure) {
            return "error: " + failure.message;
        }
        std::set<std::string> files;
        for (const auto& one : fs::recursive_directory_iterator{"out"}) {
            if (one.is_regular_file())
                files.insert(one.path().native().substr(4) + "=" + text_of(one.path()));
        }
        return joined(files, " ");
    }

    FileServer server_;
    io::TemporaryDirectory folder_;
    fs::path before_ = fs::current_path();
    FetchRequest request_;
    int count_ = 0;
};

TEST_F(Forms, non_ascii_names_are_kept_and_no_file_is_silently_dropped) {
    const Texts files{{"a", "1"}, {"grüße", "2"}, {"日本/x", "3"}};
    EXPECT_EQ(result(server_.serve("/n.zip", zip_of(files))), "a=1 grüße=2 日本/x=3");
    EXPECT_EQ(result(server_.serve("/n.tgz", tar_of(files))), "a=1 grüße=2 日本/x=3");
    EXPECT_EQ(result(server_.serve("/n.tgz", tar_of({{"gr\xfcn", "1"}}))), "gr\xfcn=1");
    EXPECT_TRUE(has(result(server_.serve("/n.zip", zip_of({{"gr\xfcn", "1"}}))), "UTF-8"));
}

TEST_F(Forms, a_damaged_or_empty_archive_is_refused) {
    std::string zip = zip_of({{"a", "right"}});
    zip.replace(zip.find("right"), 5, "wrong");
    EXPECT_TRUE(has(result(server_.serve("/a.zip", zip)), "CRC"));
    EXPECT_TRUE(has(result(server_.serve("/a.tgz", "")), "is empty"));
    EXPECT_TRUE(has(result(server_.serve("/a.tgz", tar_of({}))), "is empty"));
}

TEST_F(Forms, the_archive_option_overrides_the_url_extension) {
    for (const auto& [kind, filter] : {std::pair{"tgz", ARCHIVE_FILTER_GZIP},
                                       {"tar.gz", ARCHIVE_FILTER_GZIP},
                                       {"tbz2", ARCHIVE_FILTER_BZIP2},
                                       {"txz", ARCHIVE_FILTER_XZ},
                                       {"tzst", ARCHIVE_FILTER_ZSTD}}) {
        EXPECT_EQ(result(server_.serve("/x", tar_of({{"a", "1"}}, filter)), {{"archive", kind}}),
                  "a=1");
    }
    const std::string plain = server_.serve("/x.zip", "hello");
    for (const char* no : {"false", "False", "0", "true", "rar"})
        EXPECT_EQ(result(plain, {{"archive", no}}), "x.zip=hello");
    EXPECT_EQ(result(server_.serve("/h", "hello"), {{"filename", "d/n.zip"}}), "d/n.zip=hello");
    EXPECT_EQ(result(server_.serve("/x.tgz", tar_of({{"a", "1"}})), {{"filename", "n"}}), "a=1");
    const std::string inner = gzip_of("hello");
    EXPECT_EQ(result(server_.serve("/h.gz", inner)), "h=hello");
    EXPECT_EQ(result(server_.serve("/h.gz", gzip_of(inner))), "h=" + inner);
    EXPECT_EQ(result(server_.serve("/h.gz", gzip_of(""))), "h=");
}

TEST(ArtifactInAJob, an_unknown_kind_of_archive_gets_a_warning) {
    const auto warns = [](const std::string& source, const char* option = nullptr) {
        schema::Job job;
        auto& artifact = *job.add_task_groups()->add_tasks()->add_artifacts();
        artifact.set_getter_source(source);
        if (option != nullptr) {
            artifact.add_getter_options()->set_key("archive");
            artifact.mutable_getter_options(0)->set_value(option);
        }
        jobspec::canonicalise(job);
        return has(jobspec::warning_text(jobspec::validate(job).warnings), "is not unpacked");
    };
    EXPECT_TRUE(warns("http://a/x", "true"));
    EXPECT_TRUE(warns("http://a/x?a=1&archive=rar&b=2"));
    EXPECT_FALSE(warns("http://a/x?archive=txz&b=2"));
    EXPECT_FALSE(warns("http://a/x?archive=rar", "false"));
    EXPECT_FALSE(warns("http://a/x", "${meta.kind}"));
}

TEST_F(Forms, a_subdirectory_pattern_must_match_one_directory) {
    const std::string one = server_.serve("/1.tgz", tar_of({{"app-1/a", "1"}, {"app-1/b/c", "2"}}));
    EXPECT_EQ(result(one + "//*"), "a=1 b/c=2");
    EXPECT_EQ(result(one + "//app-[0-9]/b/"), "c=2");
    EXPECT_EQ(result(one + "//*/b/../b"), "c=2");
    EXPECT_TRUE(has(result(one + "//*/a"), "there is no folder"));
    EXPECT_TRUE(has(result(one + "//*/../.."), "within it"));
    const std::string two = server_.serve("/2.tgz", tar_of({{"[a]/x", "1"}, {"a/x", "2"}}));
    EXPECT_TRUE(has(result(two + "//*"), "matches 2 entries"));
    EXPECT_EQ(result(two + "//[a]"), "x=1");
}

TEST_F(Forms, the_mode_file_takes_the_only_file_at_any_depth) {
    EXPECT_EQ(result(server_.serve("/1.zip", zip_of({{"d/a", "1"}})), {}, Mode::file), "a=1");
    const std::string two = server_.serve("/2.zip", zip_of({{"d/a", "1"}, {"d/b", "2"}}));
    EXPECT_TRUE(has(result(two, {}, Mode::file), "it holds 2 files"));
}

TEST_F(Forms, a_gzip_encoding_is_removed_within_the_limit_and_other_labels_are_ignored) {
    const std::string gzip = gzip_of("hello"), url = server_.serve("/h", gzip, "gzip");
    EXPECT_EQ(result(url, {{"checksum", md5_of_hello}}), "h=hello");
    EXPECT_TRUE(has(server_.last_request(), "Accept-Encoding: gzip"));
    std::ofstream{"as-it-came"} << gzip;
    EXPECT_EQ(result(url, {{"checksum", digits_of_file("sha1", "as-it-came")}}), "h=" + gzip);
    EXPECT_EQ(result(server_.serve("/odd", "hello", "UTF-8")), "odd=hello");
    EXPECT_TRUE(has(result(server_.serve("/cut", gzip.substr(0, 14), "gzip")), "cut short"));
    EXPECT_TRUE(has(result(server_.serve("/big", gzip_of(std::string(2'000'000, 'a')), "gzip")),
                    "http_max_size"));
    request_.headers = {{"accept-encoding", "gzip"}};
    EXPECT_EQ(result(url), "h=" + gzip);
}

TEST_F(Forms, blanks_are_escaped_and_headers_are_sent_as_written) {
    server_.serve("/a%20b", "hello");
    request_.headers = {{"X-Empty", ""}};
    EXPECT_EQ(result(server_.url() + "/a b#part"), "a b=hello");
    EXPECT_TRUE(has(server_.last_request(), "X-Empty:"));
    request_.headers = {{"X-Two", "a\nb"}};
    EXPECT_TRUE(has(result(server_.url() + "/a b"), "one line"));
}

TEST_F(Forms, a_list_of_checksums_is_read_in_both_styles) {
    const std::string url = server_.serve("/d/h", "hello"), sum = md5_of_hello;
    const std::string other(32, '0');
    const auto with = [&](const std::string& list) {
        return result(url, {{"checksum", "file:" + server_.serve("/sums", list)}});
    };
    for (const std::string& list : {sum, sum + "\th\r\n", other + "  hh\n" + sum + " *./h\n",
                                    "MD5 (./h) = " + sum, other + "  e/h\n" + sum + "  d/h\n"})
        EXPECT_EQ(with(list), "h=hello") << list;
    EXPECT_TRUE(has(with(sum + "  other"), "does not name it"));
    EXPECT_TRUE(has(with(other + "  h"), "its checksum is " + sum));
    EXPECT_EQ(result(url, {{"checksum", "MD5:" + sum}}), "h=hello");
    EXPECT_TRUE(has(result("git::" + url, {{"checksum", sum}}), "has no checksum"));
}

TEST_F(Forms, upper_case_http_proxy_is_used_except_for_loopback_and_no_proxy) {
    ::setenv("HTTP_PROXY", server_.url().c_str(), 1);
    server_.serve("http://files.invalid/h", "by proxy");
    EXPECT_EQ(result("http://files.invalid/h"), "h=by proxy");
    EXPECT_EQ(result(server_.serve("/h", "direct")), "h=direct");
    ::setenv("NO_PROXY", "a:80, b:81,*.c,[fd00::1]:80,fd00::2,10.0.0.0/8", 1);
    EXPECT_EQ(hosts_without_proxy("http://a/"),
              "localhost,127.0.0.0/8,::1,a,.c,fd00::1,fd00::2,10.0.0.0/8");
    ::setenv("NO_PROXY", "a,*", 1);
    EXPECT_EQ(hosts_without_proxy("http://a/"), "*");
}

TEST_F(Forms, ssh_accepts_only_known_host_engines) {
    if (std::system("git --version >/dev/null 2>&1") != 0) GTEST_SKIP() << "git is not installed";
    const fs::path script = folder_.path() / "ssh", words = folder_.path() / "words";
    std::ofstream{script} << "echo \"$@\" > " << words
                          << "; printf 'Host key verification failed.\\r\\n' >&2; exit 255\n";
    ::setenv("GIT_SSH_COMMAND", ("sh " + script.native()).c_str(), 1);
    EXPECT_TRUE(has(result("git@repository.invalid:r.git"), "add it to /etc/ssh/ssh_known_hosts"));
    EXPECT_TRUE(has(text_of(words), "StrictHostKeyChecking=yes"));
    EXPECT_EQ(text_of("known_hosts"), "the user's host keys");
}

}  // namespace
}  // namespace drover::agent::fetch
