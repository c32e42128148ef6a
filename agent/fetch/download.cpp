// Over HTTP, and the sum that tells whether the right thing came.
#include <curl/curl.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <memory>

#include "agent/fetch/steps.hpp"
#include "agent/fetch/url_text.hpp"

namespace drover::agent::fetch {
namespace {

struct Sink {
    std::FILE* file{};
    std::int64_t left{};
    bool full{};  // the disk, or the limit
};

std::size_t keep(char* data, std::size_t size, std::size_t count, void* to) {
    Sink& sink = *static_cast<Sink*>(to);
    const std::size_t bytes = size * count;
    sink.left -= static_cast<std::int64_t>(bytes);
    sink.full = sink.left < 0;
    return sink.full ? 0 : std::fwrite(data, 1, bytes, sink.file);
}

std::string remedy_for(const Source& source, long status) {
    if (source.s3 && status == 404) return "check bucket and key; the key must name one object";
    if (source.s3 && status < 500)
        return "check aws_access_key_id, aws_access_key_secret and region " + source.s3->region;
    if (status == 401 || status == 403)
        return "give it credentials in `headers`, or a URL that is signed";
    if (status == 404 || status == 410) return "check the URL, and that it was uploaded";
    return status >= 500 ? "the server may answer again later" : "check the URL";
}

void ask(CURL* curl, const Order& order, const std::string& url, Sink& sink, curl_slist* headers) {
    ::curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
    ::curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    ::curl_easy_setopt(curl, CURLOPT_REDIR_PROTOCOLS_STR, "http,https");
    ::curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 1L);
    ::curl_easy_setopt(curl, CURLOPT_MAXREDIRS, 10L);
    ::curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    ::curl_easy_setopt(curl, CURLOPT_USERAGENT, "drover");
    ::curl_easy_setopt(curl, CURLOPT_TIMEOUT, static_cast<long>(order.seconds));
    ::curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, 30L);
    ::curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    ::curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, order.insecure ? 0L : 1L);
    ::curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, order.insecure ? 0L : 2L);
    ::curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, keep);
    ::curl_easy_setopt(curl, CURLOPT_WRITEDATA, &sink);
}

// The job's credentials, or those that the operator passes on with set_environment_variables.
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

curl_slist* headers_for(const Order& order, const std::optional<S3Access>& access) {
    auto headers = order.headers;
    if (access) {
        // S3 requires the digest of the empty body, and libcurl 7.88 does not send it.
        headers["x-amz-content-sha256"] =
            "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
        if (!access->token.empty()) headers["x-amz-security-token"] = access->token;
    }
    curl_slist* lines = nullptr;
    for (const auto& [name, value] : headers)
        lines = ::curl_slist_append(lines, (name + ": " + value).c_str());
    return lines;
}

void sign(CURL* curl, const S3Access& access) {
    ::curl_easy_setopt(curl, CURLOPT_AWS_SIGV4, ("aws:amz:" + access.region + ":s3").c_str());
    ::curl_easy_setopt(curl, CURLOPT_USERNAME, access.key_id.c_str());
    ::curl_easy_setopt(curl, CURLOPT_PASSWORD, access.secret.c_str());
    ::curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 0L);  // the token would go to the next host
}

const EVP_MD* digest_named(const std::string& name, std::size_t digits) {
    if (name == "md5" || (name.empty() && digits == 32)) return EVP_md5();
    if (name == "sha1" || (name.empty() && digits == 40)) return EVP_sha1();
    if (name == "sha256" || (name.empty() && digits == 64)) return EVP_sha256();
    if (name == "sha512" || (name.empty() && digits == 128)) return EVP_sha512();
    return nullptr;
}

std::string sum_of(const std::string& file, const EVP_MD* kind) {
    std::ifstream in{file, std::ios::binary};
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> sum{EVP_MD_CTX_new(),
                                                                      EVP_MD_CTX_free};
    EVP_DigestInit_ex(sum.get(), kind, nullptr);
    std::vector<char> part(1U << 16U);
    while (in.read(part.data(), static_cast<std::streamsize>(part.size())), in.gcount() > 0)
        EVP_DigestUpdate(sum.get(), part.data(), static_cast<std::size_t>(in.gcount()));
    std::array<unsigned char, EVP_MAX_MD_SIZE> bytes{};
    unsigned size = 0;
    EVP_DigestFinal_ex(sum.get(), bytes.data(), &size);
    std::string text;
    for (unsigned i = 0; i < size; ++i) {
        constexpr std::string_view digits = "0123456789abcdef";
        text += digits[bytes.at(i) >> 4U];
        text += digits[bytes.at(i) & 15U];
    }
    return text;
}

// "sum  name", "sum *name", "SHA256 (name) = sum", or the sum alone.
std::string sum_in_list(const std::string& list, const std::string& name) {
    std::ifstream in{list};
    std::string alone;
    for (std::string line; std::getline(in, line);) {
        while (!line.empty() && (line.back() == '\r' || line.back() == ' ')) line.pop_back();
        if (const std::size_t open = line.find(" ("); open != std::string::npos) {
            const std::size_t close = line.rfind(") = ");
            if (close != std::string::npos && line.substr(open + 2, close - open - 2) == name)
                return line.substr(close + 4);
            continue;
        }
        const std::size_t blank = line.find(' ');
        if (blank == std::string::npos) {
            if (alone.empty()) alone = line;
            continue;
        }
        std::string of = line.substr(std::min(line.find_first_not_of(" *", blank), line.size()));
        of = of.substr(of.rfind('/') + 1);
        if (of == name) return line.substr(0, blank);
    }
    return alone;
}

}  // namespace

void download(const Order& order, const Source& source, const std::string& url,
              const std::string& to) {
    const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl{::curl_easy_init(),
                                                                   ::curl_easy_cleanup};
    const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file{std::fopen(to.c_str(), "wb"),
                                                               std::fclose};
    if (!curl || !file) give_up("the download could not begin: the disk may be full");
    const auto access = credentials_for(source);
    const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers{
        headers_for(order, access), ::curl_slist_free_all};
    Sink sink{file.get(), order.download_bytes_max};
    ask(curl.get(), order, url, sink, headers.get());
    if (access) sign(curl.get(), *access);
    const CURLcode code = ::curl_easy_perform(curl.get());
    long status = 0;
    ::curl_easy_getinfo(curl.get(), CURLINFO_RESPONSE_CODE, &status);
    if (sink.full)
        give_up("it is larger than " + std::to_string(order.download_bytes_max) +
                    " bytes, the client's artifact.http_max_size",
                false);
    if (code == CURLE_WRITE_ERROR || std::fflush(file.get()) != 0)
        give_up("it could not be stored: the disk may be full");
    if (code != CURLE_OK)
        give_up(std::string{::curl_easy_strerror(code)} + "; check that " + source.shown() +
                " can be reached from this node");
    if (status != 200)
        give_up("the server answered HTTP " + std::to_string(status) + "; " +
                remedy_for(source, status));
}

void check(const Order& order, const Source& source, const std::string& file) {
    std::string wanted = source.checksum;
    if (wanted.empty()) return;
    std::string kind =
        wanted.find(':') == std::string::npos ? "" : wanted.substr(0, wanted.find(':'));
    if (!kind.empty()) wanted.erase(0, kind.size() + 1);
    if (kind == "file") {
        const auto list = parse_source(wanted, {});
        if (!list || list->kind != Source::Kind::http)
            give_up("checksum file:" + wanted + ": is no URL", false);
        download(order, *list, list->url, "sums");
        const std::string path = source.url.substr(0, source.url.find('?'));
        wanted = sum_in_list("sums", decode_path(path.substr(path.rfind('/') + 1)));
        if (wanted.empty()) give_up("checksum file:" + list->shown() + ": does not name it", false);
        kind.clear();
    }
    std::ranges::transform(wanted, wanted.begin(), [](char c) {
        return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    });
    const EVP_MD* const digest = digest_named(kind, wanted.size());
    if (digest == nullptr)
        give_up(
            "checksum \"" + source.checksum +
                "\" is not known; write it like sha256:0123..., with md5, sha1, sha256 or sha512",
            false);
    const std::string sum = sum_of(file, digest);
    if (sum != wanted)
        give_up("its checksum is " + sum + ", not " + wanted +
                "; it was changed, or damaged on the way");
}

}  // namespace drover::agent::fetch
