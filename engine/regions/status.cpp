#include "engine/regions/status.hpp"

#include "engine/base/quoted.hpp"
#include "engine/regions/context.hpp"

namespace drover::regions {
namespace {

void add_leaders_status(schema::RegionSummary& summary, const membership::RemoteServer& leader,
                        const Directory& directory) {
    const schema::ServerStatus& status = *leader.status;
    summary.set_leader(leader.card.name);
    summary.set_feature_level(status.feature_level());
    summary.set_authoritative_region(status.authority().region());
    if (status.has_replication()) *summary.mutable_replication() = status.replication();
    if (!status.replication().problem().empty())
        summary.add_problems(status.replication().problem());
    for (const auto& [name, other] : directory.regions()) {
        if (other.leader() == nullptr) continue;
        const schema::Authority& theirs = other.leader()->status->authority();
        if (theirs.origin() != status.authority().origin() ||
            !state::is_newer(theirs, status.authority()))
            continue;
        return summary.add_problems("the region does not follow the new authority " +
                                    drover::quoted(theirs.region()) +
                                    " yet; if this lasts, check acl.replication_token there");
    }
}

}  // namespace

schema::ServerStatus server_status(const Context& context) {
    schema::ServerStatus status;
    if (const schema::Region* const region = context.region())
        status.set_cluster_id(region->cluster_id());
    status.set_feature_level(context.view->feature_level());
    status.set_leads(context.leads);
    *status.mutable_authority() = context.authority();
    status.set_members_index(context.view->table_index(state::Table::servers));
    for (const auto& server : context.view->servers()) {
        if (server->departure() != schema::LEFT) status.add_members(server->id());
    }
    return status;
}

std::string foreign_server_text(const membership::Card& card) {
    return card.name + " belongs to a second cluster with the name " + drover::quoted(card.region) +
           ", so other regions send it no requests. Give that cluster another region, or, if it "
           "replaces the first one, run `drover server force-leave` for the first one's servers";
}

schema::RegionSummaries summarise(const Directory& directory) {
    schema::RegionSummaries all;
    for (const auto& [name, region] : directory.regions()) {
        schema::RegionSummary summary;
        summary.set_name(name);
        summary.set_cluster_id(region.cluster_id);
        for (const membership::RemoteServer& server : region.servers) {
            if (server.has_left) continue;
            if (region.is_foreign(server)) {
                if (server.is_alive) summary.add_problems(foreign_server_text(server.card));
                continue;
            }
            summary.set_servers(summary.servers() + 1);
            summary.set_alive_servers(summary.alive_servers() + (server.is_alive ? 1 : 0));
        }
        if (const membership::RemoteServer* const leader = region.leader()) {
            add_leaders_status(summary, *leader, directory);
        } else {
            const auto route = directory.route(name);
            summary.add_problems(route ? "no leader is known" : route.error().message);
        }
        if (summary.servers() != 0) *all.add_regions() = std::move(summary);
    }
    return all;
}

}  // namespace drover::regions
