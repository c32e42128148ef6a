// The table of write requests: how each becomes a log entry, and how its response is built. To add
// a write, add a line to the table in writes.cpp and declare its ACL rights. A write without
// declared rights needs a management token.
#pragma once

#include "engine/server/draft.hpp"

namespace drover::server {

// A request with its applied log entry. Any server that has applied the entry can build the
// response.
struct Written {
    const schema::Request& request;
    const schema::Entry& entry;
    const state::StateView& after;
    schema::Response& response;
};

struct Write {
    schema::Request::BodyCase body;
    // Null if the request concerns Raft itself, so that no state entry is drafted for it.
    Result<Draft> (*draft)(const DraftContext& context) = nullptr;
    // Null if the response contains only the index.
    void (*tell)(const Written& written) = nullptr;
};

// Returns null for a read-only request.
[[nodiscard]] const Write* find_write(const schema::Request& request);

// ---- response builders, defined in written.cpp unless noted

void tell_job(const Written& written, const state::JobKey& key);
void tell_registered_job(const Written& written);
void tell_dispatched_job(const Written& written);
void tell_tagged_version(const Written& written);
void tell_stopped_allocation(const Written& written);
void tell_deployment(const Written& written);
void tell_acl(const Written& written);       // draft_acl.cpp
void tell_variable(const Written& written);  // draft_variable.cpp, like the next two
void tell_root_key(const Written& written);
// Builds the response to a check-and-set or lock conflict, with as much of the stored variable as
// the caller may see.
void tell_variable_conflict(const Written& written, const acl::Caller& caller);
template <class Evaluations>
void tell_node(const Written& written, const Evaluations& evaluations) {
    schema::NodeWritten& node = *written.response.mutable_node_written();
    for (const auto& evaluation : evaluations) node.add_evaluation_ids(evaluation.id());
}

}  // namespace drover::server
