// Checks that a request's path, query and headers are valid UTF-8, before the request is routed.
#pragma once

#include <optional>
#include <string>

#include "io/http/http.hpp"

namespace drover::agent {

// Returns an error that names the first part which is not UTF-8, or nullopt if all parts are valid.
[[nodiscard]] std::optional<std::string> invalid_text_in(const io::HttpRequest& request);

}  // namespace drover::agent
