// See quota_file.hpp.
#include "agent/cli/files/quota_file.hpp"

#include "agent/config/byte_size.hpp"
#include "engine/base/quoted.hpp"

namespace drover::agent::cli {
namespace {

constexpr std::int64_t quota_amount_max = std::int64_t{1} << 40;

std::int64_t quota_amount(ConfigBlock& block, std::string_view key) {
    std::int64_t amount = 0;
    block.read_number(key, amount, -quota_amount_max, quota_amount_max);
    return amount;
}

// A plain number counts MiB.
std::int64_t storage_amount(ConfigBlock& block, std::string_view key) {
    constexpr std::int64_t mib = std::int64_t{1} << 20;
    std::string text;
    block.read(key, text);
    if (text.find_first_not_of("-0123456789") == std::string::npos) return quota_amount(block, key);
    const auto bytes = parse_byte_size(text);
    if (!bytes || *bytes < mib)
        block.refuse(
            key, drover::quoted(text) + " is no size of at least 1 MiB; write one like \"10 GiB\"");
    return *bytes / mib;
}

void read_quota_resources(ConfigBlock& block, schema::QuotaResources& resources) {
    resources.set_cpu(quota_amount(block, "cpu"));
    resources.set_cores(quota_amount(block, "cores"));
    resources.set_memory_mb(quota_amount(block, "memory"));
    resources.set_memory_max_mb(quota_amount(block, "memory_max"));
    resources.set_secrets_mb(quota_amount(block, "secrets"));
    for (auto& [name, device] : block.labelled("device")) {
        std::uint32_t count = 0;
        device.read_number("count", count, 0, UINT32_MAX);
        device.finish();
        schema::QuotaDevice& added = *resources.add_devices();
        added.set_name(name);
        added.set_count(count);
    }
    if (auto storage = block.block("storage")) {
        resources.mutable_storage()->set_variables_mb(storage_amount(*storage, "variables"));
        resources.mutable_storage()->set_host_volumes_mb(storage_amount(*storage, "host_volumes"));
        storage->finish();
    }
}

}  // namespace

void read_quota_blocks(ConfigBlock& root, schema::QuotaSpec& quota) {
    root.read("name", *quota.mutable_name());
    root.read("description", *quota.mutable_description());
    for (ConfigBlock& block : root.blocks("limit")) {
        schema::QuotaLimit& limit = *quota.add_limits();
        block.read("region", *limit.mutable_region());
        limit.set_variables_limit(quota_amount(block, "variables_limit"));
        auto region = block.block("region_limit");
        block.finish();
        if (!region) continue;
        read_quota_resources(*region, *limit.mutable_region_limit());
        for (auto& [name, pool] : region->labelled("node_pool")) {
            schema::QuotaResources& added = *limit.mutable_region_limit()->add_node_pools();
            added.set_node_pool(name);
            read_quota_resources(pool, added);
            pool.finish();
        }
        region->finish();
    }
}

}  // namespace drover::agent::cli
