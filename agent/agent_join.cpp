// Servers of other clusters: an operator has this server join them, or its configuration names
// them.
#include <algorithm>
#include <thread>
#include <utility>

#include "agent/agent_impl.hpp"
#include "agent/log.hpp"
#include "agent/release.hpp"
#include "engine/schema/server.pb.h"
#include "io/address.hpp"
#include "io/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration admission_patience = std::chrono::seconds{3};
constexpr Duration look_interval = std::chrono::milliseconds{100};
constexpr std::size_t foreigners_max = 256;

void add(std::string& list, const std::string& one) { list += (list.empty() ? "" : "; ") + one; }

}  // namespace

Result<JoinOutcome> Agent::Impl::join_servers(const std::vector<std::string>& told) {
    if (!join) {
        return fail(
            Errc::invalid_argument,
            "this agent runs with -dev, and a dev agent cannot join other servers: start it "
            "with -server and a data_dir");
    }
    std::vector<std::string> addresses;
    for (const auto& text : told) {
        auto complete = io::complete_address(text, config_.ports.serf);
        if (!complete) return tl::unexpected{complete.error()};
        addresses.push_back(std::move(*complete));
    }
    const bool was_member = server->leader() != 0;
    auto contact = Contact::start(addresses, stranger(), config_.server.join.retry_interval,
                                  options_for(AgentPort::serf));
    if (!contact) return tl::unexpected{contact.error()};
    const auto meetings = (*contact)->meet_each();
    JoinOutcome joined;
    std::vector<std::string> answering;
    for (const auto& meeting : meetings) {
        if (meeting.failure.empty()) {
            answering.push_back(meeting.address);
        } else {
            add(joined.error, meeting.address + ": " + meeting.failure);
        }
    }
    joined.count = static_cast<std::uint32_t>(answering.size());
    join->greet(std::move(answering));
    if (was_member) joined.warning = outsiders(meetings);
    return joined;
}

// The servers that answered and did not become members of this server's cluster: they may belong to
// another one.
std::string Agent::Impl::outsiders(const std::vector<Contact::Meeting>& meetings) const {
    std::string named;
    for (Duration waited{}; waited <= admission_patience; waited += look_interval) {
        const auto members = server->servers();
        named.clear();
        for (const auto& meeting : meetings) {
            const auto id = Uuid::from_text(meeting.node);
            const auto is_it = [&](const server::ServerInfoPtr& one) {
                return id && one->raft_id() == membership::raft_id_of(*id);
            };
            if (meeting.failure.empty() && std::ranges::none_of(members, is_it))
                add(named, meeting.address);
        }
        if (named.empty()) return {};
        std::this_thread::sleep_for(look_interval);
    }
    return "a server answers at " + named +
           " and is not a member of this cluster yet. One that belongs to another cluster cannot "
           "change: stop it, delete the folder server in its data_dir and start it again";
}

// Two clusters that know of each other stay two, and their operator may have meant one: a server
// that first ran alone has a cluster of its own.
void Agent::Impl::greeted(const membership::Card& from) {
    if (!from.is_member() || from.region != config_.region || server->leader() == 0) return;
    const auto members = server->servers();
    if (std::ranges::any_of(members,
                            [&](const auto& one) { return one->raft_id() == from.raft_id; }))
        return;
    if (foreigners.size() >= foreigners_max && !foreigners.contains(from.raft_id)) return;
    std::optional<Instant>& since = foreigners.try_emplace(from.raft_id, io::now()).first->second;
    if (!since || io::now() - *since < admission_patience) return;
    since.reset();
    log(LogLevel::warn, "server.join",
        from.name + " (" + from.join_address +
            ") belongs to another cluster, or was removed from this one, and does not join it. To "
            "let it join, stop it, delete the folder server in its data_dir and start it again");
}

}  // namespace drover::agent
