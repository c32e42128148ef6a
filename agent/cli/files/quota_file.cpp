#include "agent/cli/files/quota_file.hpp"

#include <algorithm>
#include <map>

#include "agent/cli/flags.hpp"
#include "agent/config/blocks/byte_size.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/quoted.hpp"

namespace drover::agent::cli {
namespace {

constexpr std::int64_t quota_amount_max = std::int64_t{1} << 40;
constexpr std::int64_t quota_mib = std::int64_t{1} << 20;

std::int64_t quota_amount(ConfigBlock& block, std::string_view key) {
    std::int64_t amount = 0;
    block.read_number(key, amount, -quota_amount_max, quota_amount_max);
    return amount;
}

// A plain number counts MiB.
std::int64_t storage_amount(ConfigBlock& block, std::string_view key) {
    std::string text;
    block.read(key, text);
    if (text.find_first_not_of("-0123456789") == std::string::npos) return quota_amount(block, key);
    const auto bytes = parse_byte_size(text);
    if (!bytes || *bytes < quota_mib)
        block.refuse(
            key, drover::quoted(text) + " is no size of at least 1 MiB; write one like \"10 GiB\"");
    return *bytes / quota_mib;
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

Result<std::int64_t> setting_amount(const std::string& name, const std::string& text) {
    const bool is_device = name.starts_with("device/");
    const bool is_storage = name == "variables" || name == "host_volumes";
    const std::int64_t least = is_device ? 0 : -1, most = is_device ? UINT32_MAX : quota_amount_max;
    if (const auto amount = parse_number<std::int64_t>(text)) {
        if (*amount >= least && *amount <= most) return *amount;
    } else if (const auto bytes = parse_byte_size(text); is_storage && bytes >= quota_mib) {
        return *bytes / quota_mib;
    }
    return fail(Errc::invalid_argument, name + " is " + drover::quoted(text) +
                                            "; write a whole number from " + std::to_string(least) +
                                            " to " + std::to_string(most) +
                                            (is_storage ? ", or a size such as 10GiB" : ""));
}

}  // namespace

Result<void> set_quota_limit(schema::QuotaResources& resources, const std::string& setting) {
    using schema::QuotaResources;
    static const std::map<std::string, void (*)(QuotaResources&, std::int64_t)> setters{
        {"cpu", [](QuotaResources& to, std::int64_t value) { to.set_cpu(value); }},
        {"cores", [](QuotaResources& to, std::int64_t value) { to.set_cores(value); }},
        {"memory", [](QuotaResources& to, std::int64_t value) { to.set_memory_mb(value); }},
        {"memory_max", [](QuotaResources& to, std::int64_t value) { to.set_memory_max_mb(value); }},
        {"secrets", [](QuotaResources& to, std::int64_t value) { to.set_secrets_mb(value); }},
        {"variables", [](QuotaResources& to,
                         std::int64_t value) { to.mutable_storage()->set_variables_mb(value); }},
        {"host_volumes", [](QuotaResources& to, std::int64_t value) {
             to.mutable_storage()->set_host_volumes_mb(value);
         }}};
    constexpr std::string_view device_prefix = "device/";
    const std::size_t sign = setting.rfind('=');
    const std::string name = setting.substr(0, sign);
    const bool is_device = name.starts_with(device_prefix) && name != device_prefix;
    if (sign == std::string::npos || (!is_device && !setters.contains(name)))
        return fail(Errc::invalid_argument,
                    drover::quoted(setting) +
                        " sets no limit; write LIMIT=VALUE with cpu, cores, memory, memory_max, "
                        "secrets, variables, host_volumes or device/NAME");
    return setting_amount(name, setting.substr(sign + 1)).map([&](std::int64_t amount) {
        if (!is_device) return setters.at(name)(resources, amount);
        const std::string device = name.substr(device_prefix.size());
        auto& devices = *resources.mutable_devices();
        const auto known = std::ranges::find(devices, device, &schema::QuotaDevice::name);
        schema::QuotaDevice& limit = known != devices.end() ? *known : *devices.Add();
        limit.set_name(device);
        limit.set_count(static_cast<std::uint32_t>(amount));
    });
}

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
