#include "engine/regions/authority.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/schema/federation.pb.h"
#include "engine/schema/objects/failure.hpp"

namespace drover::regions {
namespace {

constexpr Duration authority_retry = std::chrono::seconds{1};

}  // namespace

void AuthorityKeeper::step() {
    if (!context_.leads || context_.view->feature_level() < state::regions_level ||
        !context_.is_federated())
        return;
    const schema::Region* const row = context_.region();
    if (row == nullptr) return write_row();
    const schema::Authority& authority = row->authority();
    const bool is_as_configured = authority.region() == context_.configured_authority().region();
    if (authority.epoch() == 0) {
        if (!is_as_configured) write_row();
        return;
    }
    if (!is_as_configured && !std::exchange(has_warned_, true)) {
        context_.report(Severity::warning,
                        "an operator has moved the authority, so server.authoritative_region has "
                        "no effect; set it to " +
                            drover::quoted(authority.region()));
    }
    announce(authority);
}

void AuthorityKeeper::write_row() {
    if (context_.now < next_write_ || std::exchange(is_writing_, true)) return;
    next_write_ = context_.now + authority_retry;
    schema::Request request;
    schema::Region& region = *request.mutable_change_region()->mutable_region();
    region.set_name(context_.config.region);
    *region.mutable_authority() = context_.configured_authority();
    if (const schema::Region* const own = context_.region())
        region.set_cluster_id(own->cluster_id());
    if (const schema::Region* const stored = state::region_row(context_.view->tables()))
        region.set_modify_index(stored->modify_index());
    forwarder_.send_as_server(std::move(request),
                              [this](const ResponsePtr&) { is_writing_ = false; });
}

// A region never follows gossip: it accepts a move only with a management token.
void AuthorityKeeper::announce(const schema::Authority& authority) {
    if (context_.now < next_announcement_) return;
    next_announcement_ = context_.now + authority_retry;
    for (const auto& [name, region] : context_.directory.regions()) {
        const membership::RemoteServer* const leader = region.leader();
        if (leader == nullptr || name == context_.config.region) continue;
        const schema::Authority& theirs = leader->status->authority();
        // After two moves at the same time, the winner may follow the loser, and so never hear of
        // its own.
        const bool has_missed_own_move =
            name == authority.region() && theirs.epoch() == authority.epoch();
        if (context_.is_replica() && !has_missed_own_move) continue;
        if (theirs.origin() != authority.origin() || !state::is_newer(authority, theirs) ||
            !announcing_.insert(name).second)
            continue;
        schema::Request request;
        request.mutable_authentication()->set_token(context_.config.replication_token);
        *request.mutable_set_authority()->mutable_authority() = authority;
        forwarder_.send_to(name, std::move(request), [this, region = name](const ResponsePtr&) {
            announcing_.erase(region);
        });
    }
}

std::uint64_t AuthorityKeeper::highest_epoch() const {
    const schema::Authority own = context_.authority();
    std::uint64_t epoch = own.epoch();
    for (const auto& [name, region] : context_.directory.regions()) {
        for (const membership::RemoteServer& server : region.servers) {
            if (server.status && server.status->authority().origin() == own.origin())
                epoch = std::max(epoch, server.status->authority().epoch());
        }
    }
    return epoch;
}

Result<void> AuthorityKeeper::check_handover(const std::string& target) const {
    if (auto route = context_.directory.route(target, state::regions_level); !route)
        return fail(Errc::internal, route.error().message);
    const membership::RemoteServer* const leader = context_.directory.at(target).leader();
    if (leader == nullptr || leader->status->authority().region() != context_.config.region ||
        !leader->status->replication().problem().empty()) {
        return fail(Errc::conflict, "region " + drover::quoted(target) +
                                        " is not in sync with the authority; see `drover operator "
                                        "region status`");
    }
    if (!context_.config.acl_enabled || !context_.config.replication_token.empty()) return {};
    return fail(
        Errc::invalid_argument,
        "region " + drover::quoted(context_.config.region) +
            " could not follow the new authority; set acl.replication_token on its servers");
}

void AuthorityKeeper::move(schema::Request request, const Then& reply) {
    const auto refuse = [&](const Error& why) { reply(schema::failed_response(why)); };
    if (context_.region() == nullptr) {
        return refuse({Errc::invalid_argument,
                       context_.awaits_upgrade()
                           ? "this needs feature level 4; run `drover operator upgrade finalize`"
                           : "this region has joined no other region; run `drover server join`"});
    }
    const std::string& own = context_.config.region;
    const std::string target = request.set_authority().authority().region();
    const bool is_forced = request.set_authority().force();
    schema::Authority authority = context_.authority();
    if (target.empty()) return refuse({Errc::invalid_argument, "name the new authority's region"});
    const bool has_missed_move = highest_epoch() > authority.epoch();
    if (has_missed_move && !is_forced &&
        (target == authority.region() || own == authority.region())) {
        return refuse({Errc::conflict,
                       "region " + drover::quoted(own) +
                           " has missed a move of the authority; try again, or, if it was restored "
                           "from a snapshot, run the command with -force in region " +
                           drover::quoted(target)});
    }
    if (target == authority.region() && !is_forced)
        return reply(std::make_shared<const schema::Response>());
    if (target != authority.region() || (has_missed_move && target == own)) {
        const std::string decider = is_forced ? target : authority.region();
        if (decider != own) {
            forwarder_.send_to(decider, std::move(request), reply);
            return;
        }
        if (!is_forced) {
            if (auto may = check_handover(target); !may) return refuse(may.error());
        }
        authority.set_region(target);
        authority.set_epoch((is_forced ? highest_epoch() : authority.epoch()) + 1);
    }
    *request.mutable_set_authority()->mutable_authority() = authority;
    forwarder_.send_to(own, std::move(request), reply);
}

// A former authority still serves the regions that have not heard of the move. Its response names
// the new one.
Result<void> AuthorityKeeper::check_serves(const schema::ReplicationQuery& query) const {
    const schema::Authority own = context_.authority();
    if (!context_.is_replica() || state::is_newer(own, query.authority())) return {};
    if (query.authority().epoch() > own.epoch()) {
        std::string why = "region " + drover::quoted(context_.config.region) +
                          " does not know yet that it is the authority, and follows " +
                          drover::quoted(own.region());
        if (context_.view->table_index(state::Table::restoration_pieces) > 1)
            why +=
                ". If this lasts for minutes, a restore has undone the move and replication is on "
                "hold; "
                "then run `drover operator region set-authority -force` with the name of the "
                "region that should be the authority";
        return fail(Errc::conflict, std::move(why));
    }
    return fail(Errc::conflict, "region " + drover::quoted(context_.config.region) +
                                    " is itself a replica of " + drover::quoted(own.region()) +
                                    "; set the same server.authoritative_region in all regions");
}

}  // namespace drover::regions
