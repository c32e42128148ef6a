// Opens a URL in the user's browser.
#pragma once

#include <string>

#include "engine/base/result.hpp"

namespace drover::agent::cli {

// Runs BROWSER, or the system's choice. It does not wait, and the browser does not inherit the
// command's output. The error names the program.
[[nodiscard]] Result<void> start_browser(const std::string& url);

}  // namespace drover::agent::cli
