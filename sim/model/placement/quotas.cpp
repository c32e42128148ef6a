#include "sim/model/placement/quotas.hpp"

#include <algorithm>
#include <tuple>

#include "sim/model/placement/overlap.hpp"
#include "sim/model/placement/resources.hpp"

namespace drover::sim::model {
namespace {

using Use = std::array<std::int64_t, 2>;

bool covers(const Allowance& allowance, const schema::Job& job) {
    const std::string& pool = allowance.limit.node_pool();
    return std::ranges::count(allowance.namespaces, job.namespace_()) != 0 &&
           (pool.empty() || job.node_pool() == pool || job.node_pool() == "all");
}

// Only the grant still tells the speed of a purged node's cores.
Shared<schema::Node> node_of(const Fleet& fleet, const Instance& one) {
    if (const Host* const host = fleet.host_of(one)) return host->node;
    const auto node = std::make_shared<schema::Node>();
    auto& topology = *node->mutable_node_resources()->mutable_processors()->mutable_topology();
    for (const auto& task : one->allocated_resources().tasks()) {
        if (const int cores = task.cpu().reserved_cores_size(); cores > 0)
            topology.add_cores()->set_base_speed(
                static_cast<std::uint32_t>(task.cpu().cpu_shares() / cores));
    }
    return node;
}

Use amounts_on(Shared<schema::Node> node, const schema::TaskGroup& group) {
    Host empty;
    empty.node = std::move(node);
    const Amounts one = load_with(empty, group);
    return {one.cpu, one.memory};
}

// The canary of a system job takes the place of the old allocation.
PlacementRequest::Role role_of(const Instance& one) {
    return is_per_node(*one.job) ? PlacementRequest::holder : request_of(one).role;
}

// Allocations with the same key are one instance at different times.
using InstanceKey = std::tuple<std::string, std::string, PlacementRequest::Role>;
InstanceKey instance_key(const Instance& one) {
    return {one->name(), is_per_node(*one.job) ? one->node_id() : "", role_of(one)};
}

bool runs_beside_others(const Fleet& fleet, const Instance& one) {
    return one.is("running") ||
           (one.is("pending") && (role_of(one) != PlacementRequest::holder ||
                                  allows_overlap(one.group(), fleet.allows_overlap)));
}

// "An instance counts once. Only allocations that are live or that run together add up."
Use use_of(const Fleet& fleet, const Allowance& allowance, const QuotaClaims& claims) {
    std::map<InstanceKey, Use> live, together, largest;
    const auto add = [&](const QuotaClaim& claim, bool is_live, bool is_beside) {
        if (!covers(allowance, *claim.one.job)) return;
        const InstanceKey key = instance_key(claim.one);
        for (std::size_t i = 0; i < claim.amounts.size(); ++i) {
            if (is_live) live[key].at(i) += claim.amounts.at(i);
            if (is_beside) together[key].at(i) += claim.amounts.at(i);
            largest[key].at(i) = std::max(
                {largest[key].at(i), live[key].at(i), together[key].at(i), claim.amounts.at(i)});
        }
    };
    for (const QuotaClaim& claim : claims) {
        if (claim.is_live || claim.may_run)
            add(claim, claim.is_live && !claim.one.is("unknown"),
                runs_beside_others(fleet, claim.one));
    }
    for (const QuotaClaim* const claim : kept_room(claims)) add(*claim, false, false);
    Use use{};
    for (const auto& [key, most] : largest) use = {use[0] + most[0], use[1] + most[1]};
    return use;
}

QuotaClaims claims_of(const Fleet& fleet, const schema::Job& job) {
    const auto found = fleet.quota_claims.find({job.namespace_(), job.id()});
    return found == fleet.quota_claims.end() ? QuotaClaims{} : *found->second;
}

Use use_with(const Fleet& fleet, const Allowance& allowance, const schema::Job& job,
             const QuotaClaims& claims) {
    const Use was = use_of(fleet, allowance, claims_of(fleet, job));
    const Use now = use_of(fleet, allowance, claims);
    return {allowance.used[0] + now[0] - was[0], allowance.used[1] + now[1] - was[1]};
}

// The result refers to the job of `request`, and must not outlive it.
Instance placed_for(const PlacementRequest& request, const Host& host) {
    const auto row = std::make_shared<schema::Allocation>();
    row->set_name(request.name);
    row->set_task_group(request.group.name());
    row->set_node_id(host.node->id());
    row->set_client_status("pending");
    if (request.role == PlacementRequest::canary)
        row->mutable_deployment_status()->set_canary(true);
    if (request.role == PlacementRequest::surge) row->set_surge_for("the holder");
    return {row, Shared<schema::Job>{Shared<schema::Job>{}, &request.job}};
}

}  // namespace

bool has_quota(const Fleet& fleet, const schema::Job& job) {
    return std::ranges::any_of(fleet.allowances, [&](const Allowance& one) {
        return std::ranges::count(one.namespaces, job.namespace_()) != 0;
    });
}

std::vector<const QuotaClaim*> kept_room(const QuotaClaims& claims) {
    std::map<InstanceKey, const QuotaClaim*> deciding;  // a live one, or else the newest
    for (const QuotaClaim& claim : claims) {
        if (!claim.is_live && !claim.holds_name && claim.due_below == 0) continue;
        const QuotaClaim*& known = deciding[instance_key(claim.one)];
        if (known == nullptr || !known->is_live) known = &claim;
    }
    struct Count {
        std::int32_t live{}, ended{}, to_reschedule{}, kept{};
    };
    std::map<std::string, Count> groups;
    std::vector<const QuotaClaim*> due, kept;
    for (const auto& [key, claim] : deciding) {
        const bool is_counted =
            role_of(claim->one) == PlacementRequest::holder && !is_per_node(*claim->one.job);
        const bool is_due = !claim->is_live && claim->due_below > 0;
        if (is_due) (is_counted ? due : kept).push_back(claim);
        if (!is_counted) continue;
        Count& count = groups[claim->one->task_group()];
        if (!is_due)
            ++(claim->is_live ? count.live : count.ended);
        else if (claim->awaits_reschedule)
            ++count.to_reschedule;
    }
    std::ranges::stable_sort(due, std::greater{}, [](const QuotaClaim* claim) {
        const bool has_room = claim->may_run || claim->awaits_reschedule;
        return std::tuple{claim->due_below, claim->may_run, has_room,
                          has_room ? 0 : claim->one->alloc_modify_index()};
    });
    for (const QuotaClaim* const claim : due) {
        Count& count = groups[claim->one->task_group()];
        // Only so many of the ended instances are sure to outlast a scale-down.
        const std::int32_t staying =
            std::clamp(claim->due_below - count.live - count.to_reschedule, 0, count.ended);
        if (count.live + staying + count.kept++ < claim->due_below) kept.push_back(claim);
    }
    return kept;
}

QuotaClaim live_claim(const Fleet& fleet, const Instance& one) {
    return {one, amounts_on(node_of(fleet, one), one.group()), true};
}

void set_claims(Fleet& fleet, const schema::Job& job, QuotaClaims claims) {
    for (Allowance& allowance : fleet.allowances)
        allowance.used = use_with(fleet, allowance, job, claims);
    fleet.quota_claims[{job.namespace_(), job.id()}] =
        std::make_shared<QuotaClaims>(std::move(claims));
}

void charge(Fleet& fleet, const Instance& one) {
    if (!has_quota(fleet, *one.job)) return;
    QuotaClaims claims = claims_of(fleet, *one.job);
    std::erase_if(claims, [&](const QuotaClaim& other) { return other.one->id() == one->id(); });
    claims.push_back(live_claim(fleet, one));
    set_claims(fleet, *one.job, std::move(claims));
}

void note_stop(Fleet& fleet, const std::string& allocation_id, bool is_lost) {
    const auto is_it = [&](const QuotaClaim& claim) {
        return claim.is_live && claim.one->id() == allocation_id;
    };
    for (const auto& [job, known] : fleet.quota_claims) {
        if (std::ranges::none_of(*known, is_it)) continue;
        QuotaClaims claims = *known;
        QuotaClaim& claim = *std::ranges::find_if(claims, is_it);
        const Host* const host = fleet.host_of(claim.one);
        claim.is_live = false;
        claim.holds_name = true;  // an earlier vacancy must not take its place
        claim.may_run = !is_lost && host != nullptr && !is_unreachable(host->node->status());
        const Shared<schema::Job> version = claim.one.job;
        return set_claims(fleet, *version, std::move(claims));
    }
}

bool may_reach(const Allowance& allowance, const std::array<std::int64_t, 2>& use) {
    const auto allows = [&](std::int64_t limit, std::size_t i) {
        return limit == 0 || use.at(i) <= limit || use.at(i) <= allowance.stored.at(i);
    };
    return allows(allowance.limit.cpu(), 0) && allows(allowance.limit.memory_mb(), 1);
}

Fit quota_fits(const Fleet& fleet, const Host& host, const PlacementRequest& request) {
    Fit fit;
    for (const Allowance& allowance : fleet.allowances) {
        if (!covers(allowance, request.job)) continue;
        QuotaClaims claims = claims_of(fleet, request.job);
        claims.push_back({placed_for(request, host), amounts_on(host.node, request.group), true});
        fit.need(may_reach(allowance, use_with(fleet, allowance, request.job, claims)), "quota");
        const schema::QuotaResources& limit = allowance.limit;
        if (limit.cores() != 0 || limit.memory_max_mb() != 0 || limit.secrets_mb() != 0 ||
            !limit.devices().empty())
            fit.limit(Fit::unknown, "quota");
    }
    return fit;
}

}  // namespace drover::sim::model
