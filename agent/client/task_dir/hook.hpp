// The results that artifacts, templates and identities report for their task.
#pragma once

#include <functional>

#include "engine/client/boundary.hpp"
#include "engine/templates/boundary.hpp"

namespace drover::agent {

using templates::SetupFailure;

// Passes a change of a task's files or tokens to the engine.
using OnChange = std::function<void(client::TaskFilesChanged change)>;

}  // namespace drover::agent
