// See invariants.hpp. The indexes are recounted here without the code that maintains them.
#include "engine/state/rules/invariants.hpp"

#include <map>

#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/node_work.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/volume_totals.hpp"

namespace drover::state {
namespace {

// Checks that an index has exactly the expected entries.
template <class Key, class Row>
class IndexAudit {
public:
    IndexAudit(const char* name, const CowTree<Key, Row>& index) : name_{name}, index_{index} {}

    void expect(const Key& key) { count(index_.contains(key)); }
    void expect(const Key& key, const Row& row) {
        expect_that(key, [&](const Row& found) { return found == row; });
    }
    void expect_that(const Key& key, const auto& matches) {
        const Row* const found = index_.find(key);
        count(found != nullptr && matches(*found));
    }

    [[nodiscard]] BrokenInvariant broken_invariant() const {
        if (all_match_ && expected_ == index_.size()) return std::nullopt;
        return std::string{name_} + " differs from the rows that it is derived from";
    }

private:
    void count(bool matches) {
        all_match_ = all_match_ && matches;
        ++expected_;
    }

    const char* name_;
    const CowTree<Key, Row>& index_;
    std::size_t expected_{};
    bool all_match_{true};
};

BrokenInvariant audit_allocation_owners(const Tables& tables) {
    const Derived& derived = tables.derived;
    IndexAudit by_job{"allocations_by_job", derived.allocations_by_job};
    IndexAudit by_evaluation{"allocations_by_evaluation", derived.allocations_by_evaluation};
    IndexAudit by_deployment{"allocations_by_deployment", derived.allocations_by_deployment};
    IndexAudit ending{"ending_by_name", derived.ending_by_name};
    for (const AllocationPtr& row : tables.of<Allocations>().all()) {
        const JobInUse* const job = derived.jobs_in_use.find(job_of(*row));
        by_job.expect({job != nullptr ? job->number : 0, row->id});
        if (const Uuid id = to_uuid(row->body.eval_id()); id != Uuid{})
            by_evaluation.expect({id, row->id});
        if (const Uuid id = to_uuid(row->body.deployment_id()); id != Uuid{})
            by_deployment.expect({id, row->id});
        if (is_ending(*row)) ending.expect({name_hash(*row), row->id});
    }
    return first_broken(by_job, by_evaluation, by_deployment, ending);
}

BrokenInvariant audit_job_counters(const Tables& tables) {
    std::map<JobKey, JobInUse> counted;
    std::map<AllocationJobKey, std::uint64_t> references;
    for (const AllocationPtr& row : tables.of<Allocations>().all()) {
        ++references[job_key_of(*row)];
        JobInUse& job = counted[job_of(*row)];
        ++job.stored;
        if (!row->terminal()) ++job.live;
        if (!row->terminal() && row->body.restart_wish() != 0) ++job.restarting;
    }
    IndexAudit in_use{"jobs_in_use", tables.derived.jobs_in_use};
    for (const auto& [key, job] : counted) {
        in_use.expect_that(key, [sum = job](const JobInUse& kept) {
            return kept.stored == sum.stored && kept.live == sum.live &&
                   kept.restarting == sum.restarting;
        });
    }
    IndexAudit held{"allocation_jobs", tables.of<AllocationJobs>()};
    for (const auto& [key, count] : references)
        held.expect_that(key, [sum = count](const auto& kept) { return kept.allocations == sum; });
    return first_broken(in_use, held);
}

BrokenInvariant audit_node_counters(const Tables& tables) {
    struct Counted {
        Usage live, stopping;
        std::vector<Uuid> ids;
    };
    std::map<Uuid, Counted> counted;
    for (const AllocationPtr& row : tables.of<Allocations>().all()) {
        Counted& node = counted[row->node_id];
        node.ids.push_back(row->id);
        if (!row->terminal()) node.live += row->usage;
        if (is_stopping(*row)) node.stopping += row->usage;
    }
    IndexAudit live{"usage_by_node", tables.derived.usage_by_node};
    IndexAudit stopping{"stopping_by_node", tables.derived.stopping_by_node};
    IndexAudit work{"work_by_node", tables.derived.work_by_node};
    for (const auto& [id, node] : counted) {
        if (node.live != Usage{}) live.expect(id, node.live);
        if (node.stopping != Usage{}) stopping.expect(id, node.stopping);
        work.expect_that(id, [&ids = node.ids](const auto& kept) { return kept->ids() == ids; });
    }
    return first_broken(live, stopping, work);
}

BrokenInvariant audit_nodes(const Tables& tables) {
    IndexAudit facts{"node_facts", tables.derived.node_facts};
    for (const NodePtr& node : tables.of<Nodes>().all()) {
        if (node->has_drain_strategy() && eligibility_of(*node) == schema::Eligibility::eligible)
            return node->name() + " is eligible while it drains";
        facts.expect_that(Nodes::key(*node), [&](const NodeFacts& kept) {
            return kept.node == node && kept.ready == ready_for_placement(*node) &&
                   kept.capacity == capacity_of(*node);
        });
    }
    return facts.broken_invariant();
}

BrokenInvariant audit_jobs(const Tables& tables) {
    IndexAudit summaries{"job_summaries", tables.of<JobSummaries>()};
    for (const JobPtr& job : tables.of<Jobs>().all()) {
        summaries.expect(Jobs::key(*job));
        if (!tables.of<JobVersions>().contains(JobVersions::key(*job)))
            return "the current version of job " + job->id() + " is not among its versions";
    }
    for (const JobPtr& version : tables.of<JobVersions>().all()) {
        const auto* const job = tables.of<Jobs>().find(Jobs::key(*version));
        if (job == nullptr || (*job)->version() < version->version())
            return "a version of job " + version->id() + " has outlived the job";
    }
    return summaries.broken_invariant();
}

BrokenInvariant audit_evaluations(const Tables& tables) {
    IndexAudit all{"evaluations_by_job", tables.derived.evaluations_by_job};
    IndexAudit waiting{"waiting_by_job", tables.derived.waiting_by_job};
    for (const EvaluationPtr& row : tables.of<Evaluations>().all()) {
        const OwnedKey<JobKey> key{ByJob::key(*row), ById::key(*row)};
        all.expect(key, row);
        if (is_waiting(*row)) waiting.expect(key, row);
    }
    return first_broken(all, waiting);
}

BrokenInvariant audit_deployments(const Tables& tables) {
    IndexAudit all{"deployments_by_job", tables.derived.deployments_by_job};
    IndexAudit active{"active_deployments", tables.derived.active_deployments};
    for (const DeploymentPtr& row : tables.of<Deployments>().all()) {
        all.expect({ByJob::key(*row), row->create_index(), ById::key(*row)}, row);
        if (!has_ended(*row)) active.expect({ByJob::key(*row), ById::key(*row)});
    }
    return first_broken(all, active);
}

BrokenInvariant audit_tokens_and_services(const Tables& tables) {
    IndexAudit accessors{"accessors_by_secret", tables.derived.accessors_by_secret};
    for (const auto& token : tables.of<AclTokens>().all())
        accessors.expect(token->secret_id(), AclTokens::key(*token));
    IndexAudit services{"services_by_allocation", tables.derived.services_by_allocation};
    for (const auto& row : tables.of<Services>().all())
        services.expect({to_uuid(row->alloc_id()), Services::key(*row)}, row);
    return first_broken(accessors, services);
}

BrokenInvariant audit_host_volumes(const Tables& tables) {
    IndexAudit by_node{"volumes_by_node", tables.derived.volumes_by_node};
    IndexAudit by_name{"volumes_by_name", tables.derived.volumes_by_name};
    IndexAudit names{"volume_names", tables.derived.volume_names};
    std::map<Uuid, VolumeTotals> sums;
    for (const auto& row : tables.of<HostVolumes>().all()) {
        const Uuid node = to_uuid(row->node_id());
        by_node.expect({node, ById::key(*row)}, row);
        count_volume(sums[node], *row, 1);
        if (schema::has_failed(*row)) continue;
        by_name.expect({{row->namespace_(), row->name()}, node}, row);
        names.expect({{node, row->name()}, ById::key(*row)});
    }
    IndexAudit totals{"volume_totals", tables.derived.volume_totals};
    for (const auto& [node, sum] : sums) totals.expect(node, sum);
    IndexAudit claims{"claims_by_job", tables.derived.claims_by_job};
    IndexAudit claimed{"claims_by_volume", tables.derived.claims_by_volume};
    for (const auto& row : tables.of<VolumeClaims>().all()) {
        claims.expect({ByJob::key(*row), row->alloc_name(), row->volume_name()}, row);
        claimed.expect({to_uuid(row->volume_id()), ById::key(*row)});
    }
    return first_broken(by_node, by_name, names, totals, claims, claimed);
}

BrokenInvariant audit_attachments(const Tables& tables) {
    IndexAudit by_node{"attachments_by_node", tables.derived.attachments_by_node};
    IndexAudit by_controller{"attachments_by_controller", tables.derived.attachments_by_controller};
    for (const auto& row : tables.of<CsiAttachments>().all()) {
        const CsiAttachments::Key key = CsiAttachments::key(*row);
        by_node.expect({key.second, key}, row);
        if (schema::awaits_controller(*row))
            by_controller.expect({to_uuid(row->controller_id()), key}, row);
    }
    return first_broken(by_node, by_controller);
}

BrokenInvariant audit_consumption(const Tables& tables) {
    std::map<ConsumerKey, Consumption> sums;
    const auto count = [&](const auto& table) {
        for (const auto& row : table.all()) sums[consumer_of(*row)].add(consumption_of(*row), 1);
    };
    count(tables.of<Allocations>());
    count(tables.of<Variables>());
    count(tables.of<HostVolumes>());
    IndexAudit audit{"consumption", tables.derived.consumption};
    for (const auto& [consumer, sum] : sums) {
        if (sum != Consumption{}) audit.expect(consumer, sum);
    }
    return audit.broken_invariant();
}

BrokenInvariant audit_digests(const Tables& tables) {
    BrokenInvariant broken;
    for_each_plain_kind([&]<class Kind>(Kind) {
        Digest sum;
        for (const auto& row : tables.of<Kind>().all()) sum += row.hash.value_or(Digest{});
        if (sum != tables.digests[static_cast<std::size_t>(Kind::table)])
            broken = "the digest of " + std::string{Kind::name} + " differs from its rows";
    });
    return broken;
}

}  // namespace

BrokenInvariant broken_invariant(const Tables& tables) {
    for (const auto audit :
         {audit_allocation_owners, audit_job_counters, audit_node_counters, audit_nodes, audit_jobs,
          audit_evaluations, audit_deployments, audit_tokens_and_services, audit_host_volumes,
          audit_attachments, audit_consumption, audit_digests}) {
        if (auto broken = audit(tables)) return broken;
    }
    return std::nullopt;
}

}  // namespace drover::state
