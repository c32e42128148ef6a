// The number of the release that this tree builds.
#pragma once

#include <string_view>

namespace drover {

inline constexpr std::string_view own_release = "0.4.0";

}  // namespace drover
