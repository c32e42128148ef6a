// Reads a container's resource limits from the task's config.
#include <sys/resource.h>

#include "drivers/shared/container/container_builder.hpp"
#include "drivers/shared/fingerprint/fingerprint.hpp"

namespace drover::drivers {
namespace {

constexpr std::int64_t mebibyte = 1024 * 1024;
constexpr std::int64_t cpu_shares_min = 2, cpu_shares_max = 262'144;  // the kernel's range
constexpr std::int64_t cpu_period_us = 100'000;
constexpr std::int64_t cpu_quota_min_us = 1'000;

void read_memory(ContainerBuilder& builder) {
    const TaskLimits& limits = builder.spec.limits;
    const std::int64_t hard_limit = builder.reader.number("memory_hard_limit").value_or(0);
    if (limits.memory_max_mib < 0 && hard_limit <= 0) {
        builder.host["MemoryReservation"] = limits.memory_mib * mebibyte;
        return;
    }
    const std::int64_t most = std::max({limits.memory_mib, limits.memory_max_mib, hard_limit});
    if (most <= 0) return;
    builder.host["Memory"] = most * mebibyte;
    // the limit covers memory plus swap, so this disables swap
    builder.host["MemorySwap"] = most * mebibyte;
    if (most > limits.memory_mib) {
        builder.host["MemoryReservation"] = limits.memory_mib * mebibyte;
    }
}

void read_cpu(ContainerBuilder& builder) {
    ConfigReader& reader = builder.reader;
    const TaskLimits& limits = builder.spec.limits;
    if (limits.cpu_mhz > 0)
        builder.host["CpuShares"] = std::clamp(limits.cpu_mhz, cpu_shares_min, cpu_shares_max);
    std::string cores;
    for (const auto core : limits.cores) cores += (cores.empty() ? "" : ",") + std::to_string(core);
    if (cores.empty()) {
        cores = reader.text("cpuset_cpus").value_or("");
    } else {
        builder.accept_with_warning("cpuset_cpus", "the task runs on the cores of its resources");
    }
    if (!cores.empty()) builder.host["CpusetCpus"] = cores;
    const std::int64_t requested = reader.number("cpu_cfs_period").value_or(0);
    const std::int64_t period = requested == 0 ? cpu_period_us : requested;
    if (period < 1'000 || period > 1'000'000) {
        reader.refuse("cpu_cfs_period", "must be from 1000 to 1000000 microseconds");
    }
    if (!reader.truth("cpu_hard_limit").value_or(false) || limits.cpu_mhz <= 0) return;
    builder.host["CpuPeriod"] = period;
    builder.host["CpuQuota"] = std::max(
        limits.cpu_mhz * period / std::max<std::int64_t>(mhz_of_a_core(), 1), cpu_quota_min_us);
}

// Parses "1024" or "1024:2048" (soft:hard). -1 means unlimited.
std::optional<ConfigValue> ulimit_of(const std::string& name, const std::string& text) {
    const auto colon = text.find(':');
    const Config numbers{{"soft", text.substr(0, colon)},
                         {"hard", colon == std::string::npos ? text : text.substr(colon + 1)}};
    ConfigReader reader{"", numbers};
    const auto soft = reader.number("soft");
    const auto hard = reader.number("hard");
    if (!soft || !hard) return std::nullopt;
    return ConfigValue::Object{{"Name", name}, {"Soft", *soft}, {"Hard", *hard}};
}

void read_ulimits(ContainerBuilder& builder) {
    ConfigValue::List ulimits;
    std::map<std::string, bool> named;
    for (const auto& [name, text] : builder.pairs("ulimit")) {
        auto ulimit = ulimit_of(name, text);
        if (!ulimit)
            builder.reader.refuse("ulimit", name + " must be like \"1024\" or \"1024:2048\"");
        if (ulimit) ulimits.push_back(std::move(*ulimit));
        named[name] = true;
    }
    for (const auto& [name, most] : builder.policy.ulimits) {
        if (named.contains(name)) continue;
        ulimits.push_back(ConfigValue::Object{{"Name", name}, {"Soft", most}, {"Hard", most}});
    }
    if (!ulimits.empty()) builder.host["Ulimits"] = std::move(ulimits);
}

}  // namespace

void read_limits(ContainerBuilder& builder) {
    ConfigReader& reader = builder.reader;
    read_memory(builder);
    read_cpu(builder);
    read_ulimits(builder);
    // A task may lower the plugin's pids_limit but not raise it.
    std::int64_t pids = reader.number("pids_limit").value_or(0);
    const std::int64_t pids_max = builder.policy.pids_limit;
    if (pids_max > 0 && pids > pids_max) {
        reader.refuse("pids_limit", "must not be above " + std::to_string(pids_max) +
                                        ", the pids_limit of this node's plugin");
    }
    if (pids == 0) pids = pids_max;
    if (pids != 0) builder.host["PidsLimit"] = pids;
    if (const auto size = builder.size("shm_size")) builder.host["ShmSize"] = *size;
    const std::int64_t score =
        reader.number("oom_score_adj").value_or(builder.policy.oom_score_adjustment);
    if (score < 0 || score > 1000) reader.refuse("oom_score_adj", "must be from 0 to 1000");
    if (score != 0) builder.host["OomScoreAdj"] = score;
    if (const auto options = builder.pairs("storage_opt"); !options.empty()) {
        builder.host["StorageOpt"] = object_of(options);
    }
    if (const auto settings = builder.pairs("sysctl"); !settings.empty()) {
        builder.host["Sysctls"] = object_of(settings);
    }
}

}  // namespace drover::drivers
