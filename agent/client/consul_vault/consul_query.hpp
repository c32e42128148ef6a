// Parses the argument of a Consul template function: SUBJECT?ns=NAMESPACE@DATACENTER~NEAR|FILTER.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::external {

struct ConsulQuery {
    std::string subject;
    std::string space{};
    std::vector<std::pair<std::string, std::string>> parameters{};  // dc, near, partition, peer
    std::vector<std::string> statuses{};                            // the FILTER part
};

// ~NEAR and |FILTER are parsed only if `has_suffixes` is set, because a KV key may contain ~ and |.
[[nodiscard]] Result<ConsulQuery> parse_consul_query(std::string text, bool has_suffixes);

// Splits a query such as "a=1&b=2" into pairs.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> query_pairs(std::string text);
// Returns the strings of a JSON array, sorted.
[[nodiscard]] schema::JsonValue sorted_texts(const schema::JsonValue& list);

}  // namespace drover::agent::external
