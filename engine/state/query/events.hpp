// The event stream: what the latest entries have changed, and which of it a reader gets.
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

struct EventTopic {
    std::string_view name;
    Table table;
};
// Those that can have events here. Nomad's topics for volumes and plugins may be asked for too.
inline constexpr std::array event_topics{EventTopic{"Job", Table::jobs},
                                         EventTopic{"Evaluation", Table::evaluations},
                                         EventTopic{"Allocation", Table::allocations},
                                         EventTopic{"Deployment", Table::deployments},
                                         EventTopic{"Node", Table::nodes},
                                         EventTopic{"NodePool", Table::node_pools},
                                         EventTopic{"Service", Table::services},
                                         EventTopic{"ACLToken", Table::acl_tokens},
                                         EventTopic{"ACLPolicy", Table::acl_policies},
                                         EventTopic{"ACLRole", Table::acl_roles},
                                         EventTopic{"ACLAuthMethod", Table::auth_methods},
                                         EventTopic{"ACLBindingRule", Table::binding_rules},
                                         EventTopic{"Variable", Table::variables}};

[[nodiscard]] std::vector<Table> tables_of(const schema::EventSubscription& subscription);

// What one entry has changed. It shares its rows with the state; events are made when they are
// read.
struct Happening {
    std::uint64_t index{};
    std::string_view type;  // of its events, where their topic has no types of its own
    Changes changes;
    std::size_t bytes{};  // of the entry or of its rows, whichever is more
};
using HappeningPtr = std::shared_ptr<const Happening>;

// The next part of the stream for one reader.
struct EventSlice {
    std::vector<HappeningPtr> happenings;
    std::uint64_t through{};  // the reader goes on after this index
};

// Each server keeps its own. They hold the same for every index, so a reader may change servers.
class EventLog {
public:
    // A new reader finds the latest `size` entries that have events. More are kept for readers that
    // are under way, while they take little room.
    explicit EventLog(std::size_t size) : size_{size} {}

    // The state was replaced, or loaded: nothing before it can be told.
    void begin_at(const StateView& view);
    void note(std::uint64_t index, const schema::Entry& entry, Changes changes, std::size_t bytes);
    // Fails where a reader that continues would miss events.
    [[nodiscard]] Result<EventSlice> slice(const schema::Query& query,
                                           std::uint64_t applied_index) const;

private:
    std::size_t size_;
    std::deque<HappeningPtr> kept_;
    std::size_t bytes_{};
    std::array<std::uint64_t, table_count> dropped_{};  // the latest change that cannot be told
};

// Fills the response with the events of the slice that the query asks for and `caller` may see.
void tell_events(const EventSlice& slice, std::string_view namespace_, const schema::Query& query,
                 const acl::Caller* caller, schema::Response& response);

}  // namespace drover::state
