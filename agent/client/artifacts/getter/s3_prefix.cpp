// Downloads a folder of an S3 bucket.
#include <algorithm>
#include <filesystem>

#include "agent/client/artifacts/getter/steps.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "io/curl/xml_texts.hpp"
#include "io/os/file.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent::fetch {
namespace {

constexpr std::int64_t listing_bytes_max = 16 << 20;

struct S3Folder {
    std::string bucket_url, prefix;  // both end in a slash, unless the prefix is empty
};

S3Folder s3_folder_of(std::string url) {
    url.resize(std::min(url.find('?'), url.size()));
    if (!url.ends_with('/')) url += '/';
    const std::size_t host = url.find("://") + 3, path = url.find('/', host);
    const bool host_has_bucket = names_s3(url.substr(host)) && url.find(".s3", host) < path;
    const std::size_t end = host_has_bucket ? path : url.find('/', path + 1);
    if (end == std::string::npos) give_up("the URL names no bucket", false);
    return {url.substr(0, end + 1), percent_decoded_leniently(url.substr(end + 1))};
}

std::vector<std::string> list_keys(FetchRequest request, Source source, const S3Folder& folder) {
    request.download_bytes_max = listing_bytes_max;
    std::map<std::string, std::string> query{{"list-type", "2"}, {"prefix", folder.prefix}};
    std::vector<std::string> keys;
    while (true) {
        source.url = canonical_s3_url(folder.bucket_url, query);
        download(request, source, "listing");
        const std::string xml = drivers::read_file("listing", listing_bytes_max).value_or("");
        const auto page = io::xml_texts(xml, "ListBucketResult/Contents/Key");
        const auto next = io::xml_texts(xml, "ListBucketResult/NextContinuationToken");
        if (!page || !next) give_up("the bucket cannot be listed: " + page.error().message);
        keys.insert(keys.end(), page->begin(), page->end());
        if (std::ssize(keys) > request.unpacked_files_max)
            give_up("it has more than " + std::to_string(request.unpacked_files_max) +
                        " objects, the client's artifact.decompression_file_count_limit",
                    false);
        if (next->empty() || next->front().empty()) return keys;
        query["continuation-token"] = next->front();
    }
}

}  // namespace

bool download_s3_prefix(FetchRequest request, const Source& source, const std::string& into) {
    const S3Folder folder = s3_folder_of(source.url);
    const std::vector<std::string> keys = list_keys(request, source, folder);
    for (const std::string& key : keys) {
        if (!key.starts_with(folder.prefix) || key.ends_with('/')) continue;
        const std::string name = key.substr(folder.prefix.size());
        if (!std::ranges::all_of(split(name, '/'), drivers::is_plain_name))
            give_up("the object " + drover::quoted(key) + " cannot be a file", false);
        const std::filesystem::path file = std::filesystem::path{into} / name;
        std::filesystem::create_directories(file.parent_path());
        Source object = source;
        object.url = folder.bucket_url + percent_encoded(key, "/");
        download(request, object, file.string());
        os::set_mode(file.string(), drivers::readable_file);
        request.download_bytes_max -= static_cast<std::int64_t>(std::filesystem::file_size(file));
    }
    return !keys.empty();
}

}  // namespace drover::agent::fetch
