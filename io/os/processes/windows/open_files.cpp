// See io/os/processes/open_files.hpp. Windows has no such limit.
#include "io/os/processes/open_files.hpp"

namespace drover::drivers {

void raise_open_files() {}

std::int64_t open_files_of_tasks() { return 0; }

}  // namespace drover::drivers
