// Converts the rows that a log entry changed into events for subscribers. See events.hpp.
#include "engine/state/query/events.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/state/query/read.hpp"
#include "engine/state/query/shown_acl.hpp"
#include "engine/state/query/shown_csi.hpp"

namespace drover::state {
namespace {

using schema::Event;

std::string event_id(std::string_view raw) { return raw.empty() ? "" : to_uuid(raw).text(); }

Event event_about(std::string key, std::string_view namespace_ = {},
                  std::initializer_list<std::string> filter_keys = {}) {
    Event event;
    event.set_key(std::move(key));
    event.set_namespace_(std::string{namespace_});
    for (const std::string& one : filter_keys) event.add_filter_keys(one);
    return event;
}

// ---- the keys that subscribers filter by

Event head_of(const schema::Job& row) { return event_about(row.id(), row.namespace_()); }
Event head_of(const schema::Evaluation& row) {
    return event_about(event_id(row.id()), row.namespace_(),
                       {row.job_id(), event_id(row.deployment_id())});
}
Event head_of(const AllocationRow& row) {
    return event_about(row.id.text(), row.body.namespace_(),
                       {std::string{row.body.job_id()}, event_id(row.body.deployment_id())});
}
Event head_of(const schema::Deployment& row) {
    return event_about(event_id(row.id()), row.namespace_(), {row.job_id()});
}
Event head_of(const schema::Node& row) { return event_about(event_id(row.id())); }
Event head_of(const schema::NodePool& row) { return event_about(row.name()); }
Event head_of(const schema::ServiceRegistration& row) {
    return event_about(row.id(), row.namespace_(), {row.job_id(), row.service_name()});
}
Event head_of(const schema::AclToken& row) { return event_about(event_id(row.accessor_id())); }
Event head_of(const schema::AclPolicy& row) { return event_about(row.name()); }
Event head_of(const schema::AclRole& row) {
    return event_about(event_id(row.id()), {}, {row.name()});
}
Event head_of(const schema::AclAuthMethod& row) { return event_about(row.name()); }
Event head_of(const schema::AclBindingRule& row) {
    return event_about(event_id(row.id()), {}, {row.auth_method()});
}
Event head_of(const schema::HostVolume& row) {
    return event_about(event_id(row.id()), row.namespace_(),
                       {event_id(row.id()), row.name(), row.plugin_id()});
}
Event head_of(const schema::CsiVolume& row) {
    return event_about(row.id(), row.namespace_(), {row.id(), row.name(), row.plugin_id()});
}
Event head_of(const schema::CsiAttachment& row) {
    return event_about(row.volume_id(), row.namespace_(),
                       {row.volume_id(), event_id(row.node_id())});
}
Event head_of(const schema::CsiNode& row) {
    Event event = event_about(event_id(row.id()), {});
    for (const schema::CsiInfo& plugin : row.plugins()) event.add_filter_keys(plugin.plugin_id());
    return event;
}
Event head_of(const schema::Variable& row) { return event_about(row.path(), row.namespace_()); }

// ---- payloads

void carry(Event& event, const schema::Job& row) { *event.mutable_job() = row; }
void carry(Event& event, const schema::Evaluation& row) { *event.mutable_evaluation() = row; }
void carry(Event& event, const AllocationRow& row) {
    *event.mutable_allocation() = shown(row.body);
}
void carry(Event& event, const schema::Deployment& row) { *event.mutable_deployment() = row; }
void carry(Event& event, const schema::Node& row) {
    (*event.mutable_node() = row).clear_secret_id();
}
void carry(Event& event, const schema::NodePool& row) { *event.mutable_node_pool() = row; }
void carry(Event& event, const schema::ServiceRegistration& row) { *event.mutable_service() = row; }
void carry(Event& event, const schema::AclToken& row) {
    (*event.mutable_token() = row).clear_secret_id();
}
void carry(Event& event, const schema::AclPolicy& row) { *event.mutable_policy() = row; }
void carry(Event& event, const schema::AclRole& row) { *event.mutable_role() = row; }
void carry(Event& event, const schema::AclAuthMethod& row) {
    *event.mutable_auth_method() = redacted(row);
}
void carry(Event& event, const schema::AclBindingRule& row) { *event.mutable_binding_rule() = row; }
void carry(Event& event, const schema::HostVolume& row) { *event.mutable_host_volume() = row; }
void carry(Event& event, const schema::CsiVolume& row) {
    *event.mutable_csi_volume() = schema::without_secrets(row);
}
void carry(Event& event, const schema::CsiAttachment& row) {
    event.mutable_csi_volume()->set_id(row.volume_id());
    event.mutable_csi_volume()->set_namespace_(row.namespace_());
    if (!event.is_removal()) add_claims(row, *event.mutable_csi_volume());
}
void carry(Event& event, const schema::CsiNode& row) { *event.mutable_csi_node() = row; }
void carry(Event& event, const schema::Variable& row) {
    (*event.mutable_variable() = row).clear_sealed();
    event.mutable_variable()->clear_lock();
}

// Returns an empty string if the change produces no event, as for garbage collection.
std::string_view type_of_event(const EventTopic& topic, const Happening& happening,
                               bool is_removal) {
    // An entry without events of its own may free the slot of a rolling restart for the next one.
    if (!is_removal && happening.type.empty() && topic.name == "Allocation")
        return "AllocationUpdated";
    if (!is_removal) return topic.written.empty() ? happening.type : topic.written;
    // A job that a request purges has the event type of that request.
    return topic.name == "Job" && !happening.type.empty() ? happening.type : topic.removed;
}

struct EventReader {
    std::string_view namespace_;
    const schema::EventSubscription& subscription;
    AclFilter acl_filter;

    [[nodiscard]] bool wants(const Event& event) const {
        const std::string& own = event.namespace_();
        if (!own.empty() && namespace_ != "*" && own != namespace_) return false;
        if (event.topic() == "CSIVolume" && !acl_filter.may_read_csi_volumes(own)) return false;
        return std::ranges::any_of(subscription.topics(), [&](const auto& one) {
            return (one.name() == "*" || one.name() == event.topic()) &&
                   (one.key() == "*" || one.key() == event.key() ||
                    std::ranges::count(event.filter_keys(), one.key()) != 0);
        });
    }
};

// A row written several times by one entry yields one event, with its final value. A row whose
// modify index did not change yields no event.
template <class Kind>
void add_events(const EventTopic& topic, const Happening& happening, const EventReader& reader,
                schema::EventList& list) {
    const RowsOf<Kind>& rows = happening.changes.of<Kind>();
    if (rows.empty()) return;
    const std::set<const void*> removed{happening.changes.removed.begin(),
                                        happening.changes.removed.end()};  // for lookups only
    std::set<std::pair<std::string, std::string>> seen;
    const int first = list.events_size();
    for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
        const bool is_removal = removed.contains(row->get());
        if (!is_removal && modify_index(*row) != happening.index) continue;
        Event event = head_of(**row);
        event.set_topic(std::string{topic.name});
        if (!reader.wants(event) || !reader.acl_filter.sees(**row)) continue;
        const bool is_per_node = Kind::table == Table::csi_attachments;
        if (!seen.emplace(event.namespace_(),
                          event.key() + (is_per_node ? event.filter_keys(1) : ""))
                 .second)
            continue;
        event.set_type(std::string{type_of_event(topic, happening, is_removal)});
        if (event.type().empty()) continue;
        event.set_index(happening.index);
        event.set_is_removal(is_removal);
        carry(event, **row);
        *list.add_events() = std::move(event);
    }
    std::reverse(list.mutable_events()->pointer_begin() + first,
                 list.mutable_events()->pointer_end());
}

}  // namespace

void fill_events(const EventSlice& slice, std::string_view namespace_, const schema::Query& query,
                 const acl::Caller* caller, schema::Response& response) {
    const EventReader reader{namespace_, query.events(), AclFilter{caller, query}};
    const std::vector<Table> tables = tables_of(query.events());
    schema::EventList& list = *response.mutable_events();
    response.set_index(slice.through);
    for (const HappeningPtr& happening : slice.happenings) {
        for_each_kind([&]<class Kind>(Kind) {
            if constexpr (!Kind::traits.topic.name.empty()) {
                if (std::ranges::count(tables, Kind::table) == 0) return;
                add_events<Kind>(Kind::traits.topic, *happening, reader, list);
            }
        });
    }
}

}  // namespace drover::state
