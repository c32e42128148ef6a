// Fuzzes the time zone file parser. A parsed zone must be non-empty and in chronological order.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "engine/base/ensure.hpp"
#include "io/time_zones/zone_file.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace drover;
    const auto zone = io::parse_zone_file({reinterpret_cast<const char*>(data), size});  // NOLINT
    if (!zone) return 0;
    ENSURE(!zone->empty());
    for (std::size_t i = 1; i < zone->size(); ++i) {
        ENSURE((*zone)[i - 1].from_s < (*zone)[i].from_s);
    }
    return 0;
}
