// Applies changes to the service catalog. The catalog holds instances only for non-terminal
// allocations on reachable nodes. The entry that ends an allocation or marks its node unreachable
// also removes the instances.
#include <map>
#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/copied.hpp"
#include "engine/state/rules/catalog.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/view.hpp"

namespace drover::state {
namespace {

using Instance = schema::ServiceRegistration;

bool may_offer_services(const AllocationRow& row) {
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    return !row.terminal() && group != nullptr && schema::has_native_services(*group);
}

// A service's index is the highest index of its instances, so a removal bumps a remaining instance.
void erase_instance(Context& context, const InstanceKey& key) {
    context.write.erase<Services>(key);
    const auto others = instances_of(context.tables(), key.service);
    if (others.empty() || others.first().row()->changed_index() == context.index()) return;
    auto witness = std::make_shared<Instance>(*others.first().row());
    witness->set_changed_index(context.index());
    context.write.put<Services>(std::move(witness));
}

bool is_same_place(const Instance& one, const Instance& other) {
    return one.address() == other.address() && one.port() == other.port() &&
           one.datacenter() == other.datacenter() && std::ranges::equal(one.tags(), other.tags());
}

void put_instance(Context& context, Instance instance) {
    const auto stored = context.find<Services>(Services::key(instance));
    if (instance.health() == Instance::UNCHANGED) {
        instance.set_health(stored != nullptr ? stored->health() : Instance::PENDING);
    }
    const bool stays = stored != nullptr && is_same_place(instance, *stored);
    if (stays && instance.health() == stored->health() && instance.weight() == stored->weight() &&
        instance.warning_weight() == stored->warning_weight())
        return;
    instance.set_create_index(stored != nullptr ? stored->create_index() : context.index());
    instance.set_modify_index(stays ? stored->modify_index() : context.index());
    instance.set_changed_index(context.index());
    context.write.put<Services>(std::make_shared<const Instance>(std::move(instance)));
}

}  // namespace

void register_services(Context& context, const AllocationRow& row,
                       const schema::ServiceReport& report) {
    const NodePtr node = context.node(row.node_id);
    if (!node || schema::is_away(*node)) return;
    if (!may_offer_services(row)) return;
    const std::string prefix = schema::instance_id_prefix(row.id);
    std::map<InstanceKey, Instance> offered;
    for (Instance one : report.instances()) {
        if (!one.id().starts_with(prefix)) continue;  // a node may report only its own instances
        one.set_namespace_(std::string{row.body.namespace_()});
        one.set_node_id(node->id());
        one.set_datacenter(node->datacenter());
        one.set_job_id(std::string{row.body.job_id()});
        one.set_alloc_id(row.id.raw());
        InstanceKey key = Services::key(one);
        offered.insert_or_assign(std::move(key), std::move(one));
    }
    for (const auto& stored : copied(instances_of(context.tables(), row.id))) {
        const InstanceKey key = Services::key(*stored);
        if (!offered.contains(key)) erase_instance(context, key);
    }
    for (auto& [key, one] : offered) put_instance(context, std::move(one));
}

void review_services(Context& context, const AllocationRow& row) {
    if (row.body.service_sequence() == 0 || may_offer_services(row)) return;
    deregister_services(context, row.id);
}

void deregister_services(Context& context, const Uuid& allocation) {
    if (context.tables().of<Services>().size() == 0) return;
    for (const auto& stored : copied(instances_of(context.tables(), allocation)))
        erase_instance(context, Services::key(*stored));
}

void deregister_services_of_node(Context& context, const Uuid& node) {
    if (context.tables().of<Services>().size() == 0) return;
    for (const AllocationPtr& row : context.view().allocations_on(node)) {
        deregister_services(context, row->id);
    }
}

Result<void> apply_body(Context& context, const schema::ServiceRemoval& body) {
    const InstanceKey key{{body.namespace_(), body.service_name()}, body.id()};
    if (!context.tables().of<Services>().contains(key)) {
        return fail(Errc::not_found, "service registration not found: service " +
                                         quoted(body.service_name()) + " has no instance " +
                                         quoted(body.id()));
    }
    erase_instance(context, key);
    return {};
}

std::span<const Applier> service_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::remove_service>(schema::Entry::kRemoveService),
    };
    return table;
}

}  // namespace drover::state
