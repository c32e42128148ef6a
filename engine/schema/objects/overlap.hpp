// Decides whether an allocation waits for the end of another one with its name. The servers apply
// this rule to holders on other nodes, and each node to its own.
#pragma once

#include <cstdint>
#include <utility>

namespace drover::schema {

class TaskGroup;

// How one allocation uses its name.
struct NameUse {
    bool is_extra{};         // a surge, or the canary of a service
    bool allows_overlap{};   // by its group's allow_overlap, or the cluster's default
    bool forbids_overlap{};  // its group has an overlap_obstacle()
    std::pair<std::uint64_t, std::uint64_t> version{};  // the job's create index and version
};

[[nodiscard]] NameUse name_use(const TaskGroup& group, bool is_extra,
                               std::pair<std::uint64_t, std::uint64_t> version,
                               bool allowed_by_default);

[[nodiscard]] bool waits_for_name(const NameUse& waiter, const NameUse& holder);

}  // namespace drover::schema
