// Fuzzes the repair of log entries. The defect scan must agree with Protobuf, a repair must leave
// no invalid text, and bytes that every release can parse must stay unchanged.
#include <google/protobuf/stubs/logging.h>

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string_view>

#include "engine/base/ensure.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/wire/decoding.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace drover::schema;
    const google::protobuf::LogSilencer quiet;
    const std::string_view bytes{reinterpret_cast<const char*>(data), size};
    const auto& type = *Entry::descriptor();
    const auto defect = find_defect(bytes, type);
    const auto repaired = repaired_wire(bytes, type);
    Entry entry, kept;
    const Decoded decoded = decode(bytes, entry);
    ENSURE(parse_keeping_defect(bytes, kept) == (decoded != Decoded::malformed));
    if (repaired) ENSURE(defect && !repaired_wire(*repaired, type));
    if (decoded == Decoded::intact) ENSURE(!defect && !repaired);
    if (decoded == Decoded::repaired) {
        ENSURE(defect.has_value());
        ENSURE(!find_defect(entry.SerializeAsString(), type, std::numeric_limits<int>::max()));
    }
    return 0;
}
