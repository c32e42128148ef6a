// From a scenario file's text to a Scenario. Format "sim/1"; an unknown key, a value out of bounds
// or a name that nothing has is an error "file:line:column: message". Bounds keep every scenario
// within what one machine can run: 9 servers, 10'000 nodes, 1 MiB of text.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

// If `state` is not null, it stands for the file that `cluster.state` names.
[[nodiscard]] Result<Scenario> read_scenario(VerbTable verbs, std::string_view text,
                                             const std::string& file,
                                             std::shared_ptr<const ImportedState> state);

}  // namespace drover::sim
