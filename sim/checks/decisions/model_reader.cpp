#include "sim/checks/decisions/model_reader.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/state/rules/catalog.hpp"
#include "sim/checks/sampling/sampler.hpp"
#include "sim/model/jobs/quota_claims.hpp"
#include "sim/model/placement/quotas.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t readable_nodes_max = 1000, readable_allocations_max = 20'000;
constexpr std::size_t cached_rows_max = 50'000;
// The work of a new row includes that of the rules that will judge it.
constexpr std::size_t work_of_new_row = 100, work_of_cached_row = 2;

model::Host* host_with_id(std::vector<model::Host>& hosts, const std::string& id) {
    const auto found = std::ranges::lower_bound(hosts, id, {}, &model::Host::id);
    return found != hosts.end() && found->id() == id ? &*found : nullptr;
}

}  // namespace

bool ModelReader::sample(World& world, std::string_view kind, bool is_touched,
                         const std::function<std::size_t()>& judge) const {
    auto& sampler = world.part<Sampler>();
    if (!sampler.admits(world, kind, is_touched)) return false;
    const std::size_t outer = std::exchange(work_, 0);
    const std::size_t own = judge();
    sampler.charge(world, kind, is_touched, own + std::exchange(work_, outer));
    return true;
}

model::Instance ModelReader::instance(const state::AllocationPtr& row) const {
    return unpack(row, false);
}

model::Instance ModelReader::unpack(const state::AllocationPtr& row, bool must_keep) const {
    work_ += work_of_cached_row;
    if (const auto cached = unpacked_.find(row); cached != unpacked_.end()) return cached->second;
    if (++misses_ > unpacked_.size() / 4) {
        std::erase_if(unpacked_, [](const auto& one) { return one.first.use_count() == 1; });
        misses_ = 0;
    }
    work_ += work_of_new_row;
    model::Instance one{std::make_shared<schema::Allocation>(row->body.unpack()), row->job};
    if (must_keep || unpacked_.size() < cached_rows_max) unpacked_.emplace(row, one);
    return one;
}

std::vector<model::Host> ModelReader::unread_hosts(const state::StateView& view) const {
    const bool has_plugins = !view.tables().of<state::CsiNodes>().empty();
    std::vector<model::Host> hosts;
    hosts.reserve(view.node_count());
    for (const state::NodePtr& node : view.nodes()) {
        model::Host& host = hosts.emplace_back();
        host.node = node;
        host.is_read = false;
        if (has_plugins) host.plugins = view.find<state::CsiNodes>(state::to_uuid(node->id()));
    }
    work_ += hosts.size();
    return hosts;
}

void ModelReader::read_host(model::Host& host, const state::StateView& view) const {
    host.is_read = true;
    for (const state::AllocationPtr& row : view.allocations_on(state::to_uuid(host.id()))) {
        if (!row->terminal()) host.live.push_back(instance(row));
        host.has_stopping |= row->server_terminal() && !row->client_terminal();
    }
}

// It reads the table itself, and not the index by node that the scheduler trusts.
model::Fleet ModelReader::fleet(const state::StateView& view) const {
    std::vector<model::Host> hosts = unread_hosts(view);
    for (model::Host& host : hosts) host.is_read = true;
    for (const state::AllocationPtr& row : view.allocations()) {
        model::Host* const host =
            row->client_terminal() ? nullptr : host_with_id(hosts, row->node_id.raw());
        if (host == nullptr) continue;
        if (row->server_terminal()) {
            host->has_stopping = true;
        } else {
            host->live.push_back(unpack(row, true));
        }
    }
    work_ += view.tables().of<state::Allocations>().size();
    return fleet_with(std::move(hosts), view);
}

bool ModelReader::is_readable(const state::StateView& view) {
    return view.node_count() <= readable_nodes_max &&
           view.tables().of<state::Allocations>().size() <= readable_allocations_max;
}

model::Fleet ModelReader::sampled_fleet(World& world, const state::StateView& view,
                                        std::vector<Uuid> preferred) const {
    constexpr std::size_t nodes_max = 200, rows_max = 2000;  // for each half of the sample
    if (is_readable(view)) {
        world.omit("rival-nodes", {view.node_count(), 0});
        return fleet(view);
    }
    std::vector<model::Host> hosts = unread_hosts(view);
    Prng prng = world.part<Sampler>().next_stream();
    std::size_t read = 0, rows = 0;
    const auto read_up_to = [&](model::Host* host, std::size_t limit) {
        if (host == nullptr || host->is_read || rows >= limit) return;
        read_host(*host, view);
        rows += host->live.size();
        ++read;
    };
    keep_sample(preferred, nodes_max, prng);
    for (const Uuid& id : preferred) read_up_to(host_with_id(hosts, id.raw()), rows_max);
    for (std::size_t i = 0, limit = rows + rows_max; i < nodes_max && !hosts.empty(); ++i)
        read_up_to(&hosts[prng.below(hosts.size())], limit);
    world.omit("rival-nodes", {read, hosts.size() - read});
    return fleet_with(std::move(hosts), view);
}

model::Fleet ModelReader::fleet_of_quotas(const state::StateView& view) const {
    return fleet_with(unread_hosts(view), view);
}

model::Fleet ModelReader::fleet_of_node(const state::StateView& view, const Uuid& node) const {
    model::Fleet fleet;
    model::Host host;
    host.node = view.node(node);
    if (!host.node) return fleet;
    read_host(host, view);
    fleet.hosts = model::Hosts{{std::move(host)}};
    return fleet;
}

model::Fleet ModelReader::fleet_with(std::vector<model::Host> hosts,
                                     const state::StateView& view) const {
    const state::Tables& tables = view.tables();
    for (const auto& volume : tables.of<state::HostVolumes>().all()) {
        if (model::Host* const host = host_with_id(hosts, volume->node_id()))
            host->volumes.push_back(volume);
    }
    model::Fleet fleet;
    fleet.hosts = model::Hosts{std::move(hosts)};
    fleet.feature_level = view.feature_level();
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
    work_ += view.tables().of<state::Allocations>().size();
    for (const auto& [job, claims] : fleet.quota_claims) work_ += 20 * claims->size();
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
