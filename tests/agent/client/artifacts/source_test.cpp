// Tests the parser for an artifact's `source`.
#include "agent/client/artifacts/getter/source.hpp"

#include <gtest/gtest.h>

#include "agent/client/artifacts/getter/url_text.hpp"

namespace drover::agent::fetch {
namespace {

using Kind = Source::Kind;

TEST(Source, parses_the_common_forms) {
    struct Row {
        const char* text;
        Kind kind;
        const char* url;
        const char* folder;
    };
    for (const auto& [text, kind, url, folder] : {
             Row{"https://a.org/x.zip", Kind::http, "https://a.org/x.zip", ""},
             Row{"http://a.org/x.tgz//in/it?a=1&archive=tgz", Kind::http, "http://a.org/x.tgz?a=1",
                 "in/it"},
             Row{"git::https://a.org/r.git", Kind::git, "https://a.org/r.git", ""},
             Row{"github.com/owner/repo", Kind::git, "https://github.com/owner/repo", ""},
             Row{"github.com/owner/repo//sub?ref=v1", Kind::git, "https://github.com/owner/repo",
                 "sub"},
             Row{"github.com/owner/repo/sub/dir", Kind::git, "https://github.com/owner/repo",
                 "sub/dir"},
             Row{"git@github.com:owner/repo.git", Kind::git, "ssh://git@github.com/owner/repo.git",
                 ""},
             Row{"git::ssh://git@a.org/r.git?sshkey=YQ%3D%3D", Kind::git, "ssh://git@a.org/r.git",
                 ""},
             Row{"s3::https://s3.eu-west-1.amazonaws.com/b/k", Kind::http,
                 "https://s3.eu-west-1.amazonaws.com/b/k", ""},
             Row{"b.s3.amazonaws.com/k", Kind::http, "https://b.s3.amazonaws.com/k", ""},
             Row{"s3://b.s3.amazonaws.com/k", Kind::http, "https://b.s3.amazonaws.com/k", ""},
             Row{"http://[::1]:8080/a::b", Kind::http, "http://[::1]:8080/a::b", ""},
             Row{"HTTP://u:p@x@a.org/a b/ü%2F#top", Kind::http,
                 "http://u:p%40x@a.org/a%20b/%C3%BC%2F", ""},
             Row{"http://a.org/x.tgz//app-*?a=b c", Kind::http, "http://a.org/x.tgz?a=b%20c",
                 "app-*"},
             Row{"git://a.org/r.git", Kind::git, "git://a.org/r.git", ""},
             Row{"git::me@a.org:r.git//sub", Kind::git, "ssh://me@a.org/r.git", "sub"},
             Row{"local/a b.zip", Kind::local, "local/a b.zip", ""},
             Row{"file:///srv/a", Kind::local, "/srv/a", ""},
             Row{"local/a.zip", Kind::local, "local/a.zip", ""},
         }) {
        const auto source = parse_source(text, {});
        ASSERT_TRUE(source) << text << ": " << source.error().message;
        EXPECT_EQ(source->kind, kind) << text;
        EXPECT_EQ(kind == Kind::local ? source->url : escaped_url(source->url), url) << text;
        EXPECT_EQ(source->folder, folder) << text;
    }
}

TEST(Source, options_come_from_the_query_or_the_options_block) {
    const auto source = parse_source("https://u:secret@a.org/x.bin?token=abc&checksum=md5:1",
                                     {{"filename", "tool"}, {"archive", "false"}});
    ASSERT_TRUE(source);
    EXPECT_EQ(source->checksum, "md5:1");
    EXPECT_EQ(source->archive, "false");
    EXPECT_EQ(source->name(), "tool");
    EXPECT_EQ(source->url, "https://u:secret@a.org/x.bin?token=abc");
    EXPECT_EQ(source->shown(), "https://a.org/x.bin");
    const auto clone = parse_source("git::https://a.org/r", {{"depth", "1"}, {"ref", "main"}});
    ASSERT_TRUE(clone);
    EXPECT_EQ(clone->depth, 1U);
    EXPECT_EQ(clone->ref, "main");
}

TEST(Source, an_option_replaces_the_parameter_of_its_name) {
    EXPECT_EQ(parse_source("https://a.org/x?a=1&b=1", {{"a", "2"}}).value().url,
              "https://a.org/x?b=1&a=2");
}

TEST(Source, messages_keep_the_spelling_of_the_job) {
    EXPECT_EQ(parse_source("https://u:p@x@a.org/ü:b c", {})->shown(), "https://a.org/ü:b c");
}

TEST(Source, a_plus_sign_stays_in_the_name_of_a_file) {
    EXPECT_EQ(parse_source("https://a.org/app-1.2+7%20b.jar", {})->name(), "app-1.2+7 b.jar");
}

TEST(Source, the_region_of_an_object_follows_from_its_host_or_an_option) {
    for (const auto& [text, region] : {std::pair{"b.s3.amazonaws.com/k", "us-east-1"},
                                       {"s3-eu-west-1.amazonaws.com/b/k", "eu-west-1"},
                                       {"my.b.s3.eu-west-2.amazonaws.com/k", "eu-west-2"},
                                       {"s3::http://a.org:9000/b/k", "us-east-1"},
                                       {"s3::http://a.org:9000/b/k?region=auto", "auto"}}) {
        EXPECT_EQ(parse_source(text, {}).value().s3.value().region, region) << text;
    }
}

TEST(Source, errors_name_the_valid_forms) {
    for (const auto& [text, part] : std::initializer_list<std::pair<std::string, std::string>>{
             {"", "is no URL"},
             {"https://a.org/a\nb", "one line"},
             {"hg::https://a.org/r", "git::"},
             {"ftp://a.org/x", "ftp://"},
             {"git::file:///etc", "named by a URL"},
             {"git::/etc", "named by a URL"},
             {"git::https://a.org/r?ref=--upload-pack=x", "ref"},
             {"git::https://a.org/r?depth=x", "depth"},
             {"https://a.org/x?filename=../a", "filename"},
             {"s3::https://s3.amazonaws.com/b/k?aws_access_key_id=a", "signed"},
             {"s3::https://a.org/b/k?aws_profile=a", "aws_access_key_id"},
             {"s3::https://a.org/b/k?aws_access_token=a%0D%0Ab", "aws_access_token must be"},
             {"s3::bucket/key", "s3::https://"},
         }) {
        const auto source = parse_source(text, {});
        ASSERT_FALSE(source) << text;
        EXPECT_TRUE(source.error().message.contains(part))
            << text << ": " << source.error().message;
    }
}

}  // namespace
}  // namespace drover::agent::fetch
