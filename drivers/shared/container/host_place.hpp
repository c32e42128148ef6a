// Files and folders that a job names below a directory of its allocation. Tasks may have put links
// there: none leads out.
#pragma once

#include <string>

#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {

// `path` may not leave `directory`, neither by ".." nor over a link.
[[nodiscard]] Result<UniqueFd> open_beneath(const std::string& directory, const std::string& path,
                                            int flags);
// The place that a descriptor names, without any link in it.
[[nodiscard]] std::string place_of(const UniqueFd& file);

}  // namespace drover::drivers
