// Rows in and out, with everything that hangs on them.
#include "engine/state/writer.hpp"

#include <iterator>

#include "engine/base/ensure.hpp"
#include "engine/schema/canonical.hpp"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/volume_totals.hpp"

namespace drover::state {

namespace {

template <class Kind>
void hash_rows_of(Tables& tables, const KeysOf<Kind>& unhashed) {
    auto& rows = tables.of<Kind>();
    for (const typename Kind::Key& key : unhashed) {
        const typename Kind::Stored* const found = rows.find(key);
        if (found == nullptr || found->hash) continue;
        typename Kind::Stored row{found->row, row_hash(Kind::table, **found)};
        tables.digests[static_cast<std::size_t>(Kind::table)] += *row.hash;
        rows.put(key, std::move(row));
    }
}

bool leaves_owner(const AllocationRow& before, const AllocationRow& now) {
    return before.node_id != now.node_id || before.body.eval_id() != now.body.eval_id() ||
           before.body.deployment_id() != now.body.deployment_id();
}

// Whoever looks at the node, evaluation or deployment that it belonged to misses it there from now
// on: a change of the servers' doing.
void note_left(Changes& changes, const AllocationRow& row, std::uint64_t index) {
    AllocationChange change;
    change.set(schema::Allocation::kModifyIndexFieldNumber, index);
    change.set(schema::Allocation::kAllocModifyIndexFieldNumber, index);
    changes.of<Allocations>().push_back(
        make_allocation_row(change.applied_to(row.body), row.usage, row.job));
}

void follow_consumption(Derived& derived, const auto& before, const auto& now) {
    if (now) index_consumption(derived, consumer_of(*now), consumption_of(*now), 1);
    if (before) index_consumption(derived, consumer_of(*before), consumption_of(*before), -1);
}

Digest hash_of(const AllocationRow& row) {
    return row_hash(Table::allocations, row.body.canonical_bytes());
}

}  // namespace

void hash_rows(Tables& tables, const Unhashed& unhashed) {
    for_each_plain_kind([&]<class Kind>(Kind) { hash_rows_of<Kind>(tables, unhashed.of<Kind>()); });
}

void TableWriter::touched(Table table) {
    tables_.last_index[static_cast<std::size_t>(table)] = index_;
}

void TableWriter::add(Table table, const Digest& hash) {
    tables_.digests[static_cast<std::size_t>(table)] += hash;
    touched(table);
}

void TableWriter::subtract(Table table, const Digest& hash) {
    tables_.digests[static_cast<std::size_t>(table)] -= hash;
    touched(table);
}

void TableWriter::follow(Nodes, const NodePtr& before, const NodePtr& now) {
    if (now)
        index_node(tables_.derived, now);
    else
        unindex_node(tables_.derived, to_uuid(before->id()));
    changes_.of<Nodes>().push_back(now ? now : before);
}

void TableWriter::follow(AclTokens, const AclTokens::Pointer& before,
                         const AclTokens::Pointer& now) {
    AccessorsBySecret& accessors = tables_.derived.accessors_by_secret;
    if (before) accessors.erase(before->secret_id());
    if (now) accessors.put(now->secret_id(), AclTokens::key(*now));
    changes_.of<AclTokens>().push_back(now ? now : before);
}

void TableWriter::follow(Services, const Services::Pointer& before, const Services::Pointer& now) {
    ServicesByAllocation& places = tables_.derived.services_by_allocation;
    if (before) places.erase({to_uuid(before->alloc_id()), Services::key(*before)});
    if (now) places.put({to_uuid(now->alloc_id()), Services::key(*now)}, now);
    changes_.of<Services>().push_back(now ? now : before);
}

void TableWriter::follow(Variables, const Variables::Pointer& before,
                         const Variables::Pointer& now) {
    follow_consumption(tables_.derived, before, now);
    changes_.of<Variables>().push_back(now ? now : before);
}

void TableWriter::follow(HostVolumes, const HostVolumes::Pointer& before,
                         const HostVolumes::Pointer& now) {
    const HostVolumes::Pointer& row = now ? now : before;  // its name and node never change
    const OwnedKey<Uuid> on_node{to_uuid(row->node_id()), to_uuid(row->id())};
    const OwnedKey<JobKey> named{{row->namespace_(), row->name()}, on_node.owner};
    Derived& derived = tables_.derived;
    if (before) derived.volumes_by_node.erase(on_node);
    if (now) derived.volumes_by_node.put(on_node, now);
    if (before && !schema::has_failed(*before)) derived.volumes_by_name.erase(named);
    if (now && !schema::has_failed(*now)) derived.volumes_by_name.put(named, now);
    const OwnedKey<std::pair<Uuid, std::string>> name{{on_node.owner, row->name()}, on_node.id};
    if (now && !schema::has_failed(*now))
        derived.volume_names.put(name, {});
    else
        derived.volume_names.erase(name);
    VolumeTotals totals = volume_totals(tables_, on_node.owner);
    if (before) count_volume(totals, *before, -1);
    if (now) count_volume(totals, *now, 1);
    if (totals.stored > 0)
        derived.volume_totals.put(on_node.owner, totals);
    else
        derived.volume_totals.erase(on_node.owner);
    follow_consumption(derived, before, now);
    changes_.of<HostVolumes>().push_back(row);
}

void TableWriter::follow(VolumeClaims, const VolumeClaims::Pointer& before,
                         const VolumeClaims::Pointer& now) {
    const VolumeClaims::Pointer& row = now ? now : before;
    const ClaimKey key{{row->namespace_(), row->job_id()}, row->alloc_name(), row->volume_name()};
    if (before) tables_.derived.claims_by_job.erase(key);
    if (now) tables_.derived.claims_by_job.put(key, now);
    const Uuid id = to_uuid(row->id());
    if (before) tables_.derived.claims_by_volume.erase({to_uuid(before->volume_id()), id});
    if (now) tables_.derived.claims_by_volume.put({to_uuid(now->volume_id()), id}, {});
    changes_.of<VolumeClaims>().push_back(row);
}

void TableWriter::follow(CsiAttachments, const CsiAttachments::Pointer& before,
                         const CsiAttachments::Pointer& now) {
    const CsiAttachments::Key key = CsiAttachments::key(*(now ? now : before));
    Derived& derived = tables_.derived;
    if (before) derived.attachments_by_node.erase({key.second, key});
    if (now) derived.attachments_by_node.put({key.second, key}, now);
    if (before && schema::awaits_controller(*before))
        derived.attachments_by_controller.erase({to_uuid(before->controller_id()), key});
    if (now && schema::awaits_controller(*now))
        derived.attachments_by_controller.put({to_uuid(now->controller_id()), key}, now);
    changes_.of<CsiAttachments>().push_back(now ? now : before);
}

void TableWriter::follow(Jobs, const JobPtr& before, const JobPtr& now) {
    index_job(tables_.derived, before.get(), now.get());
    changes_.of<Jobs>().push_back(now ? now : before);
}

// What is new of an older version is news of the job, to whoever looks at its versions.
void TableWriter::follow(JobVersions, const JobPtr&, const JobPtr& now) {
    if (!now) return;
    const auto* const current = tables_.of<Jobs>().find(key_of(*now));
    if (current != nullptr && current->row->version() != now->version()) {
        changes_.of<Jobs>().push_back(current->row);
    }
}

void TableWriter::follow(Evaluations, const EvaluationPtr& before, const EvaluationPtr& now) {
    const bool keeps_job = before && now && before->job_id() == now->job_id() &&
                           before->namespace_() == now->namespace_();
    if (before && !keeps_job) unindex_evaluation(tables_.derived, *before);
    if (now) index_evaluation(tables_.derived, now);
    changes_.of<Evaluations>().push_back(now ? now : before);
}

void TableWriter::follow(Deployments, const DeploymentPtr& before, const DeploymentPtr& now) {
    if (before) unindex_deployment(tables_.derived, *before);
    if (now) index_deployment(tables_.derived, now);
    changes_.of<Deployments>().push_back(now ? now : before);
}

void TableWriter::put_newest_version(const JobPtr& row) {
    if (unhashed_ != nullptr) {
        put<JobVersions>(row);
        put<Jobs>(row);
        return;
    }
    const std::string bytes = schema::canonical_bytes(*row);
    put<JobVersions>(row, row_hash(JobVersions::table, bytes));
    put<Jobs>(row, row_hash(Jobs::table, bytes));
}

void TableWriter::put_allocation(AllocationPtr row) {
    ENSURE(!row->body.has_job() && row->job);
    add(Table::allocations, hash_of(*row));
    auto before = tables_.of<Allocations>().put(row->id, row);
    if (before) subtract(Table::allocations, hash_of(**before));
    // Mostly it is another row of the same job, whose record they share.
    if (!before || (*before)->job != row->job) {
        hold_job(job_key_of(*row), row->job, 1);
        if (before) release_job(job_key_of(**before));
    }
    index_allocation(tables_.derived, before ? before->get() : nullptr, row.get(), index_);
    if (before && leaves_owner(**before, *row)) note_left(changes_, **before, index_);
    changes_.of<Allocations>().push_back(std::move(row));
}

void TableWriter::put_placed_together(std::vector<AllocationPtr> rows) {
    const AllocationRow& first = *rows.front();
    ENSURE(!first.body.has_job() && first.job);
    Digest sum;
    for (const AllocationPtr& row : rows) {
        sum += hash_of(*row);
        tables_.of<Allocations>().put(row->id, row);
    }
    add(Table::allocations, sum);
    hold_job(job_key_of(first), first.job, rows.size());
    index_placed_together(tables_.derived, rows, index_);
    auto& changed = changes_.of<Allocations>();
    changed.insert(changed.end(), std::make_move_iterator(rows.begin()),
                   std::make_move_iterator(rows.end()));
}

void TableWriter::erase_allocation(const Uuid& id) {
    auto before = tables_.of<Allocations>().erase(id);
    if (!before) return;
    subtract(Table::allocations, hash_of(**before));
    index_allocation(tables_.derived, before->get(), nullptr, index_);
    release_job(job_key_of(**before));
    note_left(changes_, **before, index_);
}

void TableWriter::hold_job(const AllocationJobKey& key, const JobPtr& job, std::uint64_t times) {
    const AllocationJob* held = tables_.of<AllocationJobs>().find(key);
    AllocationJob row =
        held != nullptr ? *held : AllocationJob{job, row_hash(Table::allocation_jobs, *job), 0};
    if (held == nullptr) add(Table::allocation_jobs, row.hash);
    row.allocations += times;
    tables_.of<AllocationJobs>().put(key, std::move(row));
}

void TableWriter::release_job(const AllocationJobKey& key) {
    const AllocationJob* held = tables_.of<AllocationJobs>().find(key);
    ENSURE(held != nullptr && held->allocations > 0);
    AllocationJob row = *held;
    if (--row.allocations > 0) {
        tables_.of<AllocationJobs>().put(key, std::move(row));
        return;
    }
    subtract(Table::allocation_jobs, row.hash);
    tables_.of<AllocationJobs>().erase(key);
}

void TableWriter::set_scheduler_configuration(SchedulerConfigurationPtr row) {
    add(Table::settings, row_hash(Table::settings, *row));
    if (const auto& before = tables_.scheduler_configuration) {
        subtract(Table::settings, row_hash(Table::settings, *before));
    }
    tables_.scheduler_configuration = std::move(row);
    changes_.settings = true;
}

void TableWriter::set_feature_level(std::uint32_t level) {
    add(Table::settings, feature_level_hash(level));
    subtract(Table::settings, feature_level_hash(tables_.feature_level));
    tables_.feature_level = level;
    changes_.settings = true;
}

void TableWriter::set_rehearsals(std::uint64_t rehearsals) {
    add(Table::settings, rehearsals_hash(rehearsals));
    subtract(Table::settings, rehearsals_hash(tables_.rehearsals));
    tables_.rehearsals = rehearsals;
    changes_.settings = true;
}

}  // namespace drover::state
