// Turns Nomad's stored records into the schema's messages. Their keys are those of the API, so the
// JSON codec reads them once the values have the API's forms.
#pragma once

#include "engine/consul_vault/json.hpp"
#include "engine/migration/dropped_fields.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/state/rows.hpp"
#include "engine/state/types.hpp"

namespace drover::migration {

using consul_vault::items_of;
using consul_vault::Json;
using consul_vault::member;
using consul_vault::members_of;
using consul_vault::number_in;
using consul_vault::text_in;
using consul_vault::truth_in;

[[nodiscard]] Result<void> read_record(Json record, google::protobuf::Message& message,
                                       DroppedFields* dropped = nullptr);
// The job is canonical, and each of its groups has tasks.
[[nodiscard]] Result<state::JobPtr> read_job(Json record, DroppedFields* dropped = nullptr);
// `job` is the one that the record embeds. The result refers to it, and does not contain it.
[[nodiscard]] Result<schema::Allocation> read_allocation(Json record, const state::JobPtr& job,
                                                         DroppedFields* dropped = nullptr);

// Returns the same ID on servers and nodes, for an object that has none in Nomad.
[[nodiscard]] Uuid derived_id(const std::string& scope, const std::string& name);

}  // namespace drover::migration
