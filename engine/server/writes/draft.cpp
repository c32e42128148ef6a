// See draft.hpp.
#include "engine/server/writes/draft.hpp"

#include <algorithm>
#include <utility>

#include "engine/state/features.hpp"

namespace drover::server {

std::shared_ptr<schema::Entry> entry_for(const RequestContext& context) {
    auto entry = control::new_entry(context.mint);
    const auto& who = context.request.authentication();
    if (!context.request.request_id().empty()) entry->set_request_id(context.request.request_id());
    if (!who.node_id().empty()) {
        entry->mutable_actor()->set_kind(schema::Actor::NODE);
        entry->mutable_actor()->set_name(state::to_uuid(who.node_id()).text());
    } else {
        entry->mutable_actor()->set_kind(who.token().empty() ? schema::Actor::ANONYMOUS
                                                             : schema::Actor::TOKEN);
        if (context.caller->kind == acl::Caller::Kind::token)
            entry->mutable_actor()->set_name(context.caller->id.text());
    }
    return entry;
}

control::EntryPtr sealed(std::shared_ptr<schema::Entry> entry) {
    control::seal(*entry);
    return entry;
}

std::string namespace_of(const schema::Request& request) {
    return request.namespace_().empty() ? "default" : request.namespace_();
}

bool same_server(schema::ServerInfo a, schema::ServerInfo b) {
    for (schema::ServerInfo* info : {&a, &b}) {
        info->clear_create_index();
        info->clear_modify_index();
        info->clear_departed_at_ns();
    }
    return a.SerializeAsString() == b.SerializeAsString();
}

Result<Draft> draft_register_server(const DraftContext& context) {
    const auto& server = context.request.register_server().server();
    if (server.raft_id() == 0) {
        return fail(Errc::invalid_argument,
                    "server.raft_id is 0; it is minted from the server's id");
    }
    if (server.address().empty()) {
        return fail(Errc::invalid_argument,
                    "server.address is empty; name the host:port where other servers reach it");
    }
    const state::ServerPtr holder = context.view.server(server.raft_id());
    if (holder && !holder->id().empty() && holder->id() != server.id()) {
        return fail(Errc::conflict, "server.raft_id " + std::to_string(server.raft_id()) +
                                        " belongs to " + holder->name() +
                                        "; start the newcomer with an empty data_dir");
    }
    if (holder && same_server(*holder, server)) return Draft{};
    auto entry = entry_for(context);
    *entry->mutable_register_server()->mutable_server() = server;
    return Draft{sealed(std::move(entry))};
}

// Whether every server supports the level is decided where the entry is applied.
Result<Draft> draft_finalize_upgrade(const DraftContext& context) {
    std::uint32_t level = context.request.finalize_upgrade().level();
    if (level == 0) level = newest_level_of_any(context.view);
    const std::uint32_t now = context.view.feature_level();
    if (level < state::effective_level(now)) {
        return fail(Errc::invalid_argument, "level " + std::to_string(level) +
                                                " is below the cluster's, which is " +
                                                std::to_string(now) +
                                                " and never goes down; leave it out to finalize "
                                                "the upgrade to what the servers support");
    }
    if (level == now) return Draft{};
    auto entry = entry_for(context);
    entry->mutable_change_feature_level()->set_level(level);
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_rehearsal(const RequestContext& context) {
    auto entry = entry_for(context);
    entry->mutable_rehearse()->set_level(context.request.rehearsed_level());
    return Draft{sealed(std::move(entry))};
}

std::uint32_t newest_level_of_any(const state::StateView& view) {
    std::uint32_t newest = state::effective_level(view.feature_level());
    for (const state::ServerPtr& server : view.servers()) {
        if (server->departure() != schema::STAYS) continue;
        newest = std::max(newest, state::newest_level_of(*server));
    }
    return newest;
}

}  // namespace drover::server
