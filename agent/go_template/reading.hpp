// Arguments as functions want them. What cannot be read so is refused.
#pragma once

#include <cstdint>
#include <string>

#include "agent/go_template/go_template.hpp"

namespace drover::agent::go_template {

// Numbers and booleans too, as they are printed.
[[nodiscard]] std::string text_in(const schema::JsonValue& value);
[[nodiscard]] std::int64_t integer_in(const schema::JsonValue& value);
// null is an empty one.
[[nodiscard]] const schema::JsonValue::Array& list_in(const schema::JsonValue& value);
[[nodiscard]] const schema::JsonValue::Object& object_in(const schema::JsonValue& value);
// The characters of a text. They take four bytes each, which count against the budget.
[[nodiscard]] std::u32string points_in(const std::string& text);

// Objects in the order of their keys, all the way down, as Go goes through maps.
[[nodiscard]] schema::JsonValue sorted(schema::JsonValue value);

// Refuses a value whose JSON, YAML or TOML would be too long. Each level is indented by `margin`.
void check_written_size(const schema::JsonValue& value, std::size_t margin);
[[nodiscard]] schema::JsonValue parse_yaml(const std::string& text);
[[nodiscard]] std::string yaml_text(const schema::JsonValue& value);
[[nodiscard]] std::string toml_text(const schema::JsonValue& value);

// The groups that task_functions() is made of.
void add_text_functions(Functions& all);
void add_data_functions(Functions& all);
void add_grouping_functions(Functions& all);
void add_number_functions(Functions& all);
void add_sprig_functions(Functions& all);

}  // namespace drover::agent::go_template
