// Names the fields of Nomad's records that have a value, and no place in Drover's state.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "engine/schema/json_value.hpp"

namespace drover::migration {

// The number of values, by a name such as "Namespace.RequiredExtraClaims".
using DroppedFields = std::map<std::string, std::int64_t>;

// A field does not count if it is empty, or if the import reads or derives it in another way.
void note_dropped(const std::string& type, const std::string& field, const schema::JsonValue& value,
                  DroppedFields& dropped);

}  // namespace drover::migration
