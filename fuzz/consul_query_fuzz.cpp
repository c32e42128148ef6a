// Fuzzes the Consul queries that templates write. No part of a query may escape its position in the
// URL.
#include <cstddef>
#include <cstdint>
#include <string>

#include "agent/client/consul_vault/consul_query.hpp"
#include "agent/client/consul_vault/http_loop.hpp"
#include "engine/base/ensure.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace drover::agent::external;
    const std::string text{reinterpret_cast<const char*>(data), size};  // NOLINT
    for (const bool has_suffixes : {false, true}) {
        const auto query = parse_consul_query(text, has_suffixes);
        if (!query) continue;
        ENSURE(text.starts_with(query->subject));
        ENSURE(escaped_path(query->subject).find_first_of("?#& \r\n") == std::string::npos);
        for (const auto& [name, value] : query->parameters) ENSURE(escaped(name) == name);
    }
    return 0;
}
