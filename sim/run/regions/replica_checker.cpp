#include "sim/run/regions/replica_checker.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/schema/federation.pb.h"
#include "engine/state/rules/global_rows.hpp"
#include "engine/state/rules/names.hpp"
#include "sim/run/regions/gateway_host.hpp"

namespace drover::sim {
namespace {

template <class Row>
std::string without_indexes(Row row) {
    row.clear_create_index();
    row.clear_modify_index();
    return row.SerializeAsString();
}

template <class Kind>
bool is_replicated(const state::StateView& source, const state::StateView& replica) {
    for (const auto& row : source.tables().of<Kind>().all()) {
        const auto copy = replica.find<Kind>(Kind::key(*row));
        if (state::is_global_row(*row) ? !copy || without_indexes(*copy) != without_indexes(*row)
                                       : copy != nullptr)
            return false;
    }
    for (const auto& row : replica.tables().of<Kind>().all()) {
        const auto key = Kind::key(*row);
        if (state::is_global_row(*row) && !source.find<Kind>(key) &&
            state::check_name_unused(replica.tables(), Kind::table, state::key_bytes(key)))
            return false;
    }
    return true;
}

// A restored snapshot brings deleted tokens back and loses new ones.
bool was_restored(const SimulatedRegion& region) {
    return region.latest.table_index(state::Table::restoration_pieces) > 1;
}

bool was_any_restored(const Wan& wan) { return std::ranges::any_of(wan.regions, was_restored); }

// guides/regions.md: "A replica applies nothing [...] if the authority was restored from a snapshot
// and differs. `operator region status` shows the difference."
bool reports_hold(const SimulatedRegion& replica) {
    const ServerProcess* const leader = replica.world->leader();
    const auto status = leader ? replica.hosts[leader->number()]->status() : nullptr;
    return status && status->replication().problem().contains("replication is on hold");
}

}  // namespace

void ReplicaChecker::state_changed(const SimulatedRegion& region, const state::StateView& before) {
    if (region.latest.table_index(state::Table::region) > before.applied_index())
        check_order(region);
    if (region.latest.table_index(state::Table::acl_tokens) > before.applied_index())
        check_tokens(region, before);
}

void ReplicaChecker::check_order(const SimulatedRegion& region) const {
    const state::StateView& view = region.latest;
    region.world->judge("replication");
    for (const auto& role : view.tables().of<state::AclRoles>().all()) {
        for (const schema::AclPolicyLink& link : role->policies()) {
            if (!view.find<state::AclPolicies>(link.name()) &&
                !history_.deleted_policies.contains(link.name()))
                region.world->fail("replication", "role " + role->name() + " lacks its policy");
        }
    }
    for (const auto& rule : view.tables().of<state::BindingRules>().all()) {
        if (!view.find<state::AuthMethods>(rule->auth_method()))
            region.world->fail("replication", "a rule lacks its method " + rule->auth_method());
    }
}

void ReplicaChecker::check_tokens(const SimulatedRegion& region, const state::StateView& before) {
    // The restore of another region changes nothing here, unless an operator accepts that.
    const bool may_go_back = history_.was_forced || was_restored(region);
    for (const auto& token : before.tables().of<state::AclTokens>().all()) {
        const Uuid accessor = state::AclTokens::key(*token);
        if (region.latest.find<state::AclTokens>(accessor)) continue;
        deleted_.emplace(region.spec->name, accessor);
        const auto created = history_.tokens.find(token->name());
        if (created != history_.tokens.end() && !created->second.may_be_deleted && !may_go_back)
            region.world->fail("replication",
                               "token " + token->name() + " is gone, but no request deleted it");
    }
    for (const auto& token : region.latest.tables().of<state::AclTokens>().all()) {
        const Uuid accessor = state::AclTokens::key(*token);
        const std::string& name = token->name();
        if (deleted_.contains({region.spec->name, accessor}) && !may_go_back)
            region.world->fail("replication", "the deleted token " + name + " has returned");
        const auto requests = history_.token_requests.find(name);
        if (requests == history_.token_requests.end()) continue;
        if (accessors_[name].insert(accessor).second) region.world->judge("forwarding");
        if (std::ssize(accessors_[name]) > requests->second)
            region.world->fail("forwarding", "one request has created token " + name + " twice");
    }
}

const SimulatedRegion* ReplicaChecker::authority_of(const SimulatedRegion& region) const {
    const schema::Region* const row = state::region_row(region.latest.tables());
    if (row == nullptr || wan_.find(region.name()) != &region) return nullptr;
    schema::Authority newest = row->authority();
    for (const SimulatedRegion& other : wan_.regions) {
        const schema::Region* const theirs = state::region_row(other.latest.tables());
        if (theirs != nullptr && theirs->authority().origin() == newest.origin() &&
            state::is_newer(theirs->authority(), newest))
            newest = theirs->authority();
    }
    const SimulatedRegion* const source = wan_.find(newest.region());
    if (source == nullptr || source == &region ||
        source->latest.feature_level() < state::regions_level ||
        (source->has_acl() && region.spec->token != ReplicationToken::valid))
        return nullptr;
    return source;
}

void ReplicaChecker::check_revocations(Instant healed_at) const {
    if (history_.was_forced || was_any_restored(wan_)) return;
    for (const auto& [name, token] : history_.tokens) {
        if (!token.revoked_at) continue;
        const Instant deadline = std::max(healed_at, *token.revoked_at) + revocation_time_max;
        for (const SimulatedRegion& region : wan_.regions) {
            if (region.world->now() < deadline) continue;
            for (const ServerProcess& server : region.world->servers) {
                if (server.runs() && !server.knows_it_is_removed() &&
                    server.view().find<state::AclTokens>(token.accessor))
                    region.world->fail("revocation", "the revoked token " + name + " still works");
            }
        }
    }
}

std::string ReplicaChecker::difference() const {
    std::string found;
    for (const SimulatedRegion& region : wan_.regions) {
        if (region.latest.feature_level() >= state::regions_level &&
            state::region_row(region.latest.tables()) == nullptr)
            return "region " + region.spec->name + " has no cluster ID";
        const SimulatedRegion* const source = authority_of(region);
        if (source == nullptr) continue;
        // The authority itself is on hold if it has yet to learn of its own appointment.
        // If a restore has undone the appointment, only the regions that know of it are on hold.
        const schema::Region* const own = state::region_row(source->latest.tables());
        const bool is_undone = was_restored(*source) && own != nullptr &&
                               own->authority().region() != source->name() &&
                               std::ranges::any_of(wan_.regions, reports_hold);
        if (was_any_restored(wan_) &&
            (reports_hold(region) || reports_hold(*source) || is_undone)) {
            SOMETIMES("checks.replication_on_hold");
            continue;
        }
        for (const SimulatedRegion* const one : {&region, source}) {
            const schema::Region* const row = state::region_row(one->latest.tables());
            if (row == nullptr || row->authority().region() != source->name())
                return "region " + one->name() + " does not know the authority " + source->name();
        }
        state::for_each_global_kind([&]<class Kind>(Kind) {
            // A region gets a kind that is newer than replication once it works at its level.
            if (Kind::since > std::max(region.latest.feature_level(), state::regions_level)) return;
            if (Kind::replication.is_acl && (!region.has_acl() || !source->has_acl())) return;
            if (is_replicated<Kind>(source->latest, region.latest)) return;
            found = "the " + std::string{Kind::name} + " of region " + region.name() +
                    " differ from those of " + source->name();
        });
    }
    return found;
}

void ReplicaChecker::check_nothing_lost() const {
    if (was_any_restored(wan_)) return;
    for (const auto& [name, token] : history_.tokens) {
        if (token.is_global && history_.was_forced) continue;
        const bool exists = std::ranges::any_of(
            wan_.regions, [accessor = token.accessor](const SimulatedRegion& region) {
                return region.latest.find<state::AclTokens>(accessor) != nullptr;
            });
        World& world = *wan_.regions.front().world;
        world.judge(token.revoked_at ? CheckName{"revocation"} : CheckName{"replication"});
        if (!exists && !token.may_be_deleted)
            world.fail("replication", "the acknowledged token " + name + " is lost");
        if (exists && token.revoked_at)
            world.fail("revocation", "the revoked token " + name + " still works");
    }
}

}  // namespace drover::sim
