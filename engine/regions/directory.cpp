#include "engine/regions/directory.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/schema/federation.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/rules/global_rows.hpp"

namespace drover::regions {
namespace {

using membership::RemoteServer;

void mark_departures(std::vector<RemoteServer>& servers) {
    std::map<std::string, const schema::ServerStatus*> newest;  // by cluster ID
    for (const RemoteServer& server : servers) {
        if (!server.status || server.status->cluster_id().empty()) continue;
        const schema::ServerStatus*& status = newest[server.cluster_id];
        if (status == nullptr || server.status->members_index() > status->members_index())
            status = server.status.get();
    }
    for (RemoteServer& server : servers) {
        const auto status = newest.find(server.cluster_id);
        if (status == newest.end() ||
            std::ranges::count(status->second->members(), server.card.id.raw()) != 0)
            continue;
        server.has_left = true;
        server.is_alive = false;
    }
}

// Returns why the server cannot take a request, or nothing if it can.
std::optional<Error> obstacle(const KnownRegion& region, const RemoteServer& server,
                              std::uint32_t level_needed) {
    if (!server.status && server.card.level_max < state::regions_level) {
        return Error{Errc::unsupported, "it runs release " + server.card.release +
                                            "; upgrade its servers to 0.4.0 or later"};
    }
    const std::uint32_t level = server.status ? server.status->feature_level() : 0;
    const bool awaits_id = level >= state::regions_level || !region.cluster_id.empty();
    if (level == 0 || (awaits_id && server.cluster_id.empty()))
        return Error{Errc::no_leader, "it has no leader yet; start a majority of its servers"};
    if (level >= level_needed || !server.cluster_id.empty()) return std::nullopt;
    return Error{Errc::unsupported, "this request needs " + state::level_text(level_needed) +
                                        " there; run `drover operator upgrade finalize` in it"};
}

}  // namespace

const RemoteServer* KnownRegion::leader() const {
    const auto found = std::ranges::find_if(servers, [this](const RemoteServer& server) {
        return server.is_reachable && server.status && server.status->leads() &&
               server.cluster_id == cluster_id;
    });
    return found == servers.end() ? nullptr : &*found;
}

Directory::Directory(const std::vector<RemoteServer>& servers) {
    for (const RemoteServer& server : servers) {
        if (!server.is_pruned) regions_[server.card.region].servers.push_back(server);
    }
    for (auto& [name, region] : regions_) {
        mark_departures(region.servers);
        for (const RemoteServer& server : region.servers) {
            if (server.has_left || server.cluster_id.empty()) continue;
            if (region.cluster_id.empty() || server.cluster_id < region.cluster_id)
                region.cluster_id = server.cluster_id;
        }
    }
}

const KnownRegion& Directory::at(const std::string& region) const {
    static const KnownRegion unknown;
    const auto found = regions_.find(region);
    return found == regions_.end() ? unknown : found->second;
}

Result<std::vector<membership::Card>> Directory::route(const std::string& region,
                                                       std::uint32_t level_needed) const {
    const KnownRegion& known = at(region);
    Error why{Errc::timed_out, "none of its servers answers; see `drover server members`"};
    if (known.servers.empty()) {
        why = {Errc::not_found,
               "no such region has joined; check the name, or run `drover server join`"};
    }
    std::vector<membership::Card> cards;
    for (const RemoteServer& server : known.servers) {
        if (!server.is_reachable || server.has_left || known.is_foreign(server)) continue;
        if (auto error = obstacle(known, server, level_needed)) {
            why = std::move(*error);
        } else {
            cards.insert(server.status->leads() ? cards.begin() : cards.end(), server.card);
        }
    }
    if (cards.empty()) return fail(why.code, no_path_text(region, why.message));
    return cards;
}

std::string no_path_text(const std::string& region, const std::string& reason) {
    return "No path to region " + drover::quoted(region) + ": " + reason;
}

}  // namespace drover::regions
