#include "engine/state/quotas/ledger.hpp"

#include <algorithm>

#include "engine/base/base64.hpp"
#include "engine/base/saturating.hpp"
#include "engine/state/quotas/job_account.hpp"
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
        const std::size_t from = !name.contains('/') ? full_name.find('/') + 1 : 0;
        if ((full_name.substr(from) + "/").starts_with(name + "/")) count += held;
    }
    return count;
}

using SumsByPool = std::map<std::string, Consumption>;

SumsByPool sums_by_pool(const Tables& tables, const std::vector<std::string>& namespaces) {
    SumsByPool sums;
    for (const std::string& name : namespaces) {
        auto at = tables.derived.consumption.lower_bound({name, ""});
        for (; !at.at_end() && at.key().first == name; at.next())
            sums[at.key().second].add(at.row(), 1);
    }
    return sums;
}

// Takes the limits that add_limits() has made of `shown` from the front of `rest`.
void replace_with_use(schema::QuotaResources& shown, std::span<const QuotaLedger::Limit>& rest) {
    const auto use_of = [&](std::size_t i) { return rest[i].shown(rest[i].used); };
    const auto mib_of = [&](Consumption::Resource resource) {
        return saturating_add(use_of(resource), bytes_per_mib - 1) / bytes_per_mib;
    };
    shown.set_cpu(use_of(Consumption::cpu));
    shown.set_cores(use_of(Consumption::cores));
    shown.set_memory_mb(use_of(Consumption::memory));
    shown.set_memory_max_mb(use_of(Consumption::memory_max));
    shown.set_secrets_mb(use_of(Consumption::secrets));
    shown.mutable_storage()->set_variables_mb(mib_of(Consumption::variables));
    shown.mutable_storage()->set_host_volumes_mb(mib_of(Consumption::host_volumes));
    std::size_t next = resource_names.size();
    for (schema::QuotaDevice& device : *shown.mutable_devices())
        device.set_count(static_cast<std::uint32_t>(use_of(next++)));
    rest = rest.subspan(next);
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
    const QuotaLedger ledger{tables, &quota, QuotaLedger::Scope::everything};
    std::span<const QuotaLedger::Limit> rest = ledger.limits();
    replace_with_use(shown, rest);
    for (schema::QuotaResources& pool : *shown.mutable_node_pools()) replace_with_use(pool, rest);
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

bool QuotaLedger::Limit::is_unlimited(std::int64_t amount) const {
    // A difference of two amounts may be a little below the mark.
    return device.empty() && resource == Consumption::memory_max &&
           amount > unlimited_memory_mb / 2;
}

void add_shares(Shares& sum, const Shares& more, std::int64_t times) {
    for (std::size_t i = 0; i < more.size(); ++i)
        sum[i] = saturating_add(sum[i], saturating_mul(more[i], times));
}

QuotaLedger::QuotaLedger(const Tables& tables, const schema::QuotaSpec* quota, Scope scope) {
    const schema::QuotaLimit* const limit =
        quota != nullptr ? local_limit(tables, *quota) : nullptr;
    if (limit == nullptr) return;
    name_ = quota->name();
    add_limits(limit->region_limit(), scope);
    for (const auto& pool : limit->region_limit().node_pools()) add_limits(pool, scope);
    const std::vector<std::string> namespaces = namespaces_with(tables, name_);
    for (const auto& [pool, sum] : sums_by_pool(tables, namespaces)) add(shares_of(pool, sum));
    if (scope != Scope::storage && is_limited()) {
        for (const std::string& name : namespaces) settle_jobs(tables, name);
    }
    for (Limit& one : limits_) one.stored = one.used;
}

void QuotaLedger::settle_jobs(const Tables& tables, const std::string& namespace_) {
    const auto& unsettled = tables.derived.unsettled_by_job;
    auto at = unsettled.lower_bound({{namespace_, ""}, Uuid{}});
    while (!at.at_end() && at.key().owner.namespace_ == namespace_) {
        const JobKey job = at.key().owner;
        const JobAccount account{tables, *this, job, JobAccount::Rows::unsettled};
        add(account.total());
        add(account.live_sum(), -1);
        while (!at.at_end() && at.key().owner == job) at.next();
    }
}

void QuotaLedger::add_limits(const schema::QuotaResources& resources, Scope scope) {
    const std::string& pool = resources.node_pool();
    const std::string place = pool.empty() ? "" : " in node pool " + pool;
    const decltype(Consumption::amounts) most{
        resources.cpu(),
        resources.cores(),
        resources.memory_mb(),
        std::min(resources.memory_max_mb(), unlimited_memory_mb / 2),
        resources.secrets_mb(),
        saturating_mul(resources.storage().variables_mb(), bytes_per_mib),
        saturating_mul(resources.storage().host_volumes_mb(), bytes_per_mib)};
    for (std::size_t i = 0; i < most.size(); ++i) {
        if (most[i] == 0 && scope != Scope::everything) continue;
        limits_.push_back({resource_names[i] + place, pool, "",
                           static_cast<Consumption::Resource>(i),
                           std::max<std::int64_t>(most[i], 0)});
    }
    for (const schema::QuotaDevice& device : resources.devices())
        limits_.push_back(
            {"device " + device.name() + place, pool, device.name(), {}, device.count()});
}

Shares QuotaLedger::shares_of(std::string_view pool, const Consumption& size) const {
    Shares shares;
    shares.reserve(limits_.size());
    for (const Limit& limit : limits_) shares.push_back(limit.share_of(pool, size));
    return shares;
}

Shares QuotaLedger::shares_of(const AllocationRow& row) const {
    return shares_of(row.job->node_pool(), size_of(row));
}

void QuotaLedger::add(const Shares& each, std::int64_t count) {
    for (std::size_t i = 0; i < each.size(); ++i)
        limits_[i].used = saturating_add(limits_[i].used, saturating_mul(each[i], count));
}

void QuotaLedger::tolerate_use() {
    for (Limit& limit : limits_) limit.stored = std::max(limit.stored, limit.used);
}

std::optional<QuotaExcess> QuotaLedger::excess(const Shares& more) const {
    for (std::size_t i = 0; i < limits_.size(); ++i) {
        const Limit& limit = limits_[i];
        const std::int64_t need = more.empty() ? 0 : more[i];
        const std::int64_t total = saturating_add(limit.used, need);
        if (total <= std::max(limit.most, limit.stored)) continue;
        const std::string needed = limit.is_unlimited(total) ? "unlimited" : std::to_string(total);
        return QuotaExcess{limit.name, need,
                           limit.name + " exhausted (" + needed + " needed > " +
                               std::to_string(limit.most) + " limit)"};
    }
    return std::nullopt;
}

}  // namespace drover::state
