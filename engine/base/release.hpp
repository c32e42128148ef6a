// The version number of this release.
#pragma once

#include <string_view>

namespace drover {

inline constexpr std::string_view own_release = "0.6.0";

}  // namespace drover
