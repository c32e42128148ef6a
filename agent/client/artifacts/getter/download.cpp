// Downloads files over HTTP and HTTPS.
#include <zlib.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <thread>
#include <vector>

#include "agent/client/artifacts/getter/proxy.hpp"
#include "agent/client/artifacts/getter/steps.hpp"
#include "agent/client/artifacts/getter/url_text.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/client/task/s3_retries.hpp"
#include "io/curl/curl_transfer.hpp"

namespace drover::agent::fetch {
namespace {

using OwnedFile = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

struct Sink {
    std::FILE* file{};
    std::int64_t left{};
    bool full{};  // the size limit was exceeded
};

bool keep(Sink& sink, std::string_view bytes) {
    sink.left -= std::ssize(bytes);
    sink.full = sink.left < 0;
    return !sink.full && std::fwrite(bytes.data(), 1, bytes.size(), sink.file) == bytes.size();
}

std::string remedy_for(const Source& source, long status) {
    if (source.s3 && status == 404)
        return "check bucket and key; the key must name one object or a folder";
    if (source.s3 && status < 500)
        return "check aws_access_key_id, aws_access_key_secret and region " + source.s3->region +
               (source.s3->key_id.empty() ? "; an instance role needs cloud = \"aws\" in the agent"
                                          : "");
    if (status == 401 || status == 403)
        return "give it credentials in `headers`, or a URL that is signed";
    if (status == 404 || status == 410) return "check the URL, and that it was uploaded";
    return status >= 500 ? "the server may answer again later" : "check the URL";
}

// Returns the job's S3 credentials, or else those that the operator passes through
// set_environment_variables.
std::optional<S3Access> credentials_for(const Source& source) {
    if (!source.s3 || !source.s3->key_id.empty()) return source.s3;
    const auto variable = [](const char* name) {
        const char* const value = std::getenv(name);
        return std::string{value == nullptr ? "" : value};
    };
    const S3Access access{source.s3->region, variable("AWS_ACCESS_KEY_ID"),
                          variable("AWS_SECRET_ACCESS_KEY"), variable("AWS_SESSION_TOKEN")};
    return access.key_id.empty() ? std::nullopt : std::optional{access};
}

std::vector<std::string> headers_for(const FetchRequest& request,
                                     const std::optional<S3Access>& access, bool with_gzip) {
    auto headers = request.headers;
    for (const auto& [name, value] : headers) {
        if ((name + value).find_first_of(std::string_view{"\r\n\0", 3}) != std::string::npos)
            give_up("the header " + drover::quoted(name) + " must be one line of text", false);
    }
    if (with_gzip) headers["Accept-Encoding"] = "gzip";
    if (access) {
        // S3 requires the digest of the empty body, and libcurl 7.88 does not send it.
        headers["x-amz-content-sha256"] =
            "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
        if (!access->token.empty()) headers["x-amz-security-token"] = access->token;
    }
    std::vector<std::string> lines;
    // libcurl sends an empty header only if it is written as "Name;".
    for (const auto& [name, value] : headers)
        lines.push_back(name + (value.empty() ? ";" : ": " + value));
    return lines;
}

io::CurlRequest curl_request_for(const FetchRequest& request, const Source& source,
                                 bool with_gzip) {
    const auto access = credentials_for(source);
    const std::string url = escaped_url(source.url);
    io::CurlRequest curl{.url = url,
                         .timeout = std::chrono::seconds{request.seconds},
                         .headers = headers_for(request, access, with_gzip),
                         .connect_timeout = std::chrono::seconds{30},
                         .hosts_without_proxy = hosts_without_proxy(url),
                         .redirects_max = 10,
                         .redirects_to_http = true,
                         .connection = {.http_version = CURL_HTTP_VERSION_NONE,
                                        .sends_keepalives = false,
                                        .abandons_dns_lookup = false},
                         .tls = {.verifies = !request.insecure}};
    if (!access) return curl;
    curl.aws_scope = access->region + ":s3";
    curl.user_and_password.emplace(access->key_id, access->secret);
    curl.redirects_max = 0;  // a redirect would leak the token
    return curl;
}

// As in Go's HTTP client, gzip is not offered if the job sets Accept-Encoding or Range. S3 sends
// objects as they are stored.
bool offers_gzip(const FetchRequest& request, const Source& source) {
    return !source.s3 && std::ranges::none_of(request.headers, [](const auto& header) {
        const std::string name = ascii_lower(header.first);
        return name == "accept-encoding" || name == "range";
    });
}

// The getter decodes gzip itself, because libcurl would reject encodings that Go ignores, such as
// "Content-Encoding: UTF-8".
bool is_gzip_encoded(const io::CurlResponse& response) {
    const auto header = response.headers.find("content-encoding");
    return header != response.headers.end() && ascii_lower(header->second) == "gzip";
}

void check_stored(const FetchRequest& request, const Sink& sink) {
    if (sink.full)
        give_up("it is larger than " + std::to_string(request.download_bytes_max) +
                    " bytes, the client's artifact.http_max_size",
                false);
    if (std::fflush(sink.file) != 0 || std::ferror(sink.file) != 0)
        give_up("it could not be stored: the disk may be full");
}

// Replaces the file with its decompressed content.
void decode_gzip(const FetchRequest& request, const std::string& path) {
    const std::unique_ptr<gzFile_s, decltype(&gzclose)> from{::gzopen(path.c_str(), "rb"),
                                                             ::gzclose};
    (void)std::remove(path.c_str());
    const OwnedFile to{std::fopen(path.c_str(), "wb"), std::fclose};
    if (!from || !to) give_up("it could not be stored: the disk may be full");
    Sink sink{to.get(), request.download_bytes_max};
    std::vector<char> chunk(1U << 16U);
    for (;;) {
        const int got = ::gzread(from.get(), chunk.data(), static_cast<unsigned>(chunk.size()));
        if (got <= 0 || !keep(sink, {chunk.data(), static_cast<std::size_t>(got)})) break;
    }
    check_stored(request, sink);
    int error = Z_OK;
    (void)::gzerror(from.get(), &error);
    if (error != Z_OK) give_up("its gzip encoding is damaged or cut short; check the server");
}

void download_once(const FetchRequest& request, const Source& source, const std::string& to,
                   const std::function<bool()>& is_wanted) {
    const OwnedFile file{std::fopen(to.c_str(), "wb"), std::fclose};
    if (!file) give_up("the download could not begin: the disk may be full");
    const bool with_gzip = offers_gzip(request, source);
    Sink sink{file.get(), request.download_bytes_max};
    io::CurlRequest curl = curl_request_for(request, source, with_gzip);
    curl.on_body = [&sink](int, std::string_view bytes) { return keep(sink, bytes); };
    io::CurlTransfer transfer{std::move(curl)};
    const io::CurlResponse response = transfer.take_response(transfer.perform());
    const int status = response.status;
    check_stored(request, sink);
    if (response.code != CURLE_OK)
        give_up(std::string{::curl_easy_strerror(response.code)} + "; check that " +
                source.shown() + " can be reached from this node");
    if (status != 200 && status != 206)
        throw Failure{"the server answered HTTP " + std::to_string(status) + "; " +
                          remedy_for(source, status),
                      true, status};
    if (with_gzip && is_gzip_encoded(response) && !(is_wanted && is_wanted()))
        decode_gzip(request, to);
}

}  // namespace

void download(const FetchRequest& request, const Source& source, const std::string& to,
              const std::function<bool()>& is_wanted) {
    for (std::uint32_t failures = 1;; ++failures) {
        try {
            return download_once(request, source, to, is_wanted);
        } catch (const Failure& failure) {
            const auto pause = client::pause_before_s3_retry(failure.status, failures);
            if (!source.s3 || !pause) throw;
            std::this_thread::sleep_for(*pause);  // the getter is a process of its own
        }
    }
}

}  // namespace drover::agent::fetch
