// Finds the web UI's page for an object or a command, and opens it in a browser.
#pragma once

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

// The command `ui`.
int open_web_ui(const Invocation& invocation);

// Runs after a command that has the flag -ui. It opens the command's page if the flag is set.
// Otherwise it prints the page's address on a terminal, unless hints are switched off.
void offer_web_ui(const Command& command, const Invocation& invocation);

}  // namespace drover::agent::cli
