// Makes the versions of a job that `register-job` with the key `change` asks for.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "engine/server/boundary.hpp"

namespace drover::sim {

// `edits` says how often each attribute has been changed so far.
[[nodiscard]] server::RequestPtr edited(server::RequestPtr registration,
                                        const std::map<std::string, std::int32_t>& edits);

}  // namespace drover::sim
