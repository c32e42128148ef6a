// The views of the state that a write can declare, and the one function that provides them.
//
// A leader drafts a write while earlier entries are in flight: they are proposed and not yet
// applied, and the write's entry will be applied after them. A draft that copies from the applied
// state can therefore undo such an entry, and one that lists from it can miss what the entry adds.
// Each row of the table of writes (writes.hpp) says how its draft deals with that.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "engine/server/writes/draft.hpp"

namespace drover::server {

// The draft reads no state. It gets a RequestContext, so it cannot.
struct NoView {};

// The draft reads the applied state, and nothing protects it from entries in flight. That is sound
// if apply() checks again what the draft has relied on, or if an outdated decision does no harm.
struct AppliedView {};

// The applied state with the sender's previous write of this kind: the write waits for that one.
struct OrderedView {
    // Returns null if the request names no sender.
    const std::string* (*sender_of)(const schema::Request& request);
};

// An ordered view that also has the committed entries that the request refers to. A follower may
// have shown such an entry to the sender before the leader has applied it.
struct CommittedView : OrderedView {
    // Counts the items of the request that the draft would leave out in this view.
    std::ptrdiff_t (*count_unmatched)(const state::StateView& view, const schema::Request& request);
};

// The applied state, once no entry in flight changes the row that the draft copies from.
struct SettledView {
    // Returns the version of that row, or nullopt if this request copies nothing.
    std::optional<std::uint64_t> (*version_in)(const state::StateView& view,
                                               const schema::Request& request);
    const char* timeout_message;
};

// The applied state, once the scheduler has done the work that the draft builds on.
struct ScheduledView {
    bool (*awaits_plan)(const state::StateView& view, const schema::Request& request);
    const char* timeout_message;
};

// The applied state, for a write that its sender repeats anyway. An entry that restates a value of
// the applied state is dropped if an entry in flight changes that value.
struct RecheckedView {
    bool (*restates)(const state::StateView& view, const schema::Entry& entry);
};

// The state after all entries in flight. Those may never commit, so a rejection must not rest on
// them: a request that is rejected there is drafted again from the applied state.
struct FutureView {};

using WriteView = std::variant<NoView, AppliedView, OrderedView, CommittedView, SettledView,
                               ScheduledView, RecheckedView, FutureView>;

// Returns the sender whose writes of this kind must be applied one at a time, or null.
[[nodiscard]] const std::string* ordered_sender(const WriteView& view,
                                                const schema::Request& request);

struct LeaderContext {
    const Config& config;
    const state::StateView& applied;
    control::Leader& leader;  // has the entries in flight
    control::Mint mint;
    // Committed entries are still to be applied, and this write has not waited for them yet.
    bool can_catch_up{};
};

struct LeaderDraft {
    Draft draft{};
    const char* hold_reason = nullptr;  // not null: nothing was drafted, and the write must wait
    bool must_catch_up = false;         // the write must wait for a read index and be drafted again
};

// Computing the future state applies every entry in flight a second time. It is therefore computed
// only for a request that depends on it.
[[nodiscard]] Result<LeaderDraft> draft_from_view(const WriteView& view,
                                                  const schema::Request& request,
                                                  const acl::CallerPtr& caller,
                                                  const LeaderContext& context);

}  // namespace drover::server
