#include "agent/rpc/server_link.hpp"

#include <utility>

#include "engine/base/match.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/wire/decoding.hpp"

namespace drover::agent {
namespace {

std::string trouble_with(const std::string& server, const io::RequestFailure& failure) {
    // The port on which servers find each other answers, and takes no requests.
    if (failure.reason.find("takes no requests") != std::string::npos ||
        failure.reason.find("the serf port") != std::string::npos) {
        return server +
               " is a server's serf port: a node agent needs the one for RPC, by default 4647, in "
               "client.servers, client.server_join or -servers";
    }
    // What follows is the answer to our greeting: "HTTP/1.1 400".
    if (failure.reason.find("unknown kind 72;") != std::string::npos) {
        return server +
               " speaks HTTP: a node agent needs the server's port for RPC, by default 4647";
    }
    return failure.reason.starts_with(server) ? failure.reason : server + ": " + failure.reason;
}

}  // namespace

ServerLink::ServerLink(io::Transport& transport, std::vector<std::string> servers,
                       std::vector<std::string> remembered, OnNamed on_named)
    : transport_{transport},
      failover_{client::ServerChoice{std::move(servers), std::move(remembered)}},
      on_named_{std::move(on_named)} {
    update([this](Failover::Effects& effects) { failover_.begin(effects); });
}

std::string ServerLink::current() const {
    const std::lock_guard lock{mutex_};
    return failover_.current();
}

bool ServerLink::has_server() const {
    const std::lock_guard lock{mutex_};
    return failover_.has_server();
}

std::set<std::string> ServerLink::servers() const {
    const std::lock_guard lock{mutex_};
    return failover_.connected();
}

void ServerLink::turn_to(const std::vector<std::string>& servers) {
    update([&](Failover::Effects& effects) { failover_.set_servers(servers, effects); });
}

RequestHandle ServerLink::ask(server::RequestPtr request, Duration timeout, Reply reply) {
    RequestHandle asked = 0;
    update([&](Failover::Effects& effects) {
        asked = ++last_asked_;
        questions_[asked].reply = std::move(reply);
        failover_.ask(asked, std::move(request), timeout, effects);
    });
    return asked;
}

void ServerLink::abandon(RequestHandle asked) {
    update([&](Failover::Effects& effects) { failover_.abandon(asked, effects); });
    const std::lock_guard lock{mutex_};
    questions_.erase(asked);
}

void ServerLink::told(const std::string& bytes) {
    schema::Response response;
    if (!schema::parse_repairing(bytes, response)) return;
    update([&](Failover::Effects& effects) { failover_.announced(response, effects); });
}

void ServerLink::peer_event(const io::PeerEvent& event) {
    const std::lock_guard lock{mutex_};
    if (const auto* failed = std::get_if<io::DialFailed>(&event)) {
        failover_.dial_failed(failed->address.text);
    }
}

void ServerLink::heard(RequestHandle asked, const std::string& server,
                       const io::RequestOutcome& outcome) {
    auto response = std::make_shared<schema::Response>();
    if (outcome && !schema::parse_repairing(*outcome, *response)) response.reset();
    update([&](Failover::Effects& effects) {
        if (outcome) return failover_.answered(asked, server, std::move(response), effects);
        failover_.failed(asked, server, trouble_with(server, outcome.error()),
                         outcome.error().delivery == io::Delivery::never_sent, effects);
    });
}

void ServerLink::send(const Failover::Send& attempt) {
    questions_.at(attempt.id).under_way = transport_.request(
        io::Address{attempt.server}, attempt.request->SerializeAsString(), attempt.timeout,
        [this, asked = attempt.id, server = attempt.server](const io::RequestOutcome& outcome) {
            heard(asked, server, outcome);
        });
}

void ServerLink::update(const std::function<void(Failover::Effects&)>& change) {
    std::vector<std::pair<Reply, Failover::Reply>> replies;
    const Match carry_out{
        [&](Failover::Send& one) { send(one); },
        [&](Failover::Cancel& one) { transport_.cancel(questions_.at(one.id).under_way); },
        [&](Failover::Reply& one) {
            Reply reply = std::move(questions_.extract(one.id).mapped().reply);
            replies.emplace_back(std::move(reply), std::move(one));
        },
        [&](Failover::Connect& one) { transport_.keep(io::Address{one.server}); },
        [&](Failover::Disconnect& one) { transport_.drop(io::Address{one.server}); },
        [&](Failover::SaveServers& one) {
            if (on_named_) on_named_(std::move(one.servers));
        }};
    {
        const std::lock_guard lock{mutex_};
        Failover::Effects effects;
        change(effects);
        for (Failover::Effect& effect : effects) std::visit(carry_out, effect);
    }
    for (auto& [reply, one] : replies)
        reply(std::move(one.response), std::move(one.reason), one.never_sent);
}

}  // namespace drover::agent
