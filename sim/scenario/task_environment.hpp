// The simulated driver reads a task's behaviour from environment variables, such as SIM_EXIT_CODE.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

#include "engine/schema/job.pb.h"
#include "engine/schema/pairs.hpp"
#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"

namespace drover::sim {

inline void set_variable(schema::Task& task, std::string_view name, std::string value) {
    auto& all = *task.mutable_env();
    const auto found = std::ranges::find(all, name, &schema::StringPair::key);
    if (found == all.end()) return schema::add_pair(all, name, std::move(value));
    found->set_value(std::move(value));
}

inline void set_variable(schema::Task& task, std::string_view name, std::int64_t value) {
    set_variable(task, name, std::to_string(value));
}

// Its value is PATH@NAMESPACE. The task's templates wait until that variable exists.
inline constexpr std::string_view needed_variable_key = "SIM_NEEDS_VARIABLE";
// It marks a task that must end before others start, but never does.
inline constexpr std::string_view blocks_start_key = "SIM_BLOCKS_START";

// Returns an empty string if the variable is not set.
[[nodiscard]] inline std::string_view variable_of(const schema::Task& task, std::string_view name) {
    for (const schema::StringPair& pair : task.env()) {
        if (pair.key() == name) return pair.value();
    }
    return {};
}

// Returns true if the job's simulated tasks exit with a non-zero code.
[[nodiscard]] inline bool is_meant_to_fail(const schema::Job& job) {
    return std::ranges::any_of(job.task_groups(), [](const schema::TaskGroup& group) {
        return std::ranges::any_of(group.tasks(), [](const schema::Task& task) {
            const std::string_view code = variable_of(task, "SIM_EXIT_CODE");
            return !code.empty() && code != "0";
        });
    });
}

// The revision identifies the registration that a job came from, even after a revert has changed
// the job's version.
inline constexpr std::string_view revision_key = "REVISION";
// Returns 0 if the job has no revision.
[[nodiscard]] inline std::uint64_t revision_of(const schema::Job& job) {
    std::uint64_t revision = 0;
    for (const auto& pair : job.task_groups(0).tasks(0).env()) {
        if (pair.key() != revision_key) continue;
        std::from_chars(pair.value().data(), pair.value().data() + pair.value().size(), revision);
    }
    return revision;
}

}  // namespace drover::sim
