#include "agent/client/artifacts/getter/source.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include "agent/client/artifacts/getter/url_text.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent::fetch {
namespace {

tl::unexpected<Error> refuse(const std::string& why) { return fail(Errc::invalid_argument, why); }

using Options = std::vector<std::pair<std::string, std::string>>;

// Moves the getter's own options from the query into `source`, and returns the options that go to
// the server.
Result<Options> take_options(Source& source, const std::map<std::string, std::string>& more) {
    Options all;
    for (std::string rest = cut_off(source.url, '?'); !rest.empty();) {
        std::string key = std::move(rest);
        rest = cut_off(key, '&');
        const std::string value = cut_off(key, '=');
        all.emplace_back(decode_query(key), decode_query(value));
    }
    std::erase_if(all, [&](const auto& one) { return more.contains(one.first); });
    all.insert(all.end(), more.begin(), more.end());
    Options query;
    const bool git = source.kind == Source::Kind::git;
    for (auto& [key, value] : all) {
        if (key == "checksum")
            source.checksum = value;
        else if (key == "archive")
            source.archive = value;
        else if (key == "filename")
            source.file_name = value;
        else if (git && key == "ref")
            source.ref = value;
        else if (git && key == "sshkey")
            source.ssh_key = value;
        else if (git && key == "depth") {
            const auto* const end = value.data() + value.size();
            if (std::from_chars(value.data(), end, source.depth).ptr != end || value.empty())
                return refuse("depth \"" + value + "\" is no number");
        } else {
            query.emplace_back(key, value);
        }
    }
    return query;
}

// A URL with aws_* options is always treated as S3, so that credentials are never sent in a query.
Result<void> add_query(Source& source, const Options& query) {
    const bool has_credentials =
        std::ranges::any_of(query, [](const auto& one) { return one.first.starts_with("aws_"); });
    if (source.s3 || has_credentials) {
        if (source.kind != Source::Kind::http)
            return refuse("an object of S3 is named by a URL, as s3::https://host/bucket/key");
        // the last duplicate wins
        std::map<std::string, std::string> named{query.rbegin(), query.rend()};
        auto access = take_s3_access(source.url, named);
        if (!access) return tl::unexpected{access.error()};
        source.s3 = std::move(*access);
        source.url = canonical_s3_url(source.url, named);
        return {};
    }
    char separator = '?';
    for (const auto& [key, value] : query) {
        source.url += separator + percent_encoded(key, "/:") + "=" + percent_encoded(value, "/:");
        separator = '&';
    }
    return {};
}

// Splits off the subdirectory after the second "//", as in "https://host/repo.git//folder".
void take_folder(Source& source) {
    const std::size_t scheme = source.url.find("://");
    const std::size_t from = scheme == std::string::npos ? 0 : scheme + 3;
    const std::size_t at = source.url.find("//", from);
    if (at == std::string::npos) return;
    source.folder = source.url.substr(at + 2);
    source.url.erase(at);
}

// Returns true for an scp-style address such as "user@host:path".
bool is_scp_address(const std::string& text) {
    const std::size_t colon = text.find(':');
    return colon < text.find_first_of("/?") && text.find('@') < colon;
}

bool stays_within(const std::string& name) {
    const std::string path = "/" + name + "/";
    return !path.contains("//") && !path.contains("/./") && !path.contains("/../") &&
           !path.contains('\0');
}

Result<std::string> without_kind(std::string text, Source& source) {
    const std::size_t colons = text.find("::");
    const std::string forced = colons < text.find_first_of("/[?") ? text.substr(0, colons) : "";
    if (!forced.empty()) text.erase(0, colons + 2);
    if (forced == "git")
        source.kind = Source::Kind::git;
    else if (forced == "hg" || forced == "gcs")
        return refuse(forced + ":: is not known here; write an https:// URL, or git::");
    else if (!forced.empty() && forced != "s3" && forced != "http" && forced != "https")
        return refuse("\"" + forced + "::\" is not known; it can be git:: or s3::");
    for (const std::string host : {"github.com/", "gitlab.com/", "bitbucket.org/"}) {
        if (!text.starts_with(host)) continue;
        source.kind = Source::Kind::git;
        // The first two path segments are the owner and the repository. The rest is a subdirectory.
        const std::size_t query = std::min(text.find('?'), text.size());
        std::size_t slash = text.find('/', host.size());
        slash = slash == std::string::npos ? slash : text.find('/', slash + 1);
        if (slash < query && text.compare(slash, 2, "//") != 0) text.insert(slash, "/");
        text.insert(0, "https://");
    }
    if (text.starts_with("git://")) source.kind = Source::Kind::git;
    if (text.starts_with("git@") || (forced == "git" && is_scp_address(text))) {
        source.kind = Source::Kind::git;
        if (is_scp_address(text)) text[text.find(':')] = '/';
        text.insert(0, "ssh://");
    }
    if (forced == "s3" || text.starts_with("s3://") || names_s3(text)) source.s3.emplace();
    if (text.starts_with("s3://")) text.replace(0, 2, "https");
    if (names_s3(text)) text.insert(0, "https://");
    return text;
}

}  // namespace

Result<Source> parse_source(std::string text, const std::map<std::string, std::string>& options) {
    Source source;
    if (text.find_first_of(std::string_view{"\r\n\t\0", 4}) != std::string::npos || text.empty())
        return refuse(drover::quoted(without_secrets(text)) + " is no URL; write one on one line");
    auto plain = without_kind(std::move(text), source);
    if (!plain) return tl::unexpected{plain.error()};
    source.url = std::move(*plain);
    if (source.url.starts_with("file://")) source.url.erase(0, 7);
    const std::size_t colon = source.url.find("://");
    const std::string scheme =
        colon == std::string::npos ? "" : ascii_lower(source.url.substr(0, colon));
    source.url.replace(0, scheme.size(), scheme);
    const bool web = scheme == "http" || scheme == "https";
    const bool git = source.kind == Source::Kind::git;
    if (scheme.empty()) {
        if (git) return refuse("a repository is named by a URL, as https://host/repository.git");
        source.kind = Source::Kind::local;
    } else if (!web && (!git || (scheme != "ssh" && scheme != "git"))) {
        return refuse(scheme + ":// is not known here; write http://, https:// or git::");
    }
    // A URL fragment is not sent, except for S3, where an object key may contain "#".
    if (web && !source.s3) source.url.resize(std::min(source.url.find('#'), source.url.size()));
    const auto query = take_options(source, options);
    if (!query) return tl::unexpected{query.error()};
    take_folder(source);
    if (source.url.contains("://")) source.folder = percent_decoded_leniently(source.folder);
    if (auto added = add_query(source, *query); !added) return tl::unexpected{added.error()};
    if (source.ref.starts_with('-')) return refuse("ref \"" + source.ref + "\" names no version");
    const std::string& name = source.file_name;
    if (!name.empty() && !stays_within(name))
        return refuse("filename " + drover::quoted(name) + " must be a path below the destination");
    return source;
}

std::string without_secrets(const std::string& url) {
    std::string text = url.substr(0, url.find('?'));
    const std::size_t from = text.find("://");
    const std::size_t host = from == std::string::npos ? 0 : from + 3;
    const std::size_t at = text.rfind('@', text.find('/', host));
    if (at != std::string::npos && at > host) text.erase(host, at + 1 - host);
    return text;
}

std::string Source::name() const { return file_name.empty() ? name_in_url(url) : file_name; }

std::string archive_kind(const std::string& name) {
    constexpr std::array<std::pair<std::string_view, std::string_view>, 14> endings{{
        {".tar.gz", "tar.gz"},
        {".tgz", "tar.gz"},
        {".tar.bz2", "tar.bz2"},
        {".tbz2", "tar.bz2"},
        {".tar.xz", "tar.xz"},
        {".txz", "tar.xz"},
        {".tar.zst", "tar.zst"},
        {".tzst", "tar.zst"},
        {".tar", "tar"},
        {".zip", "zip"},
        {".gz", "gz"},
        {".bz2", "bz2"},
        {".xz", "xz"},
        {".zst", "zst"},
    }};
    for (const auto& [ending, kind] : endings) {
        if (name.ends_with(ending)) return std::string{kind};
    }
    return {};
}

}  // namespace drover::agent::fetch
