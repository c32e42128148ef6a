// See ledger.hpp.
#include "engine/state/quotas/ledger.hpp"

#include <algorithm>

#include "engine/base/base64.hpp"
#include "engine/base/saturating.hpp"
#include "engine/state/rows.hpp"

namespace drover::state {
namespace {

constexpr std::int64_t bytes_per_mib = std::int64_t{1} << 20;
constexpr std::array resource_names{"cpu",     "cores",     "memory",      "memory_max",
                                    "secrets", "variables", "host_volumes"};

// A job for all pools may run in any of them, so it counts against the limits of each.
bool counts_for(std::string_view limited_pool, std::string_view job_pool) {
    return limited_pool.empty() || limited_pool == job_pool || job_pool == "all";
}

std::int64_t devices_named(const Consumption& sum, const std::string& name) {
    std::int64_t count = 0;
    for (const auto& [full_name, held] : sum.devices) {
        const std::size_t from = name.find('/') == std::string::npos ? full_name.find('/') + 1 : 0;
        if ((full_name.substr(from) + "/").starts_with(name + "/")) count += held;
    }
    return count;
}

using SumsByPool = std::map<std::string, Consumption>;

SumsByPool sums_by_pool(const Tables& tables, const std::string& quota) {
    SumsByPool sums;
    for (const std::string& name : namespaces_with(tables, quota)) {
        auto at = tables.derived.consumption.lower_bound({name, ""});
        for (; !at.at_end() && at.key().first == name; at.next())
            sums[at.key().second].add(at.row(), 1);
    }
    return sums;
}

void replace_with_use(schema::QuotaResources& shown, const SumsByPool& sums) {
    Consumption sum;
    for (const auto& [pool, part] : sums) {
        if (counts_for(shown.node_pool(), pool)) sum.add(part, 1);
    }
    const auto mib_of = [&](Consumption::Resource resource) {
        return saturating_add(sum.amounts[resource], bytes_per_mib - 1) / bytes_per_mib;
    };
    shown.set_cpu(sum.amounts[Consumption::cpu]);
    shown.set_cores(sum.amounts[Consumption::cores]);
    shown.set_memory_mb(sum.amounts[Consumption::memory]);
    shown.set_memory_max_mb(sum.amounts[Consumption::memory_max]);
    shown.set_secrets_mb(sum.amounts[Consumption::secrets]);
    shown.mutable_storage()->set_variables_mb(mib_of(Consumption::variables));
    shown.mutable_storage()->set_host_volumes_mb(mib_of(Consumption::host_volumes));
    for (schema::QuotaDevice& device : *shown.mutable_devices())
        device.set_count(static_cast<std::uint32_t>(devices_named(sum, device.name())));
}

}  // namespace

const schema::QuotaSpec* quota_of(const Tables& tables, const std::string& namespace_) {
    const auto* const space = tables.of<Namespaces>().find(namespace_);
    const auto* const quota =
        space != nullptr ? tables.of<Quotas>().find((*space)->quota()) : nullptr;
    return quota != nullptr ? quota->row.get() : nullptr;
}

const schema::QuotaLimit* local_limit(const Tables& tables, const schema::QuotaSpec& quota) {
    const auto& servers = tables.of<Servers>();
    const std::string region = servers.empty() ? "global" : servers.first().row()->region();
    const auto found = std::ranges::find(quota.limits(), region, &schema::QuotaLimit::region);
    return found == quota.limits().end() ? nullptr : &*found;
}

std::vector<std::string> namespaces_with(const Tables& tables, const std::string& quota) {
    std::vector<std::string> names;
    for (const auto& space : tables.of<Namespaces>().all()) {
        if (space->quota() == quota) names.push_back(space->name());
    }
    return names;
}

schema::QuotaUsage quota_usage(const Tables& tables, const schema::QuotaSpec& quota) {
    schema::QuotaUsage usage;
    usage.set_name(quota.name());
    usage.set_create_index(quota.create_index());
    usage.set_modify_index(quota.modify_index());
    const schema::QuotaLimit* const limit = local_limit(tables, quota);
    if (limit == nullptr) return usage;
    schema::QuotaUsage::Used& used = *usage.add_used();
    used.set_key(base64_encoded(limit->hash()));
    schema::QuotaResources& shown = *(*used.mutable_value() = *limit).mutable_region_limit();
    const SumsByPool sums = sums_by_pool(tables, quota.name());
    replace_with_use(shown, sums);
    for (schema::QuotaResources& pool : *shown.mutable_node_pools()) replace_with_use(pool, sums);
    used.mutable_value()->set_variables_limit(shown.storage().variables_mb());
    return usage;
}

std::int64_t QuotaLedger::Limit::share_of(std::string_view job_pool, const Consumption& sum) const {
    if (!counts_for(pool, job_pool)) return 0;
    return device.empty() ? sum.amounts[resource] : devices_named(sum, device);
}

const char* QuotaLedger::Limit::unit() const {
    if (!device.empty() || resource == Consumption::cores) return "";
    if (resource == Consumption::cpu) return "MHz";
    return resource >= Consumption::variables ? "bytes" : "MiB";
}

QuotaLedger::QuotaLedger(const Tables& tables, const schema::QuotaSpec* quota) {
    const schema::QuotaLimit* const limit =
        quota != nullptr ? local_limit(tables, *quota) : nullptr;
    if (limit == nullptr) return;
    name_ = quota->name();
    add_limits(limit->region_limit());
    for (const schema::QuotaResources& pool : limit->region_limit().node_pools()) add_limits(pool);
    for (const auto& [pool, sum] : sums_by_pool(tables, name_)) add(pool, sum);
    for (Limit& one : limits_) one.stored = one.used;
}

void QuotaLedger::add_limits(const schema::QuotaResources& resources) {
    const std::string& pool = resources.node_pool();
    const std::string place = pool.empty() ? "" : " in node pool " + pool;
    const decltype(Consumption::amounts) most{
        resources.cpu(),
        resources.cores(),
        resources.memory_mb(),
        resources.memory_max_mb(),
        resources.secrets_mb(),
        saturating_mul(resources.storage().variables_mb(), bytes_per_mib),
        saturating_mul(resources.storage().host_volumes_mb(), bytes_per_mib)};
    for (std::size_t i = 0; i < most.size(); ++i) {
        if (most[i] == 0) continue;
        limits_.push_back({resource_names[i] + place, pool, "",
                           static_cast<Consumption::Resource>(i),
                           std::max<std::int64_t>(most[i], 0)});
    }
    for (const schema::QuotaDevice& device : resources.devices())
        limits_.push_back(
            {"device " + device.name() + place, pool, device.name(), {}, device.count()});
}

void QuotaLedger::add(std::string_view pool, const Consumption& each, std::int64_t count) {
    for (Limit& limit : limits_)
        limit.used = saturating_add(limit.used, saturating_mul(limit.share_of(pool, each), count));
}

void QuotaLedger::release(const AllocationRow& row) {
    if (is_limited()) add(row.job->node_pool(), consumption_of(row), -1);
}

std::optional<QuotaExcess> QuotaLedger::excess(std::string_view pool, const Consumption& more,
                                               const AllocationRow* replaced) const {
    const Consumption freed = replaced != nullptr ? consumption_of(*replaced) : Consumption{};
    for (const Limit& limit : limits_) {
        std::int64_t need = limit.share_of(pool, more);
        if (replaced != nullptr) need -= limit.share_of(replaced->job->node_pool(), freed);
        const std::int64_t total = saturating_add(limit.used, need);
        if (total <= std::max(limit.most, limit.stored)) continue;
        return QuotaExcess{limit.name, need,
                           limit.name + " exhausted (" + std::to_string(total) + " needed > " +
                               std::to_string(limit.most) + " limit)"};
    }
    return std::nullopt;
}

}  // namespace drover::state
