#include "agent/client/task_spec.hpp"

#include <algorithm>

#include "agent/client/fingerprint/devices.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/task.pb.h"

namespace drover::agent {
namespace {

drivers::ConfigValue to_config(const schema::Value& value);

drivers::Config to_config(const google::protobuf::RepeatedPtrField<schema::ValuePair>& pairs) {
    drivers::Config config;
    for (const auto& pair : pairs) config[pair.key()] = to_config(pair.value());
    return config;
}

drivers::ConfigValue to_config(const schema::Value& value) {
    switch (value.kind_case()) {
        case schema::Value::kBoolean:
            return value.boolean();
        case schema::Value::kInteger:
            return static_cast<std::int64_t>(value.integer());
        case schema::Value::kReal:
            return value.real();
        case schema::Value::kText:
            return value.text();
        case schema::Value::kList: {
            drivers::ConfigValue::List list;
            for (const auto& item : value.list().items()) list.push_back(to_config(item));
            return list;
        }
        case schema::Value::kObject:
            return to_config(value.object().fields());
        case schema::Value::kNull:
        case schema::Value::KIND_NOT_SET:
            break;
    }
    return {};
}

// The limits come from the resources that the scheduler allocated, not from the job. There,
// reserved cores include their MHz, and memory_max is set only if the cluster allows
// oversubscription.
drivers::TaskLimits limits_of(const schema::Allocation& allocation, const schema::Task& task) {
    for (const auto& given : allocation.allocated_resources().tasks()) {
        if (given.task() != task.name()) continue;
        const auto& cores = given.cpu().reserved_cores();
        return {given.cpu().cpu_shares(),
                {cores.begin(), cores.end()},
                given.memory().memory_mb(),
                given.memory().memory_max_mb()};
    }
    return {task.resources().cpu(), {}, task.resources().memory_mb(), 0};
}

}  // namespace

drivers::TaskSpec make_spec(const client::StartTask& effect, const PreparedTask& prepared,
                            const Config& whole) {
    const ClientBlock& config = whole.client;
    const drivers::AllocDir directory{whole.alloc_dir(), effect.key.allocation.text()};
    const schema::Allocation& allocation = *effect.allocation;
    const schema::Task& task = prepared.task;
    drivers::TaskSpec spec;
    spec.namespace_id = allocation.namespace_();
    spec.job_id = allocation.job_id();
    spec.group = allocation.task_group();
    spec.alloc_id = effect.key.allocation.text();
    spec.alloc_name = allocation.name();
    spec.task = task.name();
    const schema::Job job = effect.job->head();
    spec.job_name = job.name();
    spec.parent_job_id = job.parent_id();
    spec.attempt = effect.key.attempt;
    spec.config = to_config(task.config());
    spec.task_dir = directory.task(task.name());
    spec.alloc_dir = directory.shared();
    spec.log_dir = directory.logs();
    spec.environment.assign(prepared.environment.begin(), prepared.environment.end());
    spec.mounts = prepared.mounts;
    spec.user = task.user();
    spec.kill_signal = task.kill_signal();
    if (task.has_kill_timeout()) spec.kill_timeout = Duration{task.kill_timeout()};
    spec.kill_timeout = std::min(spec.kill_timeout, config.max_kill_timeout);
    if (task.has_log_config()) {
        spec.logs.files_max = task.log_config().max_files();
        spec.logs.file_size_bytes_max =
            std::int64_t{task.log_config().max_file_size_mb()} * 1024 * 1024;
        spec.logs.disabled = task.log_config().disabled();
    }
    spec.limits = limits_of(allocation, task);
    spec.control_groups = config.cgroup_parent;
    add_devices(allocation, spec);
    return spec;
}

}  // namespace drover::agent
