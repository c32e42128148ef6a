// What the writes of jobs store. See effects.hpp.
#include <algorithm>

#include "sim/model/access/effects.hpp"
#include "sim/model/access/refusals.hpp"

namespace drover::sim::model::access {
namespace {

constexpr int scaling_events_kept = 20;

bool has_same_spec(const schema::Job& one, const schema::Job& other) {
    return are_equal(one, other,
                     "status status_description stable version version_tag submit_time "
                     "create_index modify_index job_modify_index nomad_token_id");
}

struct JobWrite : CommittedWrite {
    std::string id = written_job(request), space = target_space(request);
    const schema::Job* old = before.find<schema::Job>("jobs", id, space);
    const schema::Job* job = after.find<schema::Job>("jobs", id, space);
};

// The history keeps the tagged versions, and of the others the last stable one and the newest.
std::string history_fault(const JobWrite& write) {
    auto expected = write.before.versions(write.id, write.space);
    std::vector<std::uint64_t> removable;
    std::optional<std::uint64_t> last_stable;
    for (const auto& [number, version] : expected) {
        if (version->has_version_tag()) continue;
        removable.push_back(number);
        if (version->stable()) last_stable = number;
    }
    std::size_t untagged = removable.size() + 1;
    for (const std::uint64_t number : removable) {
        if (untagged > write.versions_kept && number != last_stable)
            untagged -= expected.erase(number);
    }
    expected[write.job->version()] = write.job;
    const auto has_same_number = [](const auto& one, const auto& other) {
        return one.first == other.first;
    };
    return std::ranges::equal(expected, write.after.versions(write.id, write.space),
                              has_same_number)
               ? ""
               : "kept the wrong versions";
}

std::string version_fault(const JobWrite& write) {
    const schema::Job& job = *write.job;
    if (write.response.job_written().job_modify_index() != job.job_modify_index())
        return "returned a wrong modify index";
    if (write.old != nullptr && has_same_spec(*write.old, job))
        return other_change(write.before, write.after);
    const bool is_new = write.old == nullptr;
    if (job.version() != (is_new ? 0 : write.old->version() + 1) ||
        job.create_index() != (is_new ? write.after.index() : write.old->create_index()) ||
        job.job_modify_index() != write.after.index() || job.stable() || job.has_version_tag())
        return "did not create the next version";
    return history_fault(write);
}

std::string registered_group_fault(const JobWrite& write, const schema::TaskGroup& sent) {
    const auto& body = write.request.register_job();
    const schema::TaskGroup& stored = find_group(*write.job, sent.name());
    const schema::TaskGroup& old =
        find_group(write.old != nullptr ? *write.old : body.job(), sent.name());
    const schema::TaskGroup& counted = body.preserve_counts() ? old : sent;
    if (counted.has_count() && stored.count() != counted.count()) return "stored a wrong count";
    for (const schema::Task& task : (body.preserve_resources() ? old : sent).tasks()) {
        const auto found = std::ranges::find(stored.tasks(), task.name(), &schema::Task::name);
        const auto memory = task.resources().memory_mb();
        if (found == stored.tasks().end() ||
            (memory != 0 && found->resources().memory_mb() != memory))
            return "stored wrong resources";
    }
    return {};
}

std::string registration_fault(const JobWrite& write) {
    const schema::Job& sent = write.request.register_job().job();
    if (as_map(write.job->meta()) != as_map(sent.meta()) || write.job->stop() != sent.stop())
        return "stored another job";
    for (const schema::TaskGroup& group : sent.task_groups()) {
        if (std::string fault = registered_group_fault(write, group); !fault.empty()) return fault;
    }
    return version_fault(write);
}

// The servers add these constraints once some node has reported Vault or Consul.
schema::Job without_implied(schema::Job job) {
    const auto is_implied = [](const schema::Constraint& one) {
        return one.l_target().starts_with("${attr.vault.") ||
               one.l_target().starts_with("${attr.consul.");
    };
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        auto& all = *group.mutable_constraints();
        all.erase(std::remove_if(all.begin(), all.end(), is_implied), all.end());
    }
    return job;
}

std::string must_become(const JobWrite& write, const schema::Job& expected) {
    return has_same_spec(without_implied(*write.job), without_implied(expected))
               ? version_fault(write)
               : "stored another job";
}

schema::GroupScalingEvents scaling_events_in(const Store& store, const JobWrite& write) {
    if (const auto* const row =
            store.find<schema::JobScalingEvents>("scaling_events", write.id, write.space)) {
        for (const auto& group : row->groups()) {
            if (group.group() == write.request.scale_job().group()) return group;
        }
    }
    return {};
}

std::string scaling_fault(const JobWrite& write) {
    const auto& body = write.request.scale_job();
    const auto recorded = scaling_events_in(write.after, write);
    const int count =
        std::min(scaling_events_in(write.before, write).events_size() + 1, scaling_events_kept);
    if (recorded.events_size() != count ||
        recorded.events(0).create_index() != write.after.index() ||
        recorded.events(0).has_count() == body.only_note() ||
        recorded.events(0).previous_count() != find_group(*write.old, body.group()).count())
        return "did not record its scaling event";
    schema::Job expected = *write.old;
    for (schema::TaskGroup& group : *expected.mutable_task_groups()) {
        if (group.name() == body.group() && !body.only_note())
            group.set_count(static_cast<std::int32_t>(body.count()));
    }
    return must_become(write, expected);
}

std::string purge_fault(const JobWrite& write) {
    for (const auto table : words_of(
             "jobs job_versions job_summaries job_submissions scaling_events periodic_launches")) {
        if (write.after.find(table, write.id, write.space) != nullptr)
            return "left the job in " + std::string{table};
    }
    return {};
}

std::string tag_fault(const JobWrite& write) {
    const auto& body = write.request.tag_job_version();
    for (const auto& [number, version] : write.after.versions(write.id, write.space)) {
        if ((version->version_tag().name() == body.name()) !=
            (!body.remove() && number == body.version()))
            return "left a wrong tag on version " + std::to_string(number);
    }
    return other_change(write.before, write.after);
}

std::string stability_fault(const JobWrite& write) {
    const auto& body = write.request.set_job_stability();
    const auto* const version = write.after.versions(write.id, write.space)[body.version()];
    if (version == nullptr || version->stable() != body.stable()) return "did not mark the version";
    return other_change(write.before, write.after);
}

std::string dispatch_fault(const JobWrite& write) {
    const auto& body = write.request.dispatch_job();
    const std::string& id = write.response.job_dispatched().job_id();
    for (const Row& row : write.before.rows("jobs")) {
        const auto& earlier = row.as<schema::Job>();
        if (row.space == write.space && earlier.parent_id() == write.id &&
            !body.idempotency_token().empty() &&
            earlier.dispatch_idempotency_token() == body.idempotency_token())
            return row.id == id ? other_change(write.before, write.after) : "used its token twice";
    }
    const auto* const child = write.after.find<schema::Job>("jobs", id, write.space);
    if (child == nullptr || child->create_index() != write.after.index()) return "created no job";
    if (child->parent_id() != write.id || child->payload() != body.payload() ||
        child->dispatch_idempotency_token() != body.idempotency_token() ||
        (body.priority() != 0 && child->priority() != body.priority()) ||
        !std::ranges::includes(as_map(child->meta()), as_map(body.meta())))
        return "created a job with other parameters";
    return other_change(write.before, write.after, id, write.space);
}

std::string own_job_fault(const JobWrite& write) {
    const schema::Request& request = write.request;
    if (request.has_deregister_job() && (request.deregister_job().purge() || write.old == nullptr))
        return purge_fault(write);
    if (write.job == nullptr) return "left no job";
    if (request.has_register_job()) return registration_fault(write);
    if (request.has_scale_job()) return scaling_fault(write);
    if (request.has_tag_job_version()) return tag_fault(write);
    if (request.has_set_job_stability()) return stability_fault(write);
    if (request.has_revert_job())
        return must_become(
            write,
            *write.before.versions(write.id, write.space).at(request.revert_job().version()));
    schema::Job stopped = *write.old;
    stopped.set_stop(true);
    return must_become(write, stopped);
}

}  // namespace

std::string job_effect_fault(const CommittedWrite& write) {
    const JobWrite of_job{write};
    if (write.request.has_dispatch_job()) return dispatch_fault(of_job);
    const std::string fault = own_job_fault(of_job);
    return fault.empty() ? other_change(write.before, write.after, of_job.id, of_job.space) : fault;
}

}  // namespace drover::sim::model::access
