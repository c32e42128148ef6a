// How much of the machine the container gets.
#include <sys/resource.h>

#include "drivers/shared/container/task_draft.hpp"
#include "drivers/shared/fingerprint/fingerprint.hpp"

namespace drover::drivers {
namespace {

constexpr std::int64_t mebibyte = 1024 * 1024;
constexpr std::int64_t cpu_shares_min = 2;
constexpr std::int64_t cpu_period_us = 100'000;
constexpr std::int64_t cpu_quota_min_us = 1'000;

void read_memory(TaskDraft& draft) {
    const TaskLimits& limits = draft.spec.limits;
    const std::int64_t hard_limit = draft.reader.number("memory_hard_limit").value_or(0);
    if (limits.memory_max_mib < 0 && hard_limit <= 0) {
        draft.host["MemoryReservation"] = limits.memory_mib * mebibyte;
        return;
    }
    const std::int64_t most = std::max({limits.memory_mib, limits.memory_max_mib, hard_limit});
    if (most <= 0) return;
    draft.host["Memory"] = most * mebibyte;
    draft.host["MemorySwap"] = most * mebibyte;  // of both together: none to swap
    if (most > limits.memory_mib) {
        draft.host["MemoryReservation"] = limits.memory_mib * mebibyte;
    }
}

void read_cpu(TaskDraft& draft) {
    ConfigReader& reader = draft.reader;
    const TaskLimits& limits = draft.spec.limits;
    if (limits.cpu_mhz > 0) draft.host["CpuShares"] = std::max(limits.cpu_mhz, cpu_shares_min);
    std::string cores;
    for (const auto core : limits.cores) cores += (cores.empty() ? "" : ",") + std::to_string(core);
    if (cores.empty()) {
        cores = reader.text("cpuset_cpus").value_or("");
    } else {
        draft.accept_idle("cpuset_cpus", "the task runs on the cores of its resources");
    }
    if (!cores.empty()) draft.host["CpusetCpus"] = cores;
    const std::int64_t asked = reader.number("cpu_cfs_period").value_or(0);
    const std::int64_t period = asked == 0 ? cpu_period_us : asked;
    if (period < 1'000 || period > 1'000'000) {
        reader.refuse("cpu_cfs_period", "must be from 1000 to 1000000 microseconds");
    }
    if (!reader.truth("cpu_hard_limit").value_or(false) || limits.cpu_mhz <= 0) return;
    draft.host["CpuPeriod"] = period;
    draft.host["CpuQuota"] = std::max(
        limits.cpu_mhz * period / std::max<std::int64_t>(mhz_of_a_core(), 1), cpu_quota_min_us);
}

// "1024", "1024:2048", -1 for none.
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

void read_ulimits(TaskDraft& draft) {
    ConfigValue::List ulimits;
    std::map<std::string, bool> named;
    for (const auto& [name, text] : draft.pairs("ulimit")) {
        auto ulimit = ulimit_of(name, text);
        if (!ulimit)
            draft.reader.refuse("ulimit", name + " must be like \"1024\" or \"1024:2048\"");
        if (ulimit) ulimits.push_back(std::move(*ulimit));
        named[name] = true;
    }
    for (const auto& [name, most] : draft.policy.ulimits) {
        if (named.contains(name)) continue;
        ulimits.push_back(ConfigValue::Object{{"Name", name}, {"Soft", most}, {"Hard", most}});
    }
    if (!ulimits.empty()) draft.host["Ulimits"] = std::move(ulimits);
}

}  // namespace

void read_limits(TaskDraft& draft) {
    ConfigReader& reader = draft.reader;
    read_memory(draft);
    read_cpu(draft);
    read_ulimits(draft);
    // A task may ask for less than the operator allows, never for more.
    std::int64_t pids = reader.number("pids_limit").value_or(0);
    const std::int64_t pids_max = draft.policy.pids_limit;
    if (pids_max > 0 && pids > pids_max) {
        reader.refuse("pids_limit", "must not be above " + std::to_string(pids_max) +
                                        ", the pids_limit of this node's plugin");
    }
    if (pids == 0) pids = pids_max;
    if (pids != 0) draft.host["PidsLimit"] = pids;
    if (const auto size = draft.size("shm_size")) draft.host["ShmSize"] = *size;
    const std::int64_t score =
        reader.number("oom_score_adj").value_or(draft.policy.oom_score_adjustment);
    if (score < 0 || score > 1000) reader.refuse("oom_score_adj", "must be from 0 to 1000");
    if (score != 0) draft.host["OomScoreAdj"] = score;
    if (const auto options = draft.pairs("storage_opt"); !options.empty()) {
        draft.host["StorageOpt"] = object_of(options);
    }
    if (const auto settings = draft.pairs("sysctl"); !settings.empty()) {
        draft.host["Sysctls"] = object_of(settings);
    }
}

}  // namespace drover::drivers
