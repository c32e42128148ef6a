// The simulated driver reads a task's behaviour from environment variables, such as SIM_EXIT_CODE.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"

namespace drover::sim {

inline void set_variable(schema::Task& task, std::string_view name, std::string value) {
    const auto is_named = [&](const schema::StringPair& pair) { return pair.key() == name; };
    auto& all = *task.mutable_env();
    const auto found = std::find_if(all.begin(), all.end(), is_named);
    schema::StringPair& pair = found == all.end() ? *all.Add() : *found;
    pair.set_key(std::string{name});
    pair.set_value(std::move(value));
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

}  // namespace drover::sim
