// The event log's retention, and the watches of event subscribers. See events.hpp.
#include <algorithm>
#include <utility>

#include "engine/schema/objects/declarations.hpp"
#include "engine/state/query/events.hpp"
#include "engine/state/query/read.hpp"

namespace drover::state {
namespace {

constexpr std::size_t spare_happenings = 1024;
constexpr std::size_t spare_bytes = std::size_t{8} << 20;
constexpr std::size_t slice_bytes = std::size_t{256} << 10;  // may be exceeded by one entry

// An empty result means that the entry produces events only in topics that have their own event
// types.
std::string_view event_type_of(const schema::Entry& entry) {
    const schema::DeploymentChange& change = entry.change_deployment();
    if (change.promote_all() || !change.promoted_groups().empty()) return "DeploymentPromotion";
    if (!change.healthy_allocation_ids().empty() || !change.unhealthy_allocation_ids().empty())
        return "DeploymentAllocHealth";
    // The release of a held cluster postpones the deadlines of deployments and drains.
    const auto& settings = entry.change_scheduler_configuration().configuration();
    if (settings.has_held() && !settings.held()) return "DeploymentStatusUpdate";
    const std::string_view declared = schema::declaration_of(entry).event();
    return declared == "-" ? std::string_view{} : declared;
}

template <class Visit>
void each_changed_topic(const Changes& changes, Visit visit) {
    for_each_kind([&]<class Kind>(Kind) {
        if constexpr (!Kind::traits.topic.name.empty()) {
            if (!changes.of<Kind>().empty()) visit(Kind::table);
        }
    });
}

std::size_t weight_of(const google::protobuf::MessageLite& row) { return row.ByteSizeLong(); }
// What an allocation shares with other rows does not count, and its job is never sent.
std::size_t weight_of(const AllocationRow& row) { return sizeof row + row.body.own_size(); }

// Drops the rows of tables that have no event topic, and returns the size of the remaining rows.
std::size_t keep_topics_only(Changes& changes) {
    std::size_t bytes = 0;
    for_each_kind([&]<class Kind>(Kind) {
        if constexpr (!Kind::traits.topic.name.empty()) {
            for (const auto& row : changes.of<Kind>()) bytes += weight_of(*row);
        } else {
            changes.of<Kind>() = {};
        }
    });
    return bytes;
}

IndexSource index_of_events(const StateView& view, const ReadRequest& question) {
    std::uint64_t index = 1;
    for (const Table table : tables_of(question.query.events())) {
        index = std::max(index, view.table_index(table));
    }
    return {index};
}

// Subscribers also watch the ACL tables. Each wake-up authorises them again, so a revocation takes
// effect at once.
std::vector<WatchKey> wakes_of_events(const ReadRequest& question) {
    std::vector<Table> tables = tables_of(question.query.events());
    for (const Table rights : {Table::acl_tokens, Table::acl_policies, Table::acl_roles}) {
        if (std::ranges::count(tables, rights) == 0) tables.push_back(rights);
    }
    std::vector<WatchKey> keys;
    keys.reserve(tables.size());
    for (const Table table : tables) keys.push_back(watch_any(table));
    return keys;
}

// The state holds no events, so this answer is empty. The server fills it from its event log.
constexpr std::array event_read_table{
    Read{Query::kEvents, [](const ReadContext& context) { context.response.mutable_events(); },
         index_of_events, wakes_of_events}};

}  // namespace

std::span<const Read> event_reads() { return event_read_table; }

std::vector<Table> tables_of(const schema::EventSubscription& subscription) {
    std::vector<Table> tables;
    const auto add = [&](Table table, std::string_view topic) {
        const auto names_it = [&](const auto& one) {
            return one.name() == "*" || one.name() == topic;
        };
        if (!topic.empty() && std::ranges::any_of(subscription.topics(), names_it))
            tables.push_back(table);
    };
    for_each_kind([&]<class Kind>(Kind) { add(Kind::table, Kind::traits.topic.name); });
    return tables;
}

void EventLog::begin_at(const StateView& view) {
    kept_.clear();
    bytes_ = 0;
    dropped_ = view.tables().last_index;
}

bool EventLog::is_too_large() const {
    if (bytes_ > (is_subscribed_ ? bytes_max : unread_bytes_max)) return kept_.size() > 1;
    return kept_.size() > size_ && (kept_.size() > spare_happenings || bytes_ > spare_bytes);
}

void EventLog::note(std::uint64_t index, const schema::Entry& entry, Changes changes,
                    std::size_t bytes) {
    bool has_events = false;
    each_changed_topic(changes, [&](Table /*table*/) { has_events = true; });
    if (!has_events) return;
    bytes = std::max(bytes, keep_topics_only(changes));
    kept_.push_back(std::make_shared<const Happening>(
        Happening{index, event_type_of(entry), std::move(changes), bytes}));
    bytes_ += bytes;
    while (is_too_large()) {
        const Happening& oldest = *kept_.front();
        each_changed_topic(oldest.changes, [&](Table table) {
            dropped_.at(static_cast<std::size_t>(table)) = oldest.index;
        });
        bytes_ -= oldest.bytes;
        kept_.pop_front();
    }
}

Result<EventSlice> EventLog::slice(const schema::Query& query, std::uint64_t applied_index) const {
    const std::uint64_t after = query.min_index();
    const std::vector<Table> tables = tables_of(query.events());
    auto at = std::ranges::upper_bound(kept_, after, {}, &Happening::index);
    if (query.events().continues()) {
        for (const Table table : tables) {
            if (dropped_.at(static_cast<std::size_t>(table)) <= after) continue;
            return fail(
                Errc::conflict,
                "subscription closed by server, client should resubscribe: the events after "
                "index " +
                    std::to_string(after) + " are no longer kept");
        }
    } else {
        at = std::max(at, kept_.end() - static_cast<std::ptrdiff_t>(std::min(size_, kept_.size())));
    }
    // A new subscriber passes a future index to receive only new events.
    EventSlice slice{{}, std::max(applied_index, query.events().continues() ? after : 0)};
    for (std::size_t bytes = 0; at != kept_.end() && bytes < slice_bytes; ++at) {
        bool is_wanted = false;
        each_changed_topic((*at)->changes, [&](Table table) {
            is_wanted |= std::ranges::count(tables, table) != 0;
        });
        if (!is_wanted) continue;
        slice.happenings.push_back(*at);
        bytes += (*at)->bytes;
    }
    if (at != kept_.end()) slice.through = slice.happenings.back()->index;
    return slice;
}

}  // namespace drover::state
