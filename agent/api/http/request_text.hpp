// The check of a request's path, query and headers, which every request passes before its route.
#pragma once

#include <optional>
#include <string>

#include "io/http/http.hpp"

namespace drover::agent {

// Names the first part that is not UTF-8; none where all are.
[[nodiscard]] std::optional<std::string> invalid_text_in(const io::HttpRequest& request);

}  // namespace drover::agent
