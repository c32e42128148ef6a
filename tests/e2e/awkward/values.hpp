// The awkward values that the test puts into requests.
#pragma once

#include <string>
#include <vector>

namespace drover::agent::awkward {

struct Value {
    std::string name;  // for reports
    std::string bytes;
    bool is_always_sent{};  // also in the short form: a value of this kind has stopped a cluster
};

[[nodiscard]] const std::vector<Value>& texts();
[[nodiscard]] const std::vector<Value>& numbers();
// Whole JSON values of a shape that no field expects.
[[nodiscard]] const std::vector<Value>& shapes();

[[nodiscard]] std::string repeated(const std::string& part, std::size_t times);
// A JSON string that holds these very bytes, valid or not.
[[nodiscard]] std::string json_string(const std::string& bytes);

}  // namespace drover::agent::awkward
