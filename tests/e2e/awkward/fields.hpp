// Lists the fields of a JSON request body, and replaces one field's value.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/schema/json_value.hpp"

namespace drover::agent::awkward {

// A path into a JSON value: member names, and list indexes written as digits.
using Path = std::vector<std::string>;
enum class Kind : std::uint8_t { text, number, list, map, other };

// Returns every field in the body, plus the omitted fields that the schema type declares. For
// `type`, "Job:Job" means that the member Job is a schema::Job, and "Namespace" means that the
// whole body is a schema::Namespace.
[[nodiscard]] std::map<Path, Kind> fields_of(const schema::JsonValue& body,
                                             const std::string& type);

// Returns null if the body has no value at the path.
[[nodiscard]] const schema::JsonValue& value_at(const schema::JsonValue& body, const Path& path);
// Returns the body as text with `json` inserted at the path. Missing parents are created.
[[nodiscard]] std::string with_field(schema::JsonValue body, const Path& path,
                                     const std::string& json);

}  // namespace drover::agent::awkward
