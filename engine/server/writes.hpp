// Every request that may change the state, described once: how it becomes an entry of the log, and
// what its answer holds. Whoever adds one adds a line to the list in writes.cpp, and says in
// engine/acl/write_rules.cpp who may make it; until then only a management token may.
#pragma once

#include "engine/server/draft.hpp"

namespace drover::server {

// An entry that a request became, after it was applied. Any server that applied it can answer.
struct Written {
    const schema::Request& request;
    const schema::Entry& entry;
    const state::StateView& after;
    schema::Response& response;
};

struct Write {
    schema::Request::BodyCase body;
    // Null: no entry of the log is drafted for it, since it is about the log itself.
    Result<Draft> (*draft)(const DraftContext& context) = nullptr;
    // Null: there is nothing more to tell than the index.
    void (*tell)(const Written& written) = nullptr;
};

// Null for what only reads.
[[nodiscard]] const Write* find_write(const schema::Request& request);

// ---- what several of them tell; written.cpp

void tell_job(const Written& written, const state::JobKey& key);
void tell_registered_job(const Written& written);
void tell_dispatched_job(const Written& written);
void tell_tagged_version(const Written& written);
void tell_stopped_allocation(const Written& written);
void tell_deployment(const Written& written);
void tell_acl(const Written& written);       // draft_acl.cpp
void tell_variable(const Written& written);  // draft_variable.cpp, as the next two
void tell_root_key(const Written& written);
// The answer to a lost race: what the caller may see of the stored variable.
void tell_variable_conflict(const Written& written, const acl::Caller& caller);
template <class Evaluations>
void tell_node(const Written& written, const Evaluations& evaluations) {
    schema::NodeWritten& node = *written.response.mutable_node_written();
    for (const auto& evaluation : evaluations) node.add_evaluation_ids(evaluation.id());
}

}  // namespace drover::server
