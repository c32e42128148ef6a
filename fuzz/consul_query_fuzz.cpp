// Fuzzes the Consul queries that templates write. No part of a query may escape its position in the
// URL.
#include <cstddef>
#include <cstdint>
#include <string>

#include "agent/client/consul_vault/consul_query.hpp"
#include "engine/base/ensure.hpp"
#include "engine/base/percent_encoding.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace drover::agent::external;
    const std::string text{reinterpret_cast<const char*>(data), size};  // NOLINT
    for (const bool has_suffixes : {false, true}) {
        const auto query = parse_consul_query(text, has_suffixes);
        if (!query) continue;
        ENSURE(text.starts_with(query->subject));
        ENSURE(drover::percent_encoded(query->subject, "/").find_first_of("?#& \r\n") ==
               std::string::npos);
        for (const auto& [name, value] : query->parameters)
            ENSURE(drover::percent_encoded(name) == name);
    }
    return 0;
}
