// Validates the writes of quotas. See draft.hpp.
#include <array>
#include <set>

#include "engine/base/quoted.hpp"
#include "engine/schema/canonical.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/storage/bytes.hpp"

namespace drover::server {
namespace {

tl::unexpected<Error> invalid_limit(const schema::QuotaLimit& limit, const std::string& why) {
    return fail(Errc::invalid_argument,
                "Invalid quota: the limit of region " + drover::quoted(limit.region()) + " " + why);
}

Result<void> check_devices(const schema::QuotaLimit& limit,
                           const schema::QuotaResources& resources) {
    std::set<std::string_view> names;
    for (const schema::QuotaDevice& device : resources.devices()) {
        if (device.name().empty() || !names.insert(device.name()).second)
            return invalid_limit(
                limit, "has the device " + drover::quoted(device.name()) +
                           "; name each one once, as type, vendor/type or vendor/type/model");
    }
    return {};
}

Result<void> check_limit(const schema::QuotaLimit& limit) {
    if (limit.region().empty()) return invalid_limit(limit, "needs a region, such as \"global\"");
    if (!limit.has_region_limit()) return invalid_limit(limit, "needs a region_limit block");
    const schema::QuotaResources& resources = limit.region_limit();
    if (!resources.node_pool().empty())
        return invalid_limit(limit, "has a NodePool; list pools in NodePools");
    const std::int64_t variables = resources.storage().variables_mb();
    if (limit.variables_limit() != 0 && variables != 0 && limit.variables_limit() != variables)
        return invalid_limit(limit,
                             "has both variables_limit and storage.variables; keep the second");
    std::set<std::string_view> pools;
    for (const schema::QuotaResources& pool : resources.node_pools()) {
        const std::string named = "has the node pool " + drover::quoted(pool.node_pool());
        if (auto valid = check_pool_name(pool.node_pool()); !valid) return valid;
        if (!pools.insert(pool.node_pool()).second)
            return invalid_limit(limit, named + " twice; merge the blocks");
        if (!pool.node_pools().empty())
            return invalid_limit(limit, named + " with pools; move these to region_limit");
        if (auto valid = check_devices(limit, pool); !valid) return valid;
    }
    return check_devices(limit, resources);
}

void canonicalise(schema::QuotaLimit& limit) {
    if (limit.variables_limit() != 0)
        limit.mutable_region_limit()->mutable_storage()->set_variables_mb(limit.variables_limit());
    // Nomad's command line shows only the older field.
    limit.set_variables_limit(limit.region_limit().storage().variables_mb());
    limit.clear_hash();
    const std::uint64_t hash = schema::hash128(schema::canonical_bytes(limit), 0).low;
    storage::put_u64(*limit.mutable_hash(), hash);
}

// A client that has read the quota sends the older field back unchanged.
void drop_echoed_field(schema::QuotaLimit& limit, const schema::QuotaSpec& stored) {
    const auto old = std::ranges::find(stored.limits(), limit.hash(), &schema::QuotaLimit::hash);
    if (old != stored.limits().end() && old->variables_limit() == limit.variables_limit())
        limit.clear_variables_limit();
}

Result<Draft> draft_upsert_quota(const DraftContext& context) {
    auto entry = entry_for(context);
    schema::QuotaSpec& quota = *entry->mutable_change_quota()->mutable_quota() =
        context.request.upsert_quota();
    if (auto valid = check_name_and_description("quota", quota.name(), quota.description()); !valid)
        return tl::unexpected{valid.error()};
    std::set<std::string> regions;
    for (schema::QuotaLimit& limit : *quota.mutable_limits()) {
        if (const auto stored = context.view.find<state::Quotas>(quota.name()))
            drop_echoed_field(limit, *stored);
        if (auto valid = check_limit(limit); !valid) return tl::unexpected{valid.error()};
        if (!regions.insert(limit.region()).second)
            return invalid_limit(limit, "is given twice; merge the blocks");
        canonicalise(limit);
    }
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_delete_quota(const RequestContext& context) {
    auto entry = entry_for(context);
    entry->mutable_change_quota()->set_remove(context.request.delete_quota());
    return Draft{sealed(std::move(entry))};
}

}  // namespace

std::span<const Write> quota_writes() {
    static constexpr std::array table{
        Write{schema::Request::kUpsertQuota, AppliedView{}, draft_upsert_quota},
        Write{schema::Request::kDeleteQuota, NoView{}, draft_delete_quota}};
    return table;
}

}  // namespace drover::server
