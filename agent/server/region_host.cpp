#include "agent/server/region_host.hpp"

#include <algorithm>

#include "agent/log/log.hpp"
#include "engine/base/match.hpp"
#include "engine/regions/status.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/wire/decoding.hpp"

namespace drover::agent {
namespace {

schema::ServerMember remote_member(const regions::KnownRegion& region,
                                   const membership::RemoteServer& server) {
    schema::ServerMember member;
    const membership::Card& card = server.card;
    schema::ServerInfo& info = *member.mutable_server();
    info.set_id(card.id.raw());
    info.set_name(card.name);
    info.set_region(card.region);
    info.set_datacenter(card.datacenter);
    info.set_address(card.peer_address);
    info.set_serf_address(card.join_address);
    info.set_raft_protocol(card.raft_protocol);
    info.set_release(card.release);
    member.set_status(server.has_left ? "left" : server.is_alive ? "alive" : "failed");
    member.set_leader(region.leader() == &server);
    if (server.is_alive && region.is_foreign(server))
        member.set_trouble(regions::foreign_server_text(card));
    return member;
}

}  // namespace

void RegionHost::connect(Join* join) {
    const std::lock_guard lock{join_mutex_};
    join_ = join;
    if (join_ != nullptr) join_->set_status(status());
}

void RegionHost::set_members(std::vector<membership::RemoteServer> servers) {
    const std::lock_guard lock{mutex_};
    members_ = std::move(servers);
    deliver_(regions::MembersChanged{members_});
}

void RegionHost::deliver_members() {
    const std::lock_guard lock{mutex_};
    deliver_(regions::MembersChanged{members_});
}

// ---- incoming requests

RequestHandle RegionHost::ask(server::RequestPtr request, regions::Origin origin,
                              OnResponse on_response) {
    const std::lock_guard lock{mutex_};
    waiting_.emplace(++last_ticket_, std::move(on_response));
    deliver_(regions::RequestReceived{last_ticket_, std::move(request), origin});
    return last_ticket_;
}

bool RegionHost::abandon(RequestHandle handle) {
    if ((handle & ticket_bit) == 0) return false;
    deliver_(regions::RequestAbandoned{handle});
    respond(handle,
            schema::failed_response({Errc::unknown_outcome, "the client has disconnected"}));
    return true;
}

void RegionHost::respond(regions::Ticket ticket, server::ResponsePtr response) {
    std::unique_lock lock{mutex_};
    const auto waiting = waiting_.extract(ticket);
    lock.unlock();
    if (waiting) waiting.mapped()(std::move(response));
}

// ---- effects

void RegionHost::carry_out(regions::Effect& effect) {
    std::visit(Match{[&](regions::AskLocal& one) { ask_local(one); },
                     [&](regions::AskRemote& one) { ask_remote(one); },
                     [&](regions::CancelCall& one) { cancel(one.call); },
                     [&](regions::Respond& one) { respond(one.ticket, std::move(one.response)); },
                     [&](regions::StatusChanged& one) {
                         const std::scoped_lock lock{join_mutex_, mutex_};
                         status_ = std::move(one.status);
                         if (join_ != nullptr) join_->set_status(status_);
                     },
                     [&](Report& one) { log(level_of(one.severity), "server.regions", one.text); }},
               effect);
}

// A call may end before `start` returns.
void RegionHost::track(regions::CallId call, const std::function<Call()>& start) {
    std::unique_lock lock{mutex_};
    calls_.emplace(call, Call{});
    lock.unlock();
    const Call started = start();
    lock.lock();
    if (const auto open = calls_.find(call); open != calls_.end()) open->second = started;
}

void RegionHost::end(regions::CallEnded ended) {
    const std::lock_guard lock{mutex_};
    if (calls_.erase(ended.call) != 0) deliver_(std::move(ended));
}

void RegionHost::ask_local(const regions::AskLocal& ask) {
    const auto then = [this, call = ask.call](server::ResponsePtr response) {
        end({call, std::move(response)});
    };
    track(ask.call, [&] {
        return Call{ask.as_server ? front_end_.ask_as_server(*ask.request, then)
                                  : front_end_.ask(ask.request, then)};
    });
}

void RegionHost::ask_remote(const regions::AskRemote& ask) {
    const auto then = [this, call = ask.call](const io::RequestOutcome& outcome) {
        if (!outcome) {
            return end({call, nullptr, outcome.error().delivery == io::Delivery::never_sent,
                        outcome.error().reason});
        }
        auto response = std::make_shared<schema::Response>();
        if (!schema::parse_repairing(*outcome, *response))
            return end({call, nullptr, false, "its response cannot be decoded"});
        end({call, std::move(response)});
    };
    track(ask.call, [&] {
        const std::lock_guard lock{join_mutex_};
        if (join_ == nullptr) {
            end({ask.call, nullptr, true, "this server is starting or stopping"});
            return Call{};
        }
        return Call{join_->forward(ask.server, ask.request->SerializeAsString(), ask.timeout, then),
                    true};
    });
}

void RegionHost::cancel(regions::CallId call) {
    std::unique_lock lock{mutex_};
    const auto open = calls_.extract(call);
    lock.unlock();
    if (!open) return;
    if (!open.mapped().is_remote) return front_end_.abandon(open.mapped().handle);
    const std::lock_guard using_join{join_mutex_};
    if (join_ != nullptr) join_->cancel(open.mapped().handle);
}

// ---- what other threads read

Result<StreamRoute> RegionHost::route_stream(const std::string& region,
                                             const std::string& opening) const {
    const auto servers = directory().route(region);
    if (!servers) return fail(Errc::internal, servers.error().message);
    const std::lock_guard lock{join_mutex_};
    if (join_ == nullptr) return fail(Errc::overloaded, "this server is starting or stopping");
    return join_->route_stream(servers->front(), opening);
}

regions::Directory RegionHost::directory() const {
    const std::lock_guard lock{mutex_};
    return regions::Directory{members_};
}

membership::StatusPtr RegionHost::status() const {
    const std::lock_guard lock{mutex_};
    return status_;
}

schema::RegionSummaries RegionHost::summaries(membership::Card self) const {
    const std::lock_guard lock{mutex_};
    std::vector<membership::RemoteServer> all = members_;
    all.insert(all.begin(), {.card = std::move(self),
                             .is_alive = true,
                             .is_reachable = true,
                             .cluster_id = status_->cluster_id(),
                             .status = status_});
    return regions::summarise(regions::Directory{all});
}

void RegionHost::complete(schema::MemberList& list) const {
    const regions::Directory known = directory();
    for (const auto& [name, region] : known.regions()) {
        if (name == region_) continue;
        for (const membership::RemoteServer& server : region.servers)
            *list.add_of_other_regions() = remote_member(region, server);
    }
    for (schema::ServerMember& member : *list.mutable_members()) {
        const auto is_heard = [&](const membership::RemoteServer& server) {
            return server.is_alive && server.card.id.raw() == member.server().id();
        };
        if (member.status() == "failed" && std::ranges::any_of(known.at(region_).servers, is_heard))
            member.set_status("alive");
    }
}

}  // namespace drover::agent
