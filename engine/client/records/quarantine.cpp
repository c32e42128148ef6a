#include "engine/client/records/quarantine.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/text.hpp"
#include "engine/client/records/assignment.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/wire/decoding.hpp"

namespace drover::client::quarantine {
namespace {

using TaskRecord = schema::ClientTaskRecord;

// A single crash may be a coincidence.
constexpr std::ptrdiff_t crashes_max = 2;
constexpr std::size_t reason_bytes_max = 512;

bool is_stand_in(const records::StoredAllocation& stored) {
    return !stored.record.quarantine_reason().empty();
}

schema::Allocation identity_of(const Uuid& id, const schema::Allocation& original) {
    schema::Allocation allocation;
    allocation.set_id(id.raw());
    allocation.set_namespace_(original.namespace_());
    allocation.set_name(original.name());
    allocation.set_node_id(original.node_id());
    allocation.set_job_id(original.job_id());
    allocation.set_task_group(original.task_group());
    allocation.set_deployment_id(original.deployment_id());
    if (original.has_deployment_status())
        *allocation.mutable_deployment_status() = original.deployment_status();
    // Its tasks exclude other writers until they have stopped.
    for (const auto& binding : original.allocated_resources().shared().volumes())
        *allocation.mutable_allocated_resources()->mutable_shared()->add_volumes() = binding;
    allocation.set_desired_status("stop");
    return allocation;
}

// Returns the tasks by name, with only the fields needed to find and stop them.
std::map<std::string, schema::Task> tasks_of(const records::StoredAllocation& original) {
    std::map<std::string, schema::Task> tasks;
    for (const auto& [name, record] : original.tasks)
        tasks[name].set_driver(record.driver().empty() ? record.announced_driver()
                                                       : record.driver());
    const std::string& group_name = original.record.allocation().task_group();
    const auto group = original.job ? original.job->group(group_name) : std::nullopt;
    if (group) {
        for (const schema::Task& task : group->tasks()) {
            schema::Task& kept = tasks[task.name()];
            kept.set_driver(task.driver());
            kept.set_kill_signal(task.kill_signal());
            if (task.has_kill_timeout()) kept.set_kill_timeout(task.kill_timeout());
        }
    }
    if (tasks.empty()) tasks.try_emplace("unknown");  // a task must exist to carry the event
    for (auto& [name, task] : tasks) task.set_name(name);
    return tasks;
}

TaskRecord without_events(const TaskRecord& original) {
    TaskRecord record;
    record.set_stage(original.stage());
    record.set_attempt(original.attempt());
    record.set_driver(original.driver());
    record.set_announced_driver(original.announced_driver());
    record.set_handle(original.handle());
    record.set_handle_attempt(original.handle_attempt());
    const schema::TaskState& before = original.state();
    schema::TaskState& state = *record.mutable_state();
    state.set_started_at(before.started_at());
    state.set_restarts(before.restarts());
    if (original.stage() != TaskRecord::ENDED) return record;
    state.set_state("dead");
    state.set_finished_at(before.finished_at());
    state.set_failed(before.failed() || !original.has_state());
    return record;
}

// Recovers a damaged task record. The handle is serialized before the state, so it survives most
// damage. Without a handle the start is repeated: the driver then attaches to that attempt's
// process, which can then be stopped.
TaskRecord salvage_task(const std::string& bytes) {
    TaskRecord record;
    if (record.ParseFromString(bytes)) return record;
    record.clear_state();
    if (!is_utf8(record.driver())) record.clear_driver();
    if (!is_utf8(record.announced_driver())) record.clear_announced_driver();
    if (record.driver().empty() || record.handle().empty()) {
        record.set_stage(TaskRecord::ANNOUNCED);
        record.set_attempt(std::max<std::uint64_t>(record.attempt(), 1));
        if (record.announced_driver().empty()) record.set_announced_driver(record.driver());
        record.clear_driver();
    }
    return record;
}

// The stored records of one allocation, plus all job records by key.
struct Parts {
    const Durable& own;
    const std::map<std::string, const std::string*>& jobs;

    [[nodiscard]] const std::string* find(const std::string& key) const {
        const auto found = std::ranges::find(own, key, &Durable::value_type::first);
        return found == own.end() ? nullptr : &found->second;
    }
    // Returns the job's key and record, or null if the allocation names no job or the job is
    // missing.
    [[nodiscard]] const auto* job_of(const Uuid& id) const {
        const std::string* const name = find(records::job_name_key(id));
        const auto found = name == nullptr ? jobs.end() : jobs.find(records::job_key(*name));
        return found == jobs.end() ? nullptr : &*found;
    }
};

records::StoredAllocation salvage(const Uuid& id, const Parts& parts) {
    records::StoredAllocation rest;
    const std::string* const record = parts.find(records::allocation_key(id));
    if (record != nullptr && !schema::parse_repairing(*record, rest.record)) rest.record.Clear();
    schema::Job job = rest.record.allocation().job();
    const auto* const apart = parts.job_of(id);
    if (apart != nullptr && !schema::parse_repairing(*apart->second, job)) job.Clear();
    rest.job = std::make_shared<const SharedJob>(job);
    const std::string task_prefix = records::task_key(id, "");
    for (const auto& [key, value] : parts.own) {
        if (key.starts_with(task_prefix) && is_utf8(key))
            rest.tasks[key.substr(task_prefix.size())] = salvage_task(value);
    }
    return rest;
}

// Reads each allocation separately, so that a damaged record affects only the allocations that use
// it.
Result<records::Stored> read_one_by_one(const Durable& durable, const std::string& node_id,
                                        const Error& error) {
    Durable common;
    std::map<std::string, const std::string*> jobs;
    std::map<Uuid, Durable> allocations;
    for (const auto& [key, value] : durable) {
        if (const auto id = records::allocation_of(key)) {
            allocations[*id].emplace_back(key, value);
        } else if (key.starts_with(records::job_key(""))) {
            jobs[key] = &value;
        } else {
            common.emplace_back(key, value);
        }
    }
    auto stored = records::read(common, node_id);
    if (!stored) return stored;
    if (stored->empty) return tl::unexpected{error};
    for (const auto& [id, own] : allocations) {
        const Parts parts{own, jobs};
        Durable alone = common;
        alone.insert(alone.end(), own.begin(), own.end());
        if (const auto* const job = parts.job_of(id)) alone.emplace_back(job->first, *job->second);
        auto one = records::read(alone, node_id);
        if (!one) {
            const std::string& message = one.error().message;
            const std::string reason = "the agent cannot decode its record of this allocation (" +
                                       message.substr(0, message.find(';')) + ")";
            stored->allocations[id] = stand_in(id, salvage(id, parts), reason);
            continue;
        }
        records::StoredAllocation& whole = stored->allocations[id] =
            std::move(one->allocations[id]);
        whole.job = stored->jobs.try_emplace(whole.job_name, whole.job).first->second;
    }
    return stored;
}

std::optional<std::string> reason_against(const Config& config, const Uuid& id,
                                          const records::StoredAllocation& stored) {
    if (auto crashed = crash_reason(config, id)) return crashed;
    const CrashScope scope{config, id};
    const auto valid = Assignment::check(
        std::make_shared<const schema::Allocation>(stored.record.allocation()), stored.job);
    if (valid && valid->id() == id) return std::nullopt;
    return "the agent's record of this allocation is not valid (" +
           (valid ? "it has another id" : valid.error().message) + ")";
}

}  // namespace

std::optional<std::string> crash_reason(const Config& config, const Uuid& id) {
    if (std::ranges::count(config.crashes, id) < crashes_max) return std::nullopt;
    return "the agent crashed twice while it worked on this allocation, and no longer runs it";
}

records::StoredAllocation stand_in(const Uuid& id, const records::StoredAllocation& original,
                                   const std::string& reason) {
    records::StoredAllocation made;
    const schema::Allocation& allocation = *made.record.mutable_allocation() =
        identity_of(id, original.record.allocation());
    made.record.set_directory_built(true);
    // A lost record may have been an orphan's. Its files stay unless the servers list it.
    made.record.set_orphaned(original.record.orphaned() || !original.record.has_allocation());
    made.record.set_quarantine_reason(clean_text(reason, reason_bytes_max));
    schema::Job job;
    job.set_namespace_(allocation.namespace_());
    job.set_id(allocation.job_id());
    job.set_type("batch");  // keeps the tasks from being restarted
    schema::TaskGroup& group = *job.add_task_groups();
    group.set_name(allocation.task_group());
    for (auto& [name, task] : tasks_of(original)) *group.add_tasks() = std::move(task);
    for (const auto& [name, record] : original.tasks) made.tasks[name] = without_events(record);
    made.job = std::make_shared<const SharedJob>(job);
    made.job_name = made.job->name();
    return made;
}

Result<records::Stored> read(const Durable& durable, const Config& config) {
    auto stored = records::read(durable, config.node->id());
    if (!stored && stored.error().code == Errc::corrupt)
        stored = read_one_by_one(durable, config.node->id(), Error{stored.error()});
    if (!stored) return stored;
    for (auto& [id, allocation] : stored->allocations) {
        if (is_stand_in(allocation)) continue;
        if (const auto reason = reason_against(config, id, allocation))
            allocation = stand_in(id, allocation, *reason);
    }
    return stored;
}

std::vector<std::pair<std::string, StoredBytes>> repairs(const Durable& durable,
                                                         const records::Stored& stored) {
    std::vector<std::pair<std::string, StoredBytes>> changes;
    std::set<std::string> jobs;
    std::set<std::string> rewritten;
    for (const auto& [id, allocation] : stored.allocations) {
        jobs.insert(records::job_key(allocation.job_name));
        if (!is_stand_in(allocation)) continue;
        rewritten.insert(records::allocation_key(id));
        for (const auto& [name, record] : allocation.tasks) {
            changes.emplace_back(records::task_key(id, name),
                                 std::make_shared<const std::string>(record.SerializeAsString()));
            rewritten.insert(changes.back().first);
        }
    }
    for (const auto& [key, value] : durable) {
        const auto id = records::allocation_of(key);
        const bool is_stale =
            id ? is_stand_in(stored.allocations.at(*id)) && !rewritten.contains(key)
               : key.starts_with(records::job_key("")) && !jobs.contains(key);
        if (is_stale) changes.emplace_back(key, nullptr);
    }
    return changes;
}

}  // namespace drover::client::quarantine
