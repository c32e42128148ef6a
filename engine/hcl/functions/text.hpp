// A notation that several files need.
#pragma once

#include <string>
#include <string_view>

#include "tl/expected.hpp"

namespace drover::hcl {

}  // namespace drover::hcl
