// Declares the function groups that task_functions() combines. Internal to this directory.
#pragma once

#include <initializer_list>
#include <string>

#include "agent/go_template/go_template.hpp"
#include "engine/base/time.hpp"

namespace drover::agent::go_template {

using Given = const Arguments&;
using Takes = Function::Takes;
constexpr std::size_t any_count = Function::any;

// One row of a function table. A method is named "TYPE.Name" (see fields.hpp), and gets its
// receiver as the first argument.
struct Definition {
    const char* name;
    std::size_t least, most;
    schema::JsonValue (*run)(Given);
    Takes takes{};
    bool is_shallow{};
};
void define(Functions& all, std::initializer_list<Definition> rows);

// Defines a function that returns one of its arguments, or a part of the first, without copying.
[[nodiscard]] inline Function picking(std::size_t least, std::size_t most,
                                      const schema::JsonValue& (*pick)(Given)) {
    return {.least = least, .most = most, .takes = Takes::fields, .is_shallow = true, .pick = pick};
}

void add_text_functions(Functions& all);
void add_word_functions(Functions& all);
void add_regex_functions(Functions& all);
void add_encoding_functions(Functions& all);
void add_path_functions(Functions& all);
void add_number_functions(Functions& all);
void add_sprig_number_functions(Functions& all);  // call after add_number_functions()
void add_data_functions(Functions& all);
void add_list_functions(Functions& all);
void add_map_functions(Functions& all);
void add_grouping_functions(Functions& all);  // call after add_data_functions()
void add_time_functions(Functions& all);
void add_version_functions(Functions& all);
void add_secret_functions(Functions& all);
void add_sprig_functions(Functions& all);  // call after all of the above: it adds aliases

// These two groups need the current time.
void add_clock_functions(Functions& all, WallTime now);
void add_certificate_functions(Functions& all, WallTime now);

// Serializers and parsers that several groups use.
[[nodiscard]] std::string json_text(const schema::JsonValue& value, bool is_pretty,
                                    bool is_escaped);
[[nodiscard]] std::string toml_text(const schema::JsonValue& value);
[[nodiscard]] std::string spew_text(const schema::JsonValue& value);
[[nodiscard]] std::string yaml_text(const schema::JsonValue& value);
[[nodiscard]] schema::JsonValue parse_yaml(const std::string& text);

[[nodiscard]] std::string hmac_sha256(std::string_view message, std::string_view key);
// Returns a uniform random number in [0, count). `count` must not be 0.
[[nodiscard]] std::uint64_t random_below(std::uint64_t count);

}  // namespace drover::agent::go_template
