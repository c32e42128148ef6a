// Extracts the region, the credentials and the canonical URL for an S3 request. libcurl signs the
// request.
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

// Returns true for "bucket.s3.amazonaws.com/key" and "s3.amazonaws.com/bucket/key", with or without
// a region.
[[nodiscard]] bool names_s3(std::string_view host_and_path);

// Removes the region and the credentials from `options`. `url` has a scheme and no query.
[[nodiscard]] Result<S3Access> take_s3_access(std::string_view url,
                                              std::map<std::string, std::string>& options);

// Returns the URL in the canonical form that S3 verifies. libcurl 7.88 signs the path and query
// exactly as they are written.
[[nodiscard]] std::string canonical_s3_url(std::string_view url,
                                           const std::map<std::string, std::string>& query);

}  // namespace drover::agent::fetch
