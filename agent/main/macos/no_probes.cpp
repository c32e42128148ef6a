// The linker for macOS does not resolve a missing weak function to null. See
// engine/base/sometimes.hpp.
#include "engine/base/fault_site.hpp"
#include "engine/base/sometimes.hpp"

namespace drover {

void probe_reached(std::uint64_t /*id*/) noexcept {}
bool fault_site_fires(FaultSite /*site*/) noexcept { return false; }

}  // namespace drover
