#include "engine/server/stored_jobs/stored_form.hpp"

#include <algorithm>
#include <map>

#include "engine/base/quoted.hpp"
#include "engine/jobspec/implied_constraints.hpp"
#include "engine/schema/canonical.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/services.hpp"
#include "engine/server/stored_jobs/explicit_defaults.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::server {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

template <class Change>
void change_texts(Message& message, const Change& change) {
    const auto& reflection = *message.GetReflection();
    std::vector<const FieldDescriptor*> fields;
    reflection.ListFields(message, &fields);
    for (const FieldDescriptor* const field : fields) {
        const bool is_text = field->type() == FieldDescriptor::TYPE_STRING;
        if (!is_text && field->message_type() == nullptr) continue;
        if (!field->is_repeated()) {
            is_text ? reflection.SetString(&message, field,
                                           change(reflection.GetString(message, field)))
                    : change_texts(*reflection.MutableMessage(&message, field), change);
            continue;
        }
        for (int i = 0; i < reflection.FieldSize(message, field); ++i) {
            is_text
                ? reflection.SetRepeatedString(
                      &message, field, i, change(reflection.GetRepeatedString(message, field, i)))
                : change_texts(*reflection.MutableRepeatedMessage(&message, field, i), change);
        }
    }
}

std::string with_line_feeds(const std::string& text) {
    std::string result;
    for (const char letter : text) {
        if (letter == '\n' && result.ends_with('\r')) result.pop_back();
        result += letter;
    }
    return result;
}

enum class Likeness : std::uint8_t { different, but_for_line_ends, equal };

// Nomad keeps the carriage returns of a heredoc, and Drover's parser drops them.
template <class Part>
Likeness compare(const Part& stored, const Part& written) {
    const std::string bytes = schema::canonical_bytes(stored),
                      wanted = schema::canonical_bytes(written);
    if (bytes == wanted) return Likeness::equal;
    if (!bytes.contains("\r\n")) return Likeness::different;
    Part plain = stored;
    change_texts(plain, with_line_feeds);
    return schema::canonical_bytes(plain) == wanted ? Likeness::but_for_line_ends
                                                    : Likeness::different;
}

bool is_default(const schema::WorkloadIdentity& block,
                const std::map<std::string, identity::DefaultIdentity>& defaults,
                const std::string& cluster) {
    const auto found = defaults.find(cluster);
    return found != defaults.end() && block.change_mode().empty() &&
           std::ranges::equal(block.audience(), found->second.audience) &&
           Duration{block.ttl()} == found->second.ttl && block.env() == found->second.is_in_env &&
           block.file() == found->second.is_in_file;
}

// Nomad draws the end of this label anew for each version, and Drover computes it.
bool are_generated_labels(const schema::Service& service, const std::string& one,
                          const std::string& other) {
    const std::string prefix = "svc_" + service.name() + "_ck_";
    return one != other && one.starts_with(prefix) && other.starts_with(prefix) &&
           one.size() == prefix.size() + 6 && other.size() == one.size();
}

void keep_port_labels(schema::TaskGroup& group, const schema::TaskGroup& stored) {
    std::map<std::string, std::string> labels;
    for (int i = 0; i < std::min(group.services_size(), stored.services_size()); ++i) {
        const schema::Service &service = group.services(i), &before = stored.services(i);
        for (int k = 0; k < std::min(service.checks_size(), before.checks_size()); ++k) {
            const std::string &label = service.checks(k).port_label(),
                              &old = before.checks(k).port_label();
            if (service.checks(k).expose() && are_generated_labels(service, label, old))
                labels[label] = old;
        }
    }
    if (labels.empty()) return;
    std::set<std::string> taken;
    for (const auto& network : group.networks()) {
        for (const schema::Port& port : network.dynamic_ports()) taken.insert(port.label());
    }
    std::erase_if(labels, [&](const auto& one) { return taken.contains(one.second); });
    const auto renamed = [&](const std::string& text) {
        const auto found = labels.find(text);
        return found == labels.end() ? text : found->second;
    };
    for (auto& network : *group.mutable_networks()) change_texts(network, renamed);
    for (auto& service : *group.mutable_services()) change_texts(service, renamed);
}

void keep_policy_id(schema::ScalingPolicy& policy, const schema::ScalingPolicy& stored) {
    policy.set_id(stored.id());
    policy.set_namespace_(stored.namespace_());
    policy.set_create_index(stored.create_index());
    policy.set_modify_index(stored.modify_index());
}

class StoredGroup {
public:
    StoredGroup(const schema::TaskGroup& stored, const identity::Defaults& identities)
        : stored_{stored}, identities_{identities} {}

    // Returns whether the whole group means the same, apart from its count.
    bool apply_to(schema::TaskGroup& group) {
        keep_port_labels(group, stored_);
        keep_explicit_defaults(group, stored_);
        if (group.has_scaling()) keep_policy_id(*group.mutable_scaling(), stored_.scaling());
        keep_service_identities(*group.mutable_services(), stored_.services(), nullptr);
        std::map<std::string_view, const schema::Task*> tasks;
        for (const schema::Task& task : stored_.tasks()) tasks[task.name()] = &task;
        for (schema::Task& task : *group.mutable_tasks()) {
            if (const auto found = tasks.find(task.name()); found != tasks.end())
                apply_to(task, *found->second);
        }
        schema::TaskGroup plain = stored_;
        plain.set_count(group.count());
        jobspec::remove_implied_constraints(plain, group);
        if (!is_same(plain, group)) return false;
        const std::int32_t count = group.count();
        group = stored_;
        group.set_count(count);
        return true;
    }

    [[nodiscard]] bool has_kept_line_ends() const { return has_kept_line_ends_; }

private:
    template <class Part>
    bool is_same(const Part& stored, const Part& written) {
        const Likeness likeness = compare(stored, written);
        has_kept_line_ends_ = has_kept_line_ends_ || likeness == Likeness::but_for_line_ends;
        return likeness != Likeness::different;
    }

    template <class Services>
    void keep_service_identities(Services& services, const Services& stored,
                                 const schema::Task* task) const {
        for (int i = 0; i < std::min(services.size(), stored.size()); ++i) {
            schema::Service& service = services[i];
            const schema::Service& before = stored[i];
            if (!before.has_identity() || before.name() != service.name() ||
                before.port_label() != service.port_label())
                continue;
            schema::WorkloadIdentity named = service.identity();
            named.set_name(before.identity().name());
            named.set_service_name(before.identity().service_name());
            const bool means_the_same =
                service.has_identity()
                    ? compare(before.identity(), named) == Likeness::equal
                    : service.provider() == before.provider() &&
                          is_default(before.identity(), identities_.consul_service,
                                     schema::consul_cluster_of(before, stored_, task));
            if (means_the_same) *service.mutable_identity() = before.identity();
        }
    }

    [[nodiscard]] bool is_implied(const schema::WorkloadIdentity& block,
                                  const schema::Task& task) const {
        const std::string consul = schema::consul_cluster_of({}, stored_, &task);
        if (task.has_vault() && block.name() == "vault_" + task.vault().cluster())
            return is_default(block, identities_.vault, task.vault().cluster());
        return block.name() == "consul_" + consul &&
               is_default(block, identities_.consul_task, consul);
    }

    void apply_to(schema::Task& task, const schema::Task& stored) {
        for (int i = 0; i < std::min(task.scaling_policies_size(), stored.scaling_policies_size());
             ++i) {
            if (task.scaling_policies(i).type() == stored.scaling_policies(i).type())
                keep_policy_id(*task.mutable_scaling_policies(i), stored.scaling_policies(i));
        }
        keep_service_identities(*task.mutable_services(), stored.services(), &stored);
        // Nomad appends its identities. They stay through other changes too, which might otherwise
        // replace a task that could be updated in place.
        for (const schema::WorkloadIdentity& block : stored.identities()) {
            if (is_implied(block, task) && std::ranges::count(task.identities(), block.name(),
                                                              &schema::WorkloadIdentity::name) == 0)
                *task.add_identities() = block;
        }
        keep_explicit_defaults(task, stored);
        schema::Task plain = stored;
        jobspec::remove_implied_constraints(plain, task);
        if (is_same(plain, task)) task = stored;
    }

    const schema::TaskGroup& stored_;
    const identity::Defaults& identities_;
    bool has_kept_line_ends_{};
};

}  // namespace

std::set<std::string> keep_stored_form(schema::Job& job, const state::JobPtr& stored,
                                       const identity::Defaults& identities,
                                       std::vector<std::string>& warnings) {
    std::set<std::string> kept;
    if (!stored) return kept;
    for (int i = 0; i < std::min(job.meta_size(), stored->meta_size()); ++i) {
        if (compare(stored->meta(i), job.meta(i)) != Likeness::different)
            *job.mutable_meta(i) = stored->meta(i);
    }
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        const schema::TaskGroup* const before = state::indexed_group(stored, group.name());
        if (before == nullptr) continue;
        StoredGroup form{*before, identities};
        if (form.apply_to(group)) kept.insert(group.name());
        if (form.has_kept_line_ends())
            warnings.push_back("group " + quoted(group.name()) +
                               ": a stored text ends its lines with CR LF, which is no change; it "
                               "gets LF with the next change of its task");
    }
    // The job's own block is spread to its groups, and Nomad stores only a part of it.
    if (std::ssize(kept) == job.task_groups_size() && job.has_update() && stored->has_update())
        *job.mutable_update() = stored->update();
    return kept;
}

}  // namespace drover::server
