// Determines the expected checksum of a source, and computes the checksum of a file.
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <memory>
#include <vector>

#include "agent/client/artifacts/getter/steps.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent::fetch {
namespace {

constexpr std::int64_t checksum_list_bytes_max = 64 << 20;

std::string algorithm_by_length(std::size_t digits) {
    if (digits == 32) return "md5";
    if (digits == 40) return "sha1";
    if (digits == 64) return "sha256";
    return digits == 128 ? "sha512" : "";
}

struct ListedSum {
    std::string digits, path{};
};

// Parses one line of a checksum file: "sum  name", "sum *name", "SHA256 (name) = sum", or a bare
// sum.
ListedSum listed_in_line(std::string line) {
    line.erase(line.find_last_not_of(" \t\r") + 1);
    line.erase(0, line.find_first_not_of(" \t"));
    const std::size_t open = line.find('('), close = line.rfind(") = ");
    if (close != std::string::npos && open < close)
        return {line.substr(close + 4), line.substr(open + 1, close - open - 1)};
    const std::size_t blank = line.find_first_of(" \t");
    const std::size_t name = line.find_first_not_of(" \t*?", blank);
    return {line.substr(0, blank), name == std::string::npos ? "" : line.substr(name)};
}

// If several entries have the right file name, the entry that shares the longest suffix with `path`
// wins.
std::string sum_in_list(const std::string& list, const std::string& path) {
    const auto name_size = static_cast<std::ptrdiff_t>(path.size() - path.rfind('/'));
    std::ifstream in{list};
    std::string found;
    std::ptrdiff_t longest = 0;
    for (std::string line; std::getline(in, line);) {
        const ListedSum one = listed_in_line(line);
        if (one.path.empty() && found.empty()) found = one.digits;
        const std::string listed = "/" + one.path;
        const std::ptrdiff_t common =
            std::mismatch(path.rbegin(), path.rend(), listed.rbegin(), listed.rend()).first -
            path.rbegin();
        if (common < name_size || common <= longest) continue;
        longest = common;
        found = one.digits;
    }
    return found;
}

std::string sum_from_url(FetchRequest request, const Source& source, const std::string& url) {
    const auto list = parse_source(url, {});
    if (!list || list->kind != Source::Kind::http)
        give_up("checksum file:" + without_secrets(url) + ": is no URL", false);
    request.download_bytes_max = std::min(request.download_bytes_max, checksum_list_bytes_max);
    try {
        download(request, *list, "sums");
    } catch (const Failure& failure) {
        give_up("checksum file:" + list->shown() + ": " + failure.message, failure.recoverable);
    }
    const std::string path =
        "/" + percent_decoded_leniently(source.url.substr(0, source.url.find('?')));
    std::string digits = sum_in_list("sums", path);
    if (digits.empty()) give_up("checksum file:" + list->shown() + ": does not name it", false);
    return digits;
}

}  // namespace

Checksum expected_checksum(const FetchRequest& request, const Source& source) {
    const std::string& text = source.checksum;
    if (text.empty()) return {};
    const std::size_t colon = text.find(':');
    Checksum sum{"", text};
    if (colon != std::string::npos)
        sum = {ascii_lower(text.substr(0, colon)), text.substr(colon + 1)};
    if (sum.algorithm == "file") sum = {"", sum_from_url(request, source, sum.digits)};
    sum.digits = ascii_lower(sum.digits);
    if (sum.algorithm.empty()) sum.algorithm = algorithm_by_length(sum.digits.size());
    if (!sum.algorithm.empty() && sum.algorithm == algorithm_by_length(sum.digits.size()))
        return sum;
    give_up("checksum \"" + without_secrets(text) +
                "\" is not known; write md5:, sha1:, sha256: or sha512: and all digits of the sum",
            false);
}

std::string digits_of_file(const std::string& algorithm, const std::string& file) {
    std::ifstream in{file, std::ios::binary};
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> sum{EVP_MD_CTX_new(),
                                                                      EVP_MD_CTX_free};
    if (EVP_DigestInit_ex(sum.get(), EVP_get_digestbyname(algorithm.c_str()), nullptr) != 1)
        give_up("this node's OpenSSL does not offer " + algorithm + "; use sha256", false);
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

}  // namespace drover::agent::fetch
