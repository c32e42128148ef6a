#include "agent/client/artifacts/getter/s3.hpp"

#include <algorithm>

#include "agent/client/artifacts/getter/url_text.hpp"
#include "engine/base/percent_encoding.hpp"

namespace drover::agent::fetch {
namespace {

// Returns the host without Amazon's domain, or nothing for another host.
std::string_view amazon_labels_of(std::string_view host_and_path) {
    const std::string_view host = host_and_path.substr(0, host_and_path.find('/'));
    for (const std::string_view domain : {".amazonaws.com", ".amazonaws.com.cn"}) {
        if (host.ends_with(domain)) return host.substr(0, host.size() - domain.size());
    }
    return {};
}

// Derives the region from the last label before ".amazonaws.com", which is "s3", "s3-REGION" or
// "REGION".
std::string region_of(std::string_view url) {
    url = url.substr(url.find("://") + 3);
    if (!names_s3(url)) return "us-east-1";
    std::string_view label = amazon_labels_of(url);
    label.remove_prefix(label.rfind('.') + 1);
    if (label.starts_with("s3-")) label.remove_prefix(3);
    return std::string{label == "s3" ? "us-east-1" : label};
}

// Credentials and the region go into an HTTP header, so they must be printable ASCII without
// spaces.
bool is_one_word(std::string_view text) {
    return std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

}  // namespace

bool names_s3(std::string_view host_and_path) {
    const std::string_view labels = amazon_labels_of(host_and_path);
    return labels.starts_with("s3") || labels.contains(".s3");
}

Result<S3Access> take_s3_access(std::string_view url, std::map<std::string, std::string>& options) {
    if (options.contains("aws_profile")) {
        return fail(Errc::invalid_argument,
                    "aws_profile: a download cannot read the node's credential files; set "
                    "aws_access_key_id and aws_access_key_secret");
    }
    S3Access access;
    access.region = region_of(url);
    for (const auto& [name, value] : {std::pair{"region", &access.region},
                                      {"aws_access_key_id", &access.key_id},
                                      {"aws_access_key_secret", &access.secret},
                                      {"aws_access_token", &access.token}}) {
        if (const auto option = options.extract(name)) *value = option.mapped();
        if (is_one_word(*value)) continue;
        return fail(Errc::invalid_argument,
                    std::string{name} +
                        " must be printable ASCII without blanks; in a URL, write + as %2B");
    }
    if (access.key_id.empty() != access.secret.empty() ||
        (access.key_id.empty() && !access.token.empty())) {
        return fail(Errc::invalid_argument,
                    "a signed request needs both aws_access_key_id and aws_access_key_secret");
    }
    if (const auto version = options.extract("version")) options["versionId"] = version.mapped();
    return access;
}

std::string canonical_s3_url(std::string_view url,
                             const std::map<std::string, std::string>& query) {
    const std::size_t path = std::min(url.find('/', url.find("://") + 3), url.size());
    std::string text{url.substr(0, path)};
    text += percent_encoded(percent_decoded_leniently(url.substr(path)), "/");
    char separator = '?';
    for (const auto& [name, value] : query) {
        text += separator + percent_encoded(name) + "=" + percent_encoded(value);
        separator = '&';
    }
    return text;
}

}  // namespace drover::agent::fetch
