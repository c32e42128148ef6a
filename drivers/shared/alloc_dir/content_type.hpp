// What kind of content a file has, as listings show it.
#pragma once

#include <string>
#include <string_view>

namespace drover::drivers {

// By the name's ending, or else by the first bytes.
[[nodiscard]] std::string content_type_of(std::string_view name, std::string_view beginning);

}  // namespace drover::drivers
