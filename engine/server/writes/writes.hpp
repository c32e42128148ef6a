// Describes a write request: which view of the state it needs, how it becomes a log entry, and how
// its response is built. Each subject has a table of its writes at the end of its draft_*.cpp.
#pragma once

#include <array>
#include <span>

#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/write_view.hpp"

namespace drover::server {

// A request with its applied log entry. Any server that has applied the entry can build the
// response.
struct AppliedWrite {
    const schema::Request& request;
    const schema::Entry& entry;
    const state::StateView& after;
    schema::Response& response;
};

// A row cannot be built without a view, and a draft that reads the state cannot declare NoView.
struct Write {
    using Body = schema::Request::BodyCase;
    using DraftFromState = Result<Draft> (*)(const DraftContext& context);
    using DraftFromRequest = Result<Draft> (*)(const RequestContext& context);
    using FillResponse = void (*)(const AppliedWrite& written);

    constexpr Write(Body kind, WriteView needs, DraftFromState draft, FillResponse fill = nullptr)
        : body{kind}, view{needs}, draft_from_state{draft}, fill_response{fill} {}
    constexpr Write(Body kind, NoView needs, DraftFromRequest draft, FillResponse fill = nullptr)
        : body{kind}, view{needs}, draft_from_request{draft}, fill_response{fill} {}
    Write(Body, NoView, DraftFromState, FillResponse = nullptr) = delete;

    Body body;
    WriteView view;
    // Both are null if the request concerns Raft itself, so that no state entry is drafted for it.
    DraftFromState draft_from_state = nullptr;
    DraftFromRequest draft_from_request = nullptr;
    // Null if the response contains only the index.
    FillResponse fill_response;
};

#define DROVER_DECLARE(subject) [[nodiscard]] std::span<const Write> subject##_writes();
DROVER_SUBJECTS(DROVER_DECLARE)
#undef DROVER_DECLARE

#define DROVER_NAME(subject) subject##_writes,
inline constexpr std::array writes_by_subject{DROVER_SUBJECTS(DROVER_NAME)};
#undef DROVER_NAME

// Returns null for a read-only request.
[[nodiscard]] const Write* find_write(const schema::Request& request);

// ---- response builders, defined in written.cpp unless noted

void fill_job_response(const AppliedWrite& written, const state::JobKey& key);
void fill_registered_job_response(const AppliedWrite& written);
void fill_dispatched_job_response(const AppliedWrite& written);
void fill_tagged_version_response(const AppliedWrite& written);
void fill_stopped_allocation_response(const AppliedWrite& written);
void fill_deployment_response(const AppliedWrite& written);
// Builds the response to a check-and-set or lock conflict, with as much of the stored variable as
// the caller may see. It is defined in draft_variable.cpp.
void fill_variable_conflict_response(const AppliedWrite& written, const acl::Caller& caller);
template <class Evaluations>
void fill_node_response(const AppliedWrite& written, const Evaluations& evaluations) {
    schema::NodeWritten& node = *written.response.mutable_node_written();
    for (const auto& evaluation : evaluations) node.add_evaluation_ids(evaluation.id());
}

}  // namespace drover::server
