#include "engine/scheduler/reconcile/changes.hpp"

#include <google/protobuf/util/message_differencer.h>

#include <algorithm>
#include <map>
#include <vector>

#include "engine/scheduler/reconcile/field_changes.hpp"
#include "engine/schema/job.pb.h"
#include "engine/state/rules/catalog.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::scheduler {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::util::MessageDifferencer;

// Only static ports are part of the job spec. The value of a dynamic port is assigned, and is
// ignored.
bool is_static_port(const std::vector<MessageDifferencer::SpecificField>& parents) {
    return !parents.empty() && parents.back().field != nullptr &&
           parents.back().field->name() == "reserved_ports";
}

class InPlaceFields : public MessageDifferencer::IgnoreCriteria {
public:
    bool IsIgnored(const Message& /*before*/, const Message& /*after*/,
                   const FieldDescriptor* field,
                   const std::vector<MessageDifferencer::SpecificField>& parents) override {
        // Inside a message that is compared as a whole, no field is ignored.
        for (const auto& parent : parents) {
            const bool whole =
                parent.field != nullptr && change_of(parent.field->full_name()) == Change::replaces;
            if (whole) return false;
        }
        const auto change = change_of(field->full_name());
        if (field->full_name() == "drover.schema.Port.value") return !is_static_port(parents);
        return change != Change::replaces && change != Change::by_parts;
    }
};

// Compares messages according to the table in field_changes.cpp. Unset fields equal their defaults.
class Comparison {
public:
    Comparison() {
        const auto* port = schema::Port::descriptor();
        const auto* network = schema::NetworkResource::descriptor();
        // The order of ports and tasks is irrelevant.
        for (const char* ports : {"reserved_ports", "dynamic_ports"}) {
            differencer_.TreatAsMap(network->FindFieldByName(ports),
                                    port->FindFieldByName("label"));
        }
        differencer_.TreatAsMap(schema::TaskGroup::descriptor()->FindFieldByName("tasks"),
                                schema::Task::descriptor()->FindFieldByName("name"));
        differencer_.set_message_field_comparison(MessageDifferencer::EQUIVALENT);
        differencer_.AddIgnoreCriteria(new InPlaceFields);  // the differencer takes ownership
    }
    [[nodiscard]] bool same(const Message& before, const Message& after) {
        return differencer_.Compare(before, after);
    }
    // Compares the job-level fields only, not the task groups.
    [[nodiscard]] bool same_job(const schema::Job& before, const schema::Job& after) {
        const auto* job = schema::Job::descriptor();
        std::vector<const FieldDescriptor*> fields;
        for (int i = 0; i < job->field_count(); ++i) {
            if (change_of(job->field(i)->full_name()) == Change::replaces) {
                fields.push_back(job->field(i));
            }
        }
        return differencer_.CompareWithFields(before, after, fields, fields);
    }

private:
    MessageDifferencer differencer_;
};

// Returns the task's effective meta: the job's, the group's and its own, merged.
std::map<std::string, std::string> meta_of(const schema::Job& job, const schema::TaskGroup& group,
                                           const schema::Task& task) {
    std::map<std::string, std::string> meta;
    for (const auto* pairs : {&job.meta(), &group.meta(), &task.meta()}) {
        for (const auto& pair : *pairs) meta[pair.key()] = pair.value();
    }
    return meta;
}

// Each task has these in its NOMAD_UPSTREAM_ variables.
std::map<std::string, int> upstream_ports(const schema::TaskGroup& group) {
    std::map<std::string, int> ports;
    for (const auto& service : group.services()) {
        for (const auto& one : service.connect().sidecar_service().proxy().upstreams())
            ports[one.destination_name()] = one.local_bind_port();
    }
    return ports;
}

// A task can do without the variables of a new upstream, but it must not keep a wrong port.
bool moves_an_upstream(const schema::TaskGroup& old_group, const schema::TaskGroup& new_group) {
    const auto now = upstream_ports(new_group);
    return std::ranges::any_of(upstream_ports(old_group), [&](const auto& before) {
        const auto found = now.find(before.first);
        return found != now.end() && found->second != before.second;
    });
}

// Changing a Connect service changes its sidecar. Adding or removing a service needs no
// replacement.
bool same_services(const schema::TaskGroup& old_group, const schema::TaskGroup& new_group,
                   Comparison& comparison) {
    for (const auto& before : old_group.services()) {
        for (const auto& after : new_group.services()) {
            const bool connected = before.has_connect() || after.has_connect();
            if (before.name() != after.name() || !connected) continue;
            if (!comparison.same(before, after)) return false;
        }
    }
    return true;
}

// If only one version has a `consul` block, both are taken to use the same cluster.
bool same_consul(const schema::TaskGroup& old_group, const schema::TaskGroup& new_group) {
    const auto& before = old_group.consul();
    const auto& after = new_group.consul();
    if (old_group.has_consul() && new_group.has_consul()) {
        return MessageDifferencer::Equals(before, after);
    }
    return before.namespace_() == after.namespace_();
}

bool groups_differ(const schema::Job& old_job, const schema::TaskGroup* before,
                   const schema::Job& new_job, const schema::TaskGroup* after) {
    if (before == nullptr || after == nullptr) return true;
    Comparison comparison;
    if (!comparison.same_job(old_job, new_job) || !comparison.same(*before, *after)) return true;
    if (!same_services(*before, *after, comparison) || !same_consul(*before, *after)) return true;
    if (moves_an_upstream(*before, *after)) return true;
    for (const auto& task : before->tasks()) {
        for (const auto& same : after->tasks()) {
            if (task.name() != same.name()) continue;
            if (meta_of(old_job, *before, task) != meta_of(new_job, *after, same)) return true;
        }
    }
    return false;
}

}  // namespace

bool needs_replacement(const schema::Job& old_job, const schema::Job& new_job,
                       const std::string& group) {
    return groups_differ(old_job, state::group_named(old_job, group), new_job,
                         state::group_named(new_job, group));
}

bool needs_replacement(const state::JobPtr& old_job, const state::JobPtr& new_job,
                       const std::string& group) {
    return groups_differ(*old_job, state::indexed_group(old_job, group), *new_job,
                         state::indexed_group(new_job, group));
}

}  // namespace drover::scheduler
