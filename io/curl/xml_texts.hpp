// Reads values from the XML that AWS answers with.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::io {

// Returns the text of each element at the path, such as "Result/Contents/Key".
[[nodiscard]] Result<std::vector<std::string>> xml_texts(const std::string& xml,
                                                         std::string_view path);

}  // namespace drover::io
