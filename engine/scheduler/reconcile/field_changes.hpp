// Classifies each job field by how changing it affects running allocations. Every new schema field
// must be added here; a test checks this against the descriptors.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace drover::scheduler {

enum class Change : std::uint8_t {
    replaces,  // destructive update: the running allocations are replaced
    in_place,  // in-place update: the new value applies without a restart
    nothing,   // an identifier, or a field that the servers set
    by_parts,  // a message whose own fields are classified
    special,   // changes.cpp has a special rule for the field
};

// Looks up a field by its full name, such as "drover.schema.Task.user". Returns nullopt if the
// field is not classified.
[[nodiscard]] std::optional<Change> change_of(std::string_view field);

// Returns the full names of all classified fields.
[[nodiscard]] std::vector<std::string> classified_fields();

}  // namespace drover::scheduler
