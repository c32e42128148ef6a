#include "agent/daemon/serf_port.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "agent/daemon/mint.hpp"
#include "agent/log/log.hpp"
#include "agent/server/membership/gossip_rotation.hpp"
#include "agent/server/membership/other_regions.hpp"
#include "engine/membership/admission.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/server.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/rules/global_rows.hpp"
#include "io/net/address.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration admission_timeout = std::chrono::seconds{3};
constexpr Duration admission_poll_interval = std::chrono::milliseconds{100};
constexpr std::size_t foreign_servers_max = 256;

void add(std::string& list, const std::string& one) { list += (list.empty() ? "" : "; ") + one; }

}  // namespace

SerfPort::SerfPort(const Config& config, ServerHost* server, const OwnAddresses& addresses,
                   const PortSecurity& security)
    : config_{config}, server_{server}, addresses_{addresses}, security_{security} {
    if (server_) answer_regions_calls();
}

// ---- founding and joining a cluster

Result<void> SerfPort::open(Outputs outputs) {
    if (!server_) return {};
    outputs_ = std::move(outputs);
    io::Transport& transport = *outputs_.rpc_transport;
    const Addressing where = addresses_.current();
    const membership::FirstStep first =
        membership::first_step(server_->storage().has_state(), config_.server.bootstrap_expect,
                               !where.start_join.empty() || !where.retry_join.empty());
    if (first == membership::FirstStep::resume) {
        if (auto started = server_->start({}, transport); !started) return started;
        return start_join();
    }
    if (first == membership::FirstStep::bootstrap) {
        if (auto started = server_->start({addresses_.self()}, transport); !started) return started;
        const auto joinable = start_join();
        if (joinable || !config_.dev_mode) return joinable;
        // This is not an error: several dev agents may share a machine, and only one gets the serf
        // port.
        log(LogLevel::info, "server.join",
            "this dev agent cannot join other regions: " + joinable.error().message);
        return {};
    }
    if (auto started = start_join(); !started) return started;
    return run_start_join(where);
}

void SerfPort::close() {
    if (!server_) return;
    // The server's thread uses the handshake until these two calls return.
    server_->on_membership({});
    server_->regions().connect(nullptr);
    join_.reset();
}

membership::Card SerfPort::card() const {
    const std::uint32_t level = config_.server.supported_feature_level;
    return membership::card_of(*addresses_.self(), config_.server.bootstrap_expect,
                               server_->storage().has_state() || server_->engine().running(),
                               state::oldest_level, level != 0 ? level : state::newest_level);
}

Result<void> SerfPort::start_join() {
    const Addressing where = addresses_.current();
    membership::Config handshake;
    handshake.self = card();
    handshake.join_addresses = where.start_join;
    handshake.join_addresses.insert(handshake.join_addresses.end(), where.retry_join.begin(),
                                    where.retry_join.end());
    handshake.retry_interval = config_.server.join.retry_interval;
    JoinHandlers handlers;
    handlers.on_decided = [this](const std::vector<membership::Card>& founders) {
        found(founders);
    };
    handlers.on_newcomer = [this](const membership::Card& newcomer) { admit(newcomer); };
    handlers.on_card = [this](const membership::Card& known) {
        server_->peers().said(known.raft_id, known.peer_address, known.told_at_ns);
    };
    handlers.on_greeting = [this](const membership::Card& from) { greeted(from); };
    handlers.is_of_region = [this](const io::Peer& peer) {
        return security_.rights().check(peer, PeerAction::join).has_value();
    };
    add_region_handlers(handlers);
    const auto regions =
        std::make_shared<OtherRegions>(config_.server_dir() + "/other-regions", handshake.self);
    io::TransportOptions options = security_.options_for(AgentPort::serf);
    options.listen = where.serf.listen.front();
    auto started =
        Join::start(std::move(options), security_.gossip_keyring(), std::move(handshake),
                    config_.server_dir() + "/join-promise", regions, std::move(handlers));
    if (!started) return tl::unexpected{started.error()};
    join_ = std::move(*started);
    server_->regions().connect(join_.get());
    server_->on_membership(
        [this](bool member) { member ? join_->became_member() : join_->lost_membership(); });
    return {};
}

// Implements start_join, which fails if no listed server responds. The first server of a cluster
// must use retry_join instead.
Result<void> SerfPort::run_start_join(const Addressing& where) const {
    if (where.start_join.empty()) return {};
    const auto results = io::dial(
        security_.dial_options(AgentPort::serf),
        {where.start_join, io::DialPlan::Until::one_answers, config_.server.join.retry_interval});
    if (!results) return tl::unexpected{results.error()};
    const auto met = io::any_answer(*results);
    if (met) return {};
    return fail(Errc::not_found, "start_join: this server could not join any other server (" +
                                     met.error().message +
                                     "); start one of these servers first, or write retry_join "
                                     "(-retry-join), which keeps retrying");
}

void SerfPort::found(const std::vector<membership::Card>& founders) {
    if (auto started = server_->start(membership::first_voters(founders), *outputs_.rpc_transport);
        !started)
        outputs_.on_halt(started.error().message);
}

void SerfPort::admit(const membership::Card& newcomer) {
    auto request = membership::admission_request(newcomer, server_->peers().servers());
    if (!request) return;
    request->set_request_id(mint_id().raw());
    server_->front_end().ask_as_server(
        std::move(*request), [name = newcomer.name](const server::ResponsePtr& response) {
            if (response->has_failure()) {
                log(LogLevel::warn, "server.join",
                    name + " was not admitted: " + response->failure().message());
            }
        });
}

void SerfPort::greet(const std::vector<std::string>& addresses) {
    if (join_) join_->greet(addresses);
}

void SerfPort::moved() {
    if (join_) join_->moved(card());
}

// ---- an operator's requests

Result<JoinOutcome> SerfPort::join_servers(const std::vector<std::string>& configured) {
    if (!join_) {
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
    const bool was_member = server_->peers().leader() != 0;
    const auto meetings = io::dial(
        security_.dial_options(AgentPort::serf),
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
    join_->greet(std::move(answering));
    if (was_member) joined.warning = non_member_warning(*meetings);
    return joined;
}

// Returns a warning about the servers that responded but did not become members of this cluster.
// They may belong to another cluster.
std::string SerfPort::non_member_warning(const io::DialResults& meetings) const {
    std::string named;
    for (Duration waited{}; waited <= admission_timeout; waited += admission_poll_interval) {
        const auto members = server_->peers().servers();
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
void SerfPort::greeted(const membership::Card& from) {
    if (!from.is_member() || from.region != config_.region || server_->peers().leader() == 0)
        return;
    const auto members = server_->peers().servers();
    if (std::ranges::any_of(members,
                            [&](const auto& one) { return one->raft_id() == from.raft_id; }))
        return;
    if (foreign_servers_.size() >= foreign_servers_max && !foreign_servers_.contains(from.raft_id))
        return;
    std::optional<Instant>& since =
        foreign_servers_.try_emplace(from.raft_id, io::now()).first->second;
    if (!since || io::now() - *since < admission_timeout) return;
    since.reset();
    log(LogLevel::warn, "server.join",
        from.name + " (" + from.join_address +
            ") belongs to another cluster, or was removed from this one, and does not join it. To "
            "let it join, stop it, delete the folder server in its data_dir (or the files in its "
            "server.data_dir) and start it again");
}

bool SerfPort::spread_force_leave(const std::string& name, bool prunes) {
    if (!join_) return false;
    const bool is_remote = std::ranges::any_of(
        remote_servers(), [&](const auto& one) { return one.card.name == name; });
    join_->force_leave(name, prunes);
    return is_remote;
}

Result<GossipKeyReport> SerfPort::apply_key_request(const GossipKeyRequest& key_request) {
    if (!security_.gossip_keyring()) {
        return fail(Errc::unsupported,
                    "this server has no gossip keyring, because its serf port is not encrypted; "
                    "set server.encrypt on every server and restart them");
    }
    const auto own = addresses_.self();
    std::vector<KeyringServer> holders{{own->name(), ""}};
    const schema::MemberList list = server_->members();
    for (const auto& member : list.members()) {
        const schema::ServerInfo& other = member.server();
        if (!join_ || other.raft_id() == own->raft_id() || member.status() == "left") continue;
        if (other.serf_address().empty()) {
            return fail(Errc::conflict,
                        "the serf address of " + other.name() + " is not known yet; try again");
        }
        holders.push_back({other.name(), other.serf_address()});
    }
    // Servers before release 0.4.0 may refuse a request from another region.
    for (const membership::RemoteServer& other : remote_servers()) {
        if (!other.has_left && other.card.level_max >= state::regions_level)
            holders.push_back({other.card.name, other.card.join_address});
    }
    return apply_to_all_keyrings(
        *security_.gossip_keyring(), key_request, holders,
        [this](const std::string& address, std::string bytes, io::RequestCallback callback) {
            join_->ask(address, std::move(bytes), std::move(callback));
        });
}

// ---- other regions

void SerfPort::add_region_handlers(JoinHandlers& handlers) {
    handlers.is_of_its_region = [this](const io::Peer& peer) {
        return PeerRights{peer.region, config_.security.tls.verify_server_hostname}
            .check(peer, PeerAction::join)
            .has_value();
    };
    handlers.on_members = [this](std::vector<membership::RemoteServer> servers) {
        server_->regions().set_members(std::move(servers));
    };
    handlers.on_forwarded = [this](const std::string& bytes, JoinHandlers::Reply reply) {
        const RequestHandle handle = server_->ask_from_region(
            bytes, [reply = std::move(reply)](const server::ResponsePtr& response) {
                reply(response->SerializeAsString());
            });
        return [this, handle] { server_->abandon(handle); };
    };
    handlers.on_stream = outputs_.on_stream;
}

void SerfPort::answer_regions_calls() {
    FrontEnd& front_end = server_->front_end();
    front_end.on_call(regions_call, [this](const server::RequestPtr& call, const auto& reply) {
        const bool wants_all = call->host_call().payload() == all_regions;
        const regions::Directory directory = server_->regions().directory();
        std::string lines;
        for (const auto& [name, region] : directory.regions()) {
            const auto counts = [&](const membership::RemoteServer& one) {
                return wants_all ? !one.has_left : one.is_alive;
            };
            if (std::ranges::any_of(region.servers, counts)) lines += name + "\n";
        }
        reply(std::move(lines));
    });
    front_end.on_call(region_status_call,
                      [this](const server::RequestPtr& call, const auto& reply) {
                          server_->front_end().answer_operator(*call, schema::STALE, reply, [this] {
                              return server_->regions().summaries(card()).SerializeAsString();
                          });
                      });
}

std::vector<membership::RemoteServer> SerfPort::remote_servers() const {
    std::vector<membership::RemoteServer> all;
    const regions::Directory directory = server_->regions().directory();
    for (const auto& [name, region] : directory.regions()) {
        if (name != config_.region)
            all.insert(all.end(), region.servers.begin(), region.servers.end());
    }
    return all;
}

}  // namespace drover::agent
