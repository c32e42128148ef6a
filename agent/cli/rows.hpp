// Tables that several commands show, and ids that people shorten.
#pragma once

#include <string>

#include "agent/cli/command.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::cli {

// ID, Node ID, Task Group, Version, Desired, Status, Created, Modified.
[[nodiscard]] std::string allocation_rows(const schema::JsonValue& allocations, bool verbose);

// ID, Job ID, Job Version, Status, Description.
[[nodiscard]] std::string deployment_rows(const schema::JsonValue& deployments, bool verbose);
// One deployment, and below it how far each group is.
[[nodiscard]] std::string deployment_text(const schema::JsonValue& deployment, bool verbose);

// The events of a job's groups, the newest first. `status` is what /v1/job/:id/scale answers.
[[nodiscard]] std::string scaling_event_rows(const schema::JsonValue& status, bool verbose);

// The one object of a list whose id begins so, whole.
// `list` is "/v1/allocations", `one` is "/v1/allocation/", `what` names it in errors.
[[nodiscard]] schema::JsonValue find_by_prefix(const Invocation& invocation,
                                               const std::string& list, const std::string& one,
                                               const std::string& what, const std::string& prefix);

// The same for what has a name. `what` is "node pool".
[[nodiscard]] schema::JsonValue find_by_name(const Invocation& invocation, const std::string& list,
                                             const std::string& one, const std::string& what,
                                             const std::string& name);

// The job of this id, or the one whose id begins so.
[[nodiscard]] schema::JsonValue find_job(const Invocation& invocation, const std::string& id);

[[nodiscard]] schema::JsonValue node_by_prefix(const Invocation& invocation,
                                               const std::string& prefix);
// The id of the node that the agent runs.
[[nodiscard]] std::string own_node_id(ApiClient& api);

// Adds the whole id of the node that -node-id names, if any.
void add_node_parameter(const Invocation& invocation, Parameters& parameters);

// Stubs as a list.
void print_nodes(const Invocation& invocation, const schema::JsonValue& nodes);
void print_jobs(const Invocation& invocation, const schema::JsonValue& jobs);

// The pairs of -meta, each of which is written as key=value.
[[nodiscard]] schema::JsonValue::Object meta_of(const Flags& flags);
// The notes that people keep with an object, as a block.
[[nodiscard]] std::string meta_text(const schema::JsonValue& json);

// -filter, -per-page and -page-token as parameters of a list; and how to go on after a page.
[[nodiscard]] Parameters paging(const Flags& flags);
int tell_next_page(const Reply& reply);

// Warns of keys that are taken and change nothing.
void report_idle(const std::vector<std::string>& keys);

}  // namespace drover::agent::cli
