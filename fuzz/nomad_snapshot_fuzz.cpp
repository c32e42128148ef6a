// The input is the state.bin of a Nomad snapshot. What is imported can be reviewed and loaded.
#include <cstddef>
#include <cstdint>

#include "engine/base/ensure.hpp"
#include "engine/migration/findings.hpp"
#include "engine/state/state.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace drover;
    const auto cluster = migration::import_snapshot(
        migration::Json::Object{{"Version", 1}, {"Index", 1000}, {"Term", 1}},
        migration::source_of({reinterpret_cast<const char*>(data), size}));
    if (!cluster) return 0;
    (void)migration::findings_of(*cluster, {});
    ENSURE(state::read_snapshot(state::write_snapshot(cluster->view)).has_value());
    return 0;
}
