// The fields of a JSON body, and the body with one of them replaced.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/schema/json_value.hpp"

namespace drover::agent::awkward {

// Names of members, and positions in lists as digits.
using Path = std::vector<std::string>;
enum class Kind : std::uint8_t { text, number, list, map, other };

// All that the body holds. `type` adds the fields that it leaves out: "Job:Job" says that the
// member Job is a schema::Job, and "Namespace" that the whole body is one.
[[nodiscard]] std::map<Path, Kind> fields_of(const schema::JsonValue& body,
                                             const std::string& type);

// Null where the body has nothing there.
[[nodiscard]] const schema::JsonValue& value_at(const schema::JsonValue& body, const Path& path);
// The body's text with `json` at the path, whose missing parents are made.
[[nodiscard]] std::string with_field(schema::JsonValue body, const Path& path,
                                     const std::string& json);

}  // namespace drover::agent::awkward
