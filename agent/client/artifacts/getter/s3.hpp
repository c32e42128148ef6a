// What a request to an object store with the S3 API needs beside its URL. libcurl signs it.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::agent::fetch {

struct S3Access {
    std::string region;
    std::string key_id, secret, token;  // without a key the request is anonymous
};

// "bucket.s3.amazonaws.com/key" and "s3.amazonaws.com/bucket/key", with a region or without.
[[nodiscard]] bool names_s3(std::string_view host_and_path);

// Removes the region and the credentials from `options`. `url` has a scheme and no query.
[[nodiscard]] Result<S3Access> take_s3_access(std::string_view url,
                                              std::map<std::string, std::string>& options);

// The URL in the form that a store verifies. libcurl 7.88 signs path and query as they are written.
[[nodiscard]] std::string canonical_s3_url(std::string_view url,
                                           const std::map<std::string, std::string>& query);

}  // namespace drover::agent::fetch
