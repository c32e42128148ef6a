// Guesses the MIME type of a file for directory listings.
#pragma once

#include <string>
#include <string_view>

namespace drover::drivers {

// Uses the file name's extension, or else the file's first bytes.
[[nodiscard]] std::string content_type_of(std::string_view name, std::string_view beginning);

}  // namespace drover::drivers
