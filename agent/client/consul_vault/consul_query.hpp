// What a template writes to name something in Consul: SUBJECT?ns=NAMESPACE@DATACENTER~NEAR|FILTER.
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
    std::vector<std::string> statuses{};                            // after the bar
};

// A key may hold ~ and |, so only `has_suffixes` reads these.
[[nodiscard]] Result<ConsulQuery> parse_consul_query(std::string text, bool has_suffixes);

// Removes the first `mark` and all after it from the text, and returns what came after it.
[[nodiscard]] std::string cut_off(std::string& text, char mark);
[[nodiscard]] std::string trimmed_text(const std::string& text);
// Of "a=1&b=2".
[[nodiscard]] std::vector<std::pair<std::string, std::string>> query_pairs(std::string text);
// The strings of a list, in order.
[[nodiscard]] schema::JsonValue sorted_texts(const schema::JsonValue& list);

}  // namespace drover::agent::external
