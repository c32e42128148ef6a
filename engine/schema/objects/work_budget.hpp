// The bytes and steps that the servers may spend on one request or job. The limit of a field
// (jobspec/bounds.hpp) bounds that field alone; whatever multiplies fields draws on this budget.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace google::protobuf {
class Descriptor;
class Message;
}  // namespace google::protobuf

namespace drover::schema {

class WorkBudget {
public:
    // The sizes are the type's options `budget_mib` and `budget_steps`.
    explicit WorkBudget(const google::protobuf::Descriptor& type);

    // `what` is the plural subject of the error.
    [[nodiscard]] Result<void> spend_bytes(std::int64_t bytes, const std::string& what,
                                           const char* remedy);
    // Spends `times` the steps of each pattern in the message, which must outlive the budget. It
    // leaves out the parts that have a budget of their own.
    [[nodiscard]] Result<void> spend_on_patterns(const google::protobuf::Message& message,
                                                 std::int64_t times = 1);

private:
    [[nodiscard]] Result<void> spend_on_pattern(std::string_view pattern, std::int64_t times);

    std::int64_t bytes_max_, steps_max_;
    std::int64_t bytes_{}, steps_{};
    std::map<std::string_view, std::int64_t> pattern_steps_;
};

// Estimates the memory of a message from its schema, with the same result on every machine.
[[nodiscard]] std::int64_t memory_of(const google::protobuf::Message& message);
// A request above this estimate is not sent again to a new leader, in case it has ended the old
// one.
inline constexpr std::int64_t resent_request_bytes_max = std::int64_t{1} << 20;
// Estimates what each allocation repeats of a part of its job: all but the `shared_fields`.
[[nodiscard]] std::int64_t unshared_bytes(const google::protobuf::Message& part);

}  // namespace drover::schema
