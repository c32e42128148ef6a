// Joins servers of other clusters and regions, either on an operator's request or because the
// configuration lists them.
#include <algorithm>
#include <set>
#include <thread>
#include <utility>

#include "agent/api/json/members.hpp"
#include "agent/config/release.hpp"
#include "agent/daemon/agent_impl.hpp"
#include "agent/log/log.hpp"
#include "engine/schema/server.pb.h"
#include "io/net/address.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration admission_timeout = std::chrono::seconds{3};
constexpr Duration admission_poll_interval = std::chrono::milliseconds{100};
constexpr std::size_t foreign_servers_max = 256;

void add(std::string& list, const std::string& one) { list += (list.empty() ? "" : "; ") + one; }

}  // namespace

Result<JoinOutcome> Agent::Impl::join_servers(const std::vector<std::string>& configured) {
    if (!join) {
        return fail(
            Errc::invalid_argument,
            "this dev agent does not listen on its serf port, so it cannot join other servers: set "
            "ports.serf to a free port");
    }
    std::vector<std::string> addresses;
    for (const auto& text : configured) {
        auto complete = io::complete_address(text, config_.ports.serf);
        if (!complete) return tl::unexpected{complete.error()};
        addresses.push_back(std::move(*complete));
    }
    const bool was_member = server->leader() != 0;
    const auto meetings = io::dial(
        dial_options(AgentPort::serf),
        {addresses, io::DialPlan::Until::all_are_known, config_.server.join.retry_interval});
    if (!meetings) return tl::unexpected{meetings.error()};
    JoinOutcome joined;
    std::vector<std::string> answering;
    for (const auto& meeting : *meetings) {
        if (meeting.peer) {
            answering.push_back(meeting.address);
        } else {
            add(joined.error, meeting.address + ": " + meeting.failure);
        }
    }
    joined.count = static_cast<std::uint32_t>(answering.size());
    join->greet(std::move(answering));
    if (was_member) joined.warning = non_member_warning(*meetings);
    return joined;
}

// Returns a warning about the servers that responded but did not become members of this cluster.
// They may belong to another cluster.
std::string Agent::Impl::non_member_warning(const io::DialResults& meetings) const {
    std::string named;
    for (Duration waited{}; waited <= admission_timeout; waited += admission_poll_interval) {
        const auto members = server->servers();
        named.clear();
        for (const auto& meeting : meetings) {
            if (!meeting.peer || meeting.peer->region != config_.region) continue;
            const auto id = Uuid::from_text(meeting.peer->node);
            const auto is_it = [&](const server::ServerInfoPtr& one) {
                return id && one->raft_id() == membership::raft_id_of(*id);
            };
            if (std::ranges::none_of(members, is_it)) add(named, meeting.address);
        }
        if (named.empty()) return {};
        std::this_thread::sleep_for(admission_poll_interval);
    }
    return "a server answers at " + named +
           " and is not a member of this cluster yet. A server that belongs to another cluster "
           "cannot switch clusters: stop it, delete the folder server in its data_dir (or the "
           "files in its "
           "server.data_dir) and start it again";
}

// Warns about a server of this region that belongs to another cluster. Two clusters never merge,
// and the operator may not know that a server which first ran alone formed its own cluster.
void Agent::Impl::greeted(const membership::Card& from) {
    if (!from.is_member() || from.region != config_.region || server->leader() == 0) return;
    const auto members = server->servers();
    if (std::ranges::any_of(members,
                            [&](const auto& one) { return one->raft_id() == from.raft_id; }))
        return;
    if (foreign_servers.size() >= foreign_servers_max && !foreign_servers.contains(from.raft_id))
        return;
    std::optional<Instant>& since =
        foreign_servers.try_emplace(from.raft_id, io::now()).first->second;
    if (!since || io::now() - *since < admission_timeout) return;
    since.reset();
    log(LogLevel::warn, "server.join",
        from.name + " (" + from.join_address +
            ") belongs to another cluster, or was removed from this one, and does not join it. To "
            "let it join, stop it, delete the folder server in its data_dir (or the files in its "
            "server.data_dir) and start it again");
}

}  // namespace drover::agent
