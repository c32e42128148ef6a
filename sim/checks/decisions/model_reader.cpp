#include "sim/checks/decisions/model_reader.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/state/rules/catalog.hpp"
#include "sim/model/jobs/quota_claims.hpp"
#include "sim/model/placement/quotas.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

bool is_modelled(const World& world, const state::StateView& view) {
    constexpr std::size_t nodes_max = 32, rows_max = 400;
    return !world.scenario.cluster.state && world.nodes.size() <= nodes_max &&
           view.tables().of<state::Allocations>().size() + view.tables().of<state::Jobs>().size() <=
               rows_max;
}

model::Instance ModelReader::instance(const state::AllocationPtr& row) const {
    if (unpacked_.size() > sweep_above_) {
        std::erase_if(unpacked_, [](const auto& one) { return one.first.use_count() == 1; });
        sweep_above_ = unpacked_.size() + unpacked_.size() / 4;
    }
    model::Instance& unpacked = unpacked_[row];
    if (!unpacked.row)
        unpacked = {std::make_shared<schema::Allocation>(row->body.unpack()), row->job};
    return unpacked;
}

model::Fleet ModelReader::fleet(const state::StateView& view) const {
    const state::Tables& tables = view.tables();

    model::Fleet fleet;
    fleet.feature_level = view.feature_level();
    for (const state::NodePtr& node : view.nodes()) {
        model::Host& host = fleet.hosts[node->id()];
        host.node = node;
        host.plugins = view.find<state::CsiNodes>(state::to_uuid(node->id()));
    }
    for (const state::AllocationPtr& row : view.allocations()) {
        const auto host =
            row->client_terminal() ? fleet.hosts.end() : fleet.hosts.find(row->node_id.raw());
        if (host == fleet.hosts.end()) continue;
        if (row->server_terminal()) {
            host->second.has_stopping = true;
        } else {
            host->second.live.push_back(instance(row));
        }
    }
    for (const auto& volume : tables.of<state::HostVolumes>().all()) {
        if (fleet.hosts.contains(volume->node_id()))
            fleet.hosts[volume->node_id()].volumes.push_back(volume);
    }
    for (const auto& one : tables.of<state::CsiAttachments>().all())
        fleet.attachments.push_back(one);
    for (const auto& claim : tables.of<state::VolumeClaims>().all()) fleet.claims.push_back(claim);
    for (const auto& volume : tables.of<state::CsiVolumes>().all())
        fleet.csi_volumes.push_back(volume);
    if (!tables.of<state::Quotas>().empty()) add_allowances(fleet, view);
    return fleet;
}

void ModelReader::add_allowances(model::Fleet& fleet, const state::StateView& view) const {
    for (const auto& quota : view.tables().of<state::Quotas>().all()) {
        std::vector<std::string> namespaces;
        for (const auto& one : view.tables().of<state::Namespaces>().all()) {
            if (one->quota() == quota->name()) namespaces.push_back(one->name());
        }
        for (const schema::QuotaLimit& limit : quota->limits()) {
            if (limit.region() != (*view.servers().begin())->region()) continue;
            fleet.allowances.push_back({quota->name(), namespaces, limit.region_limit()});
            for (const schema::QuotaResources& pool : limit.region_limit().node_pools())
                fleet.allowances.push_back({quota->name(), namespaces, pool});
        }
    }
    fleet.allows_overlap =
        view.scheduler_configuration() && view.scheduler_configuration()->allow_overlap();
    std::set<state::JobKey> seen;
    for (const state::AllocationPtr& row : view.allocations()) {
        const state::JobKey key = state::key_of(*row->job);
        if (model::has_quota(fleet, *row->job) && seen.insert(key).second)
            model::set_claims(fleet, *row->job, model::quota_claims_of(fleet, records(view, key)));
    }
    for (model::Allowance& one : fleet.allowances) one.stored = one.used;
}

model::JobRecords ModelReader::records(const state::StateView& view,
                                       const state::JobKey& key) const {
    model::JobRecords records;
    records.job = view.job(key);
    for (const state::JobPtr& version : view.job_versions(key)) records.versions.push_back(version);
    for (const state::AllocationPtr& row : view.allocations_of(key)) {
        (row->body.surge_for().empty() ? records.instances : records.surges)
            .push_back(instance(row));
        for (const auto& entry : state::instances_of(view.tables(), row->id))
            records.catalog.push_back(entry);
    }
    std::ranges::stable_sort(records.instances, {},
                             [](const auto& one) { return one->create_index(); });
    for (const state::EvaluationPtr& one : view.waiting_evaluations_of(key))
        records.waiting.push_back(one);
    const state::DeploymentPtr latest = view.latest_deployment(key);
    if (records.job && latest && latest->job_create_index() == records.job->create_index() &&
        latest->job_version() == records.job->version())
        records.deployment = latest;
    for (const state::DeploymentPtr& one : view.deployments_of(key))
        records.deployments.push_back(one);
    if (!records.deployment_is("running")) return records;
    records.has_waited_for_room = std::ranges::any_of(view.evaluations_of(key), [&](auto& one) {
        return one->triggered_by() == "queued-allocs" &&
               (one->status() == "blocked" || one->modify_index() >= latest->create_index());
    });
    return records;
}

}  // namespace drover::sim
