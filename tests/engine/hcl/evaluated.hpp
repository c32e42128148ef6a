// Helpers for table-driven tests that compare an expression's value with expected JSON.
#pragma once

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <string_view>

#include "engine/hcl/hcl.hpp"

namespace drover::hcl {

inline std::string evaluated_json(std::string_view text, const EvaluationInputs& inputs = {}) {
    const auto file = parse_expression(text, "test");
    if (!file) return "syntax: " + file.error().front().summary;
    const auto value = evaluate(*file, {}, inputs);
    return value ? to_json(*value) : "error: " + value.error().front().summary;
}

struct ValueRow {
    const char* text;
    const char* json;
};

inline void expect_values(std::initializer_list<ValueRow> rows,
                          const EvaluationInputs& inputs = {}) {
    for (const ValueRow& row : rows)
        EXPECT_EQ(evaluated_json(row.text, inputs), row.json) << row.text;
}

}  // namespace drover::hcl
