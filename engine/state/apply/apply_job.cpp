// Jobs: registration with check-and-set, versions, stopping, purging, stability.
#include <algorithm>
#include <array>
#include <set>
#include <span>

#include "engine/schema/canonical.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/periodic_launch.pb.h"
#include "engine/schema/scaling.pb.h"
#include "engine/schema/wire/wire_fields.hpp"
#include "engine/state/allocation_range.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/children.hpp"
#include "engine/state/rules/future_times.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {

namespace {

// The words are Nomad's: its tools look for the first four.
Result<void> check_index(const schema::JobRegistration& body, const JobPtr& stored) {
    if (!body.enforce_index()) return {};
    std::uint64_t wanted = body.job_modify_index();
    std::string prefix = "Enforcing job modify index " + std::to_string(wanted) + ": ";
    if (wanted == 0) {
        if (!stored) return {};
        return fail(Errc::conflict, prefix + "job already exists");
    }
    if (!stored) return fail(Errc::conflict, prefix + "job does not exist");
    if (stored->job_modify_index() == wanted) return {};
    return fail(Errc::conflict, prefix + "job exists with conflicting job modify index: " +
                                    std::to_string(stored->job_modify_index()));
}

template <class Body>
Result<void> check_evaluation(const Body& body) {
    if (!body.has_evaluation()) return {};
    return check_id("an evaluation", body.evaluation().id());
}

void preserve_counts(schema::Job& job, const JobPtr& stored) {
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        if (const auto* before = indexed_group(stored, group.name())) {
            group.set_count(before->count());
        }
    }
}

bool is_server_field(int number) {
    using schema::Job;
    constexpr std::array numbers{Job::kStatusFieldNumber,      Job::kStatusDescriptionFieldNumber,
                                 Job::kStableFieldNumber,      Job::kVersionFieldNumber,
                                 Job::kSubmitTimeFieldNumber,  Job::kCreateIndexFieldNumber,
                                 Job::kModifyIndexFieldNumber, Job::kJobModifyIndexFieldNumber,
                                 Job::kVersionTagFieldNumber,  Job::kNomadTokenIdFieldNumber};
    return std::ranges::count(numbers, number) != 0;
}

std::string without_server_fields(const schema::Job& job) {
    const std::string bytes = schema::canonical_bytes(job);
    std::string kept;
    kept.reserve(bytes.size());
    schema::WireFields fields{bytes};
    while (const auto field = fields.next()) {
        if (!is_server_field(field->number)) kept += field->whole;
    }
    return kept.append(fields.rest());
}

void ensure_summary(Context& context, const schema::Job& job) {
    JobKey key = key_of(job);
    schema::JobSummary* summary = context.edit_summary(key);
    if (summary == nullptr) {
        auto fresh = std::make_shared<schema::JobSummary>();
        fresh->set_job_id(key.id);
        fresh->set_namespace_(key.namespace_);
        fresh->set_create_index(context.index());
        // The children of a purged job outlive it, and belong to the next job with its ID.
        if (context.tables().feature_level >= release_0_5_level &&
            !children_of(context.tables(), key).empty())
            *fresh->mutable_children() = count_children(context.tables(), key);
        context.write.put<JobSummaries>(std::move(fresh));
        summary = context.edit_summary(key);
    }
    if (job.has_periodic() || job.has_parameterized_job()) summary->mutable_children();
    auto& rows = *summary->mutable_summary();
    std::set<std::string_view> missing;
    for (const schema::TaskGroup& group : job.task_groups()) missing.insert(group.name());
    for (const schema::TaskGroupSummary& row : rows) missing.erase(row.group());
    if (missing.empty()) return;
    for (const std::string_view name : missing) rows.Add()->set_group(std::string{name});
    std::sort(rows.pointer_begin(), rows.pointer_end(),
              [](const auto* a, const auto* b) { return a->group() < b->group(); });
}

void erase_version(Context& context, const JobVersionKey& key) {
    context.write.erase<JobVersions>(key);
    context.write.erase<JobSubmissions>(key);
}

void keep_submission(Context& context, const schema::JobSubmission& submission, const JobKey& key) {
    const JobPtr job = context.job(key);
    auto row = std::make_shared<schema::JobSubmission>(submission);
    row->set_namespace_(key.namespace_);
    row->set_job_id(key.id);
    row->set_version(job->version());
    row->set_job_modify_index(job->job_modify_index());
    context.write.put<JobSubmissions>(std::move(row));
}

// Keeps the newest versions. Tagged ones do not count and stay; the last stable one stays too, so
// that there is something to go back to, and so does the version that has just been made.
void prune_versions(Context& context, const JobKey& key) {
    std::vector<JobPtr> counted;
    std::size_t stable = 0;
    auto range = context.tables().of<JobVersions>().between({key, 0}, {key, ~std::uint64_t{0}});
    for (const JobPtr& row : range) {
        if (row->has_version_tag()) continue;
        counted.push_back(row);
        if (row->stable()) ++stable;
    }
    const std::size_t keep = context.tracked_job_versions;
    std::vector<std::uint64_t> drop;
    for (const JobPtr& row : std::span{counted}.first(counted.size() - 1)) {
        if (counted.size() - drop.size() <= keep) break;
        if (row->stable() && stable == 1) continue;
        if (row->stable()) --stable;
        drop.push_back(row->version());
    }
    for (std::uint64_t version : drop) erase_version(context, {key, version});
}

}  // namespace

bool same_specification(const schema::Job& a, const schema::Job& b) {
    return without_server_fields(a) == without_server_fields(b);
}

void upsert_job(Context& context, schema::Job job) {
    JobKey key = key_of(job);
    JobPtr stored = context.job(key);
    job.set_create_index(stored ? stored->create_index() : context.index());
    job.set_version(stored ? stored->version() + 1 : 0);
    if (job.parent_id().empty())
        job.set_version(std::max(job.version(), job.multiregion().rollout().version()));
    job.set_modify_index(context.index());
    job.set_job_modify_index(context.index());
    job.set_stable(false);
    job.clear_version_tag();
    if (job.submit_time() == 0) job.set_submit_time(context.wall_ns);
    ensure_summary(context, job);
    if (stored)
        job.set_status(stored->status());
    else
        context.begin_status(job);
    context.write.put_newest_version(
        with_group_index(std::make_shared<schema::Job>(std::move(job))));
    prune_versions(context, key);
    context.touch_job(key);
}

void purge_job(Context& context, const JobKey& key) {
    // Below the second level nobody has children, and nobody counts them.
    const bool counted = effective_level(context.tables().feature_level) >= launches_level;
    if (const JobPtr job = context.job(key); job && counted) context.leave_parent(*job);
    std::vector<std::uint64_t> versions;
    for (const JobPtr& row :
         context.tables().of<JobVersions>().between({key, 0}, {key, ~std::uint64_t{0}})) {
        versions.push_back(row->version());
    }
    for (std::uint64_t version : versions) erase_version(context, {key, version});
    Uuid greatest;
    greatest.bytes.fill(0xff);
    std::vector<Uuid> deployments;
    const DeploymentsByJob& tree = context.tables().derived.deployments_by_job;
    auto range = tree.between({key, 0, Uuid{}}, {key, ~std::uint64_t{0}, greatest});
    for (auto at = range.begin(); at != range.end(); ++at) deployments.push_back(at.key().id);
    for (const Uuid& id : deployments) context.write.erase<Deployments>(id);
    context.write.erase<JobSummaries>(key);
    context.write.erase<PeriodicLaunches>(key);
    context.write.erase<ScalingEvents>(key);
    erase_claims(context, key);
    context.write.erase<Jobs>(key);
}

void set_job_stability(Context& context, const JobVersionKey& key, bool stable) {
    const auto* stored = context.tables().of<JobVersions>().find(key);
    if (stored == nullptr || (*stored)->stable() == stable) return;
    auto row = std::make_shared<schema::Job>(**stored);
    row->set_stable(stable);
    row->set_modify_index(context.index());
    JobPtr current = context.job(key.job);
    const JobPtr indexed = with_group_index(std::move(row));
    context.write.put<JobVersions>(indexed);
    if (current && current->version() == key.version) context.write.put<Jobs>(indexed);
}

namespace {

void set_version_tag(Context& context, const JobVersionKey& key, const schema::JobVersionTag* tag) {
    auto row = std::make_shared<schema::Job>(**context.tables().of<JobVersions>().find(key));
    row->clear_version_tag();
    if (tag != nullptr) *row->mutable_version_tag() = *tag;
    row->set_modify_index(context.index());
    const JobPtr current = context.job(key.job);
    const JobPtr indexed = with_group_index(std::move(row));
    context.write.put<JobVersions>(indexed);
    if (current && current->version() == key.version) context.write.put<Jobs>(indexed);
}

// Of the periodic job: the parent of a launch, or else the one registered. Launches move forward
// only, except that from level 4 on a time in the future is replaced.
void record_launch(Context& context, const schema::JobRegistration& body) {
    const std::string& parent = body.job().parent_id();
    const bool is_launch = !parent.empty() && !body.job().has_periodic();
    const JobKey key{body.job().namespace_(), is_launch ? parent : body.job().id()};
    // A forced launch can follow the purge of its job in the log.
    if (context.tables().feature_level >= late_launch_level && !context.job(key)) return;
    const auto* stored = context.tables().of<PeriodicLaunches>().find(key);
    if (stored != nullptr && (*stored)->launch() >= body.periodic_launch_ns()) {
        if (context.tables().feature_level < rewinding_level) return;
        if (!is_in_future(WallTime{(*stored)->launch()}, WallTime{context.wall_ns})) return;
    }
    auto row = std::make_shared<schema::PeriodicLaunch>();
    row->set_namespace_(key.namespace_);
    row->set_job_id(key.id);
    row->set_launch(body.periodic_launch_ns());
    row->set_create_index(stored != nullptr ? (*stored)->create_index() : context.index());
    row->set_modify_index(context.index());
    context.write.put<PeriodicLaunches>(std::move(row));
}

}  // namespace

Result<void> apply_body(Context& context, const schema::JobRegistration& body) {
    JobKey key = key_of(body.job());
    if (key.id.empty() || key.namespace_.empty()) {
        return fail(Errc::invalid_argument,
                    "a job needs both an ID and a Namespace: canonicalise it before proposing it");
    }
    JobPtr stored = context.job(key);
    if (auto checked = check_index(body, stored); !checked) return checked;
    if (auto checked = check_evaluation(body); !checked) return checked;
    if (auto checked = check_names(context.tables(), body.job()); !checked) return checked;
    // The same dispatch again: whoever asked is told of the child that there is.
    if (dispatched_with_token(context.tables(), body.job())) return {};
    if (stored && body.has_scaling()) add_scaling_event(context, *stored, body.scaling());
    schema::Job job = body.job();
    if (stored && body.preserve_counts()) preserve_counts(job, stored);
    if (!stored || !same_specification(*stored, job)) {
        upsert_job(context, std::move(job));
        if (body.has_submission()) keep_submission(context, body.submission(), key);
    }
    if (body.periodic_launch_ns() != 0) record_launch(context, body);
    if (body.has_evaluation()) {
        schema::Evaluation evaluation = body.evaluation();
        evaluation.set_job_modify_index(context.job(key)->job_modify_index());
        upsert_evaluation(context, std::move(evaluation));
    }
    return {};
}

namespace {

// They are stopped by the scheduler, which leaves this note of theirs alone.
void forgo_shutdown_delay(Context& context, const JobKey& key) {
    std::vector<Uuid> live;
    for (const AllocationPtr& row : allocations_of(context.tables(), key)) {
        if (!row->client_terminal()) live.push_back(row->id);
    }
    schema::DesiredTransition transition;
    transition.set_no_shutdown_delay(true);
    for (const Uuid& id : live) merge_transition(context, id, transition);
}

}  // namespace

Result<void> apply_body(Context& context, const schema::JobDeregistration& body) {
    if (auto checked = check_evaluation(body); !checked) return checked;
    JobKey key{body.namespace_(), body.job_id()};
    JobPtr stored = context.job(key);
    if (body.no_shutdown_delay()) forgo_shutdown_delay(context, key);
    if (stored && body.purge()) {
        purge_job(context, key);
    } else if (stored && !stored->stop()) {
        schema::Job job = *stored;
        job.set_stop(true);
        job.set_submit_time(body.submit_time_ns());
        upsert_job(context, std::move(job));
    }
    // Also where somebody else removed the job first: its allocations must still be stopped.
    if (body.has_evaluation()) {
        schema::Evaluation evaluation = body.evaluation();
        evaluation.set_job_modify_index(context.index());
        upsert_evaluation(context, std::move(evaluation));
    }
    return {};
}

Result<void> apply_body(Context& context, const schema::JobStabilityChange& body) {
    JobVersionKey key{JobKey{body.namespace_(), body.job_id()}, body.version()};
    if (!context.tables().of<JobVersions>().contains(key)) {
        return fail(Errc::not_found, "job \"" + body.job_id() + "\" in namespace \"" +
                                         body.namespace_() + "\" at version " +
                                         std::to_string(body.version()) + " not found");
    }
    set_job_stability(context, key, body.stable());
    return {};
}

Result<void> apply_body(Context& context, const schema::JobVersionTagging& body) {
    const JobKey key{body.namespace_(), body.job_id()};
    const std::string& name = body.has_tag() ? body.tag().name() : body.remove();
    JobPtr tagged;
    for (const JobPtr& row :
         context.tables().of<JobVersions>().between({key, 0}, {key, ~std::uint64_t{0}})) {
        if (row->version_tag().name() == name && row->has_version_tag()) tagged = row;
    }
    if (!body.has_tag()) {
        if (!tagged) {
            return fail(Errc::not_found, "no version of job \"" + key.id + "\" in namespace \"" +
                                             key.namespace_ + "\" is tagged \"" + name + "\"");
        }
        set_version_tag(context, {key, tagged->version()}, nullptr);
        return {};
    }
    if (tagged && tagged->version() != body.version()) {
        return fail(Errc::invalid_argument,
                    "tag \"" + name + "\" already exists on version " +
                        std::to_string(tagged->version()) + " of job \"" + key.id +
                        "\"; take it away there first, or choose another name");
    }
    if (!context.tables().of<JobVersions>().contains({key, body.version()})) {
        return fail(Errc::not_found, "job \"" + key.id + "\" in namespace \"" + key.namespace_ +
                                         "\" has no version " + std::to_string(body.version()));
    }
    set_version_tag(context, {key, body.version()}, &body.tag());
    return {};
}

std::span<const Applier> job_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::register_job>(schema::Entry::kRegisterJob),
        applier<&schema::Entry::deregister_job>(schema::Entry::kDeregisterJob),
        applier<&schema::Entry::change_job_stability>(schema::Entry::kChangeJobStability),
        applier<&schema::Entry::tag_job_version>(schema::Entry::kTagJobVersion),
        applier<&schema::Entry::restart_job>(schema::Entry::kRestartJob),
    };
    return table;
}

}  // namespace drover::state
