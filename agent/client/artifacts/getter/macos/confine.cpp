// The agent never starts a getter on macOS. One that is started by hand keeps its user's rights.
#include <unistd.h>

#include "agent/client/artifacts/getter/steps.hpp"

namespace drover::agent::fetch {

void end_after(unsigned seconds) { ::alarm(seconds); }

std::string home_directory() { return {}; }

void confine() {}

}  // namespace drover::agent::fetch
