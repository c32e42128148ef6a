// Lists which job fields have an effect in this release. Setting an ignored field causes a warning,
// because the job would otherwise appear to work as written.
#pragma once

#include <optional>

#include "engine/jobspec/validator.hpp"

namespace google::protobuf {
class FieldDescriptor;
}

namespace drover::jobspec {

// Returns nullopt if the field is not classified; a test catches such fields. Fields nested in an
// ignored field need no classification.
[[nodiscard]] std::optional<bool> has_effect(const google::protobuf::FieldDescriptor& field);

// Adds one warning, with the job-file name, for each field that is set but has no effect.
void warn_of_ignored_fields(const schema::Job& job, const Findings& findings);

}  // namespace drover::jobspec
