// The malformed and extreme values that the test puts into requests.
#pragma once

#include <string>
#include <vector>

namespace drover::agent::awkward {

struct Value {
    std::string name;  // shown in failure messages
    std::string bytes;
    // Sent even in a sampled run, because a value of this kind once brought a cluster down.
    bool is_always_sent{};
};

[[nodiscard]] const std::vector<Value>& texts();
[[nodiscard]] const std::vector<Value>& numbers();
// Returns complete JSON values whose shape no field expects.
[[nodiscard]] const std::vector<Value>& shapes();

// Quotes the bytes as a JSON string, even if they are not valid UTF-8.
[[nodiscard]] std::string json_string(const std::string& bytes);

}  // namespace drover::agent::awkward
