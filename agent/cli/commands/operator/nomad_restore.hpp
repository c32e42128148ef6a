// `operator snapshot restore` for a snapshot of Nomad.
#pragma once

#include "agent/cli/command.hpp"
#include "agent/config/config.hpp"

namespace drover::agent::cli {

[[nodiscard]] int restore_nomad_snapshot(const Invocation& invocation);

}  // namespace drover::agent::cli
