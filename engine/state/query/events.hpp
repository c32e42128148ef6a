// The event stream: a buffer of recent changes, and the selection of events for each subscriber.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/state/view.hpp"
#include "engine/state/watch.hpp"

namespace drover::acl {
struct Caller;
}  // namespace drover::acl
namespace drover::schema {
class Entry;
class EventSubscription;
class Query;
class Response;
}  // namespace drover::schema

namespace drover::state {

[[nodiscard]] std::vector<Table> tables_of(const schema::EventSubscription& subscription);

// The changes made by one log entry. The rows are shared with the state, and events are built from
// them on read.
struct Happening {
    std::uint64_t index{};
    std::string_view type;  // event type, for topics without their own types
    Changes changes;
    std::size_t bytes{};  // size of the entry or of its rows, whichever is larger
};
using HappeningPtr = std::shared_ptr<const Happening>;

// The next batch of the stream for one subscriber.
struct EventSlice {
    std::vector<HappeningPtr> happenings;
    std::uint64_t through{};  // the subscriber continues after this index
};

// Each server keeps its own event log. All logs agree at every index, so a subscriber can switch
// servers.
class EventLog {
public:
    // The buffer drops its oldest entries above these limits, but never the newest one. The first
    // limit applies without subscribers, the second with subscribers.
    static constexpr std::size_t unread_bytes_max = std::size_t{4} << 20,
                                 bytes_max = std::size_t{64} << 20;

    // A new subscriber sees the latest `size` entries that have events. Older entries are kept for
    // existing subscribers as long as they use little memory.
    explicit EventLog(std::size_t size) : size_{size} {}

    // Resets the log after the state was loaded or replaced. Earlier events become unavailable.
    void begin_at(const StateView& view);
    void note(std::uint64_t index, const schema::Entry& entry, Changes changes, std::size_t bytes);
    void set_subscribed(bool is_subscribed) { is_subscribed_ = is_subscribed; }
    // Fails if a continuing subscriber would miss events.
    [[nodiscard]] Result<EventSlice> slice(const schema::Query& query,
                                           std::uint64_t applied_index) const;
    [[nodiscard]] std::size_t bytes() const { return bytes_; }

private:
    [[nodiscard]] bool is_too_large() const;

    std::size_t size_;
    std::deque<HappeningPtr> kept_;
    std::size_t bytes_{};
    bool is_subscribed_{};
    // per table, index of the last dropped change
    std::array<std::uint64_t, table_count> dropped_{};
};

// Fills the response with the events of the slice that the query asks for and `caller` may see.
void fill_events(const EventSlice& slice, std::string_view namespace_, const schema::Query& query,
                 const acl::Caller* caller, schema::Response& response);

}  // namespace drover::state
