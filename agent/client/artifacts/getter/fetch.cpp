// The getter's main program: reads the request, runs the steps and prints the outcome.

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <ranges>

#include "agent/client/artifacts/getter/proxy.hpp"
#include "agent/client/artifacts/getter/steps.hpp"
#include "agent/client/artifacts/getter/url_text.hpp"
#include "engine/base/quoted.hpp"
#include "io/os/file_status.hpp"
#include "io/os/path.hpp"
#include "io/os/signals.hpp"

namespace drover::agent::fetch {
namespace {

namespace fs = std::filesystem;

constexpr const char* body = "body";
constexpr const char* whole = "whole";
constexpr const char* out = "out";

std::string read_all(int from) {
    std::string text;
    std::array<char, 4096> part{};
    for (;;) {
        const ssize_t got = os::read_some(from, part.data(), part.size());
        if (got < 0 && errno == EINTR) continue;
        if (got <= 0) return text;
        text.append(part.data(), static_cast<std::size_t>(got));
    }
}

void copy_local(const FetchRequest& request) {
    std::FILE* const to = std::fopen(body, "wb");
    if (to == nullptr) give_up("it could not be stored");
    std::vector<char> part(1U << 16U);
    std::int64_t left = request.download_bytes_max;
    bool stored = true;
    for (ssize_t got = 0; stored && (got = os::read_some(3, part.data(), part.size())) > 0;) {
        left -= got;
        const auto size = static_cast<std::size_t>(got);
        stored = left >= 0 && std::fwrite(part.data(), 1, size, to) == size;
    }
    if (std::fclose(to) != 0 || !stored) give_up("it could not be stored: it is too large");
}

// Returns the known_hosts file of the agent's user. It must be read before the getter is confined.
std::string own_known_hosts() {
    constexpr std::uintmax_t bytes_max = 16U << 20U;
    const std::string home = home_directory();
    if (home.empty()) return {};
    const fs::path path = fs::path{home} / ".ssh/known_hosts";
    std::error_code error;
    const std::uintmax_t size = fs::file_size(path, error);
    if (error) return {};
    std::string text(std::min(size, bytes_max), '\0');
    std::ifstream in{path, std::ios::binary};
    in.read(text.data(), static_cast<std::streamsize>(text.size()));
    text.resize(static_cast<std::size_t>(in.gcount()));
    return text;
}

// Returns the archive format, or an empty string if the file is not to be unpacked. The `filename`
// option does not affect the format.
std::string packing_of(const Source& source) {
    if (source.archive.empty()) return archive_kind(name_in_url(source.url));
    const std::string kind = archive_kind("." + source.archive);
    return !source.archive.contains('.') || source.archive == kind ? kind : "";
}

// Fetches one file from git. The URL's last segment names a file at the top level of the repository
// that the rest of the URL names.
void copy_from_repository(const FetchRequest& request, Source source,
                          const std::string& known_hosts) {
    const std::string name = name_in_url(source.url);
    check_file_names(name);
    const std::size_t slash = source.url.rfind('/', source.url.find('?'));
    if (name.ends_with(".git") || slash <= source.url.find("://") + 2)
        give_up("a repository is no file; mode must be any or dir", false);
    source.url.erase(slash, std::min(source.url.find('?'), source.url.size()) - slash);
    clone(request, source, known_hosts, "repository");
    const fs::path file = fs::path{"repository"} / name;
    if (!fs::is_regular_file(fs::symlink_status(file)))
        give_up("there is no file " + drover::quoted(name) + " in " + source.shown(), false);
    fs::rename(file, body);
    fs::remove_all("repository");
}

void get_checked_body(const FetchRequest& request, const Source& source,
                      const std::string& known_hosts) {
    const Checksum expected = expected_checksum(request, source);
    const auto sum = [&] { return digits_of_file(expected.algorithm, body); };
    if (source.kind == Source::Kind::local)
        copy_local(request);
    else if (source.kind == Source::Kind::git)
        copy_from_repository(request, source, known_hosts);
    else  // The checksum detects a .gz file that the server mislabels as gzip-encoded.
        download(request, source, body,
                 [&] { return !expected.digits.empty() && sum() == expected.digits; });
    if (expected.digits.empty()) return;
    if (const std::string found = sum(); found != expected.digits)
        give_up("its checksum is " + found + ", not " + expected.digits +
                "; it was changed, or damaged on the way");
}

void store_body(const FetchRequest& request, const Source& source) {
    const std::string kind = packing_of(source), name = source.name();
    check_file_names(name);
    if (!kind.empty()) {
        return unpack(request, kind, body, whole,
                      archive_kind(name) == kind ? name.substr(0, name.rfind('.')) : name);
    }
    if (request.mode == Mode::folder)
        give_up("it is one file, and no archive; mode must be any or file", false);
    const fs::path file = fs::path{whole} / name;
    fs::create_directories(file.parent_path());
    fs::rename(body, file);
    os::set_mode(file.string(), 0644);
}

// An object is tried before a listing, which needs another permission.
void get_file_or_prefix(const FetchRequest& request, const Source& source,
                        const std::string& known_hosts) {
    const bool may_be_prefix = source.s3 && request.mode != Mode::file && source.checksum.empty() &&
                               packing_of(source).empty();
    const bool is_prefix =
        may_be_prefix && (request.mode == Mode::folder || source.url.ends_with('/'));
    if (is_prefix && download_s3_prefix(request, source, whole)) return;
    try {
        get_checked_body(request, source, known_hosts);
    } catch (const Failure& failure) {
        if (may_be_prefix && failure.status == 404 && download_s3_prefix(request, source, whole))
            return;
        throw;
    }
    store_body(request, source);
}

// Moves the only file below `folder`, at any depth, to the output directory.
void take_only_file(const std::string& folder) {
    std::vector<fs::path> files;
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator{folder}) {
        if (!fs::is_directory(entry.symlink_status())) files.push_back(entry.path());
    }
    if (files.size() != 1) {
        give_up("it holds " + std::to_string(files.size()) + " files; mode must be any or dir",
                false);
    }
    fs::create_directory(out);
    fs::rename(files[0], out / files[0].filename());
}

}  // namespace

void check_file_names(const std::string& path) {
    for (const auto part : std::views::split(path, '/')) {
        if (os::is_reserved_name({part.begin(), part.end()}))
            give_up(drover::quoted(path) + " cannot be the name of a file on this node", false);
    }
}

void fetch(const FetchRequest& request, const std::string& known_hosts) {
    const auto source = parse_source(request.source, request.options);
    if (!source) give_up(source.error().message, false);
    fs::create_directory(whole);
    const bool is_git = source->kind == Source::Kind::git;
    if (!is_git) prefer_capital_proxy_variables();
    if (is_git && request.mode != Mode::file && packing_of(*source).empty()) {
        if (!source->checksum.empty())
            give_up("a repository has no checksum; remove it, and set ref to a commit", false);
        clone(request, *source, known_hosts, whole);
    } else {
        get_file_or_prefix(request, *source, known_hosts);
    }
    const std::string folder = find_folder(whole, source->folder);
    if (request.mode == Mode::file)
        take_only_file(folder);
    else
        fs::rename(folder, out);
    inspect(request, out);
}

int fetch_main() {
    os::ignore_broken_pipes();  // a connection that is reset must give an error
    Outcome outcome;
    try {
        const auto request = parse_request(read_all(0));
        if (!request) give_up(request.error().message, false);
        end_after(
            static_cast<unsigned>(std::clamp<std::int64_t>(request->seconds + 5, 5, 1'000'000)));
        const std::string known_hosts = own_known_hosts();
        confine();
        fetch(*request, known_hosts);
    } catch (const Failure& failure) {
        outcome = {failure.message, failure.recoverable};
    } catch (const std::exception& error) {
        outcome = {error.what(), true};
    }
    std::fputs(to_text(outcome).c_str(), stdout);
    return outcome.error.empty() ? 0 : 1;
}

}  // namespace drover::agent::fetch
