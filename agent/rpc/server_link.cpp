#include "agent/rpc/server_link.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/decoding.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"

namespace drover::agent {
namespace {

bool is_without_leader(const schema::Response& response) {
    return response.has_failure() &&
           response.failure().code() == static_cast<std::uint32_t>(Errc::no_leader);
}

// Asked twice, it does no more than once.
bool is_repeatable(const schema::Request& request) { return request.has_query(); }

// Templates and DNS follow these, and must not go stale for the minutes that a query may wait.
bool is_followed(const schema::Request& request) {
    const schema::Query& query = request.query();
    return query.min_index() != 0 && (query.has_service() || query.has_list_services() ||
                                      query.has_variable() || query.has_list_variables());
}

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
      choice_{std::move(servers), std::move(remembered)},
      on_named_{std::move(on_named)} {
    const std::lock_guard lock{mutex_};
    tidy();
}

std::string ServerLink::current() const {
    const std::lock_guard lock{mutex_};
    return choice_.next();
}

std::set<std::string> ServerLink::servers() const {
    const std::lock_guard lock{mutex_};
    return kept_;
}

void ServerLink::turn_to(const std::vector<std::string>& servers) {
    schema::Response told;
    for (const std::string& address : servers)
        told.mutable_node_written()->add_servers()->set_address(address);
    const std::lock_guard lock{mutex_};
    for (const std::string& address : servers) choice_.answered(address);
    learn(told);
    tidy();
}

RequestHandle ServerLink::ask(server::RequestPtr request, Duration timeout, Reply reply) {
    RequestHandle asked = 0;
    {
        const std::lock_guard lock{mutex_};
        asked = ++last_asked_;
        Question& question = questions_[asked];
        question.request = std::move(request);
        question.timeout = timeout;
        question.reply = std::move(reply);
    }
    try_next(asked);
    return asked;
}

void ServerLink::abandon(RequestHandle asked) {
    const std::lock_guard lock{mutex_};
    const auto found = questions_.find(asked);
    if (found == questions_.end()) return;
    transport_.cancel(found->second.under_way);
    questions_.erase(found);
    tidy();
}

void ServerLink::try_next(RequestHandle asked) {
    Question over;
    {
        const std::lock_guard lock{mutex_};
        const auto found = questions_.find(asked);
        if (found == questions_.end()) return;
        Question& question = found->second;
        question.turned = false;
        question.server = choice_.next(question.tried);
        if (!question.server.empty()) {
            question.tried.insert(question.server);
            dialled_.insert(question.server);
            question.under_way = transport_.request(
                io::Address{question.server}, question.request->SerializeAsString(),
                question.timeout,
                [this, asked, server = question.server](io::RequestOutcome outcome) {
                    heard(asked, server, std::move(outcome));
                });
            return;
        }
        over = std::move(question);
        questions_.erase(found);
    }
    over.reply(nullptr, "no server answers: " + over.trouble, true);
}

void ServerLink::heard(RequestHandle asked, const std::string& server, io::RequestOutcome outcome) {
    if (!outcome) return not_heard(asked, server, outcome.error());
    auto response = std::make_shared<schema::Response>();
    const bool readable = schema::parse_repairing(*outcome, *response);
    Reply reply;
    {
        const std::lock_guard lock{mutex_};
        // A server without a leader may be cut off from the others, or removed.
        if (!readable || is_without_leader(*response)) {
            choice_.failed(server);
        } else {
            choice_.answered(server);
        }
        learn(*response);
        const auto found = questions_.find(asked);
        if (found != questions_.end()) {
            reply = std::move(found->second.reply);
            questions_.erase(found);
        }
        if (is_without_leader(*response)) turn_from(server, server + " has no leader", is_followed);
        tidy();
    }
    if (!reply) return;
    if (readable) return reply(std::move(response), {}, false);
    reply(nullptr, "the answer of " + server + " cannot be decoded", false);
}

void ServerLink::not_heard(RequestHandle asked, const std::string& server,
                           const io::RequestFailure& failure) {
    bool again = false;
    Question over;
    {
        const std::lock_guard lock{mutex_};
        const auto found = questions_.find(asked);
        if (found == questions_.end()) return tidy();  // its asker has gone
        Question& question = found->second;
        const bool was_turned = question.turned;
        const bool seen = failure.delivery != io::Delivery::never_sent;
        if (!was_turned) {
            choice_.failed(server);
            question.trouble = trouble_with(server, failure);
            if (seen) turn_from(server, question.trouble, is_repeatable);
        }
        again = !seen || is_repeatable(*question.request);
        if (!again) {
            over = std::move(question);
            questions_.erase(found);
        }
        tidy();
    }
    if (again) return try_next(asked);
    over.reply(nullptr, over.trouble, false);
}

// A server that owes one answer may owe the others too: what can be asked again is asked elsewhere
// now, not when its connection is found to be dead. Each goes on where its end is told.
void ServerLink::turn_from(const std::string& server, const std::string& trouble,
                           bool (*turns)(const schema::Request&)) {
    for (auto& [asked, question] : questions_) {
        const bool can_turn = question.server == server && !question.turned &&
                              turns(*question.request) && !choice_.next(question.tried).empty();
        if (!can_turn) continue;
        question.turned = true;
        question.trouble = trouble;
        transport_.cancel(question.under_way);
    }
}

void ServerLink::learn(const schema::Response& response) {
    std::vector<std::string> servers;
    for (const auto& one : response.node_written().servers()) {
        if (!one.address().empty()) servers.push_back(one.address());
    }
    const auto gone = choice_.learn(servers);
    if (!gone) return;
    for (const auto& server : *gone)
        turn_from(server, server + ": the server has moved", is_repeatable);
    if (on_named_) on_named_(std::move(servers));
}

void ServerLink::told(const std::string& bytes) {
    schema::Response response;
    if (!schema::parse_repairing(bytes, response)) return;
    const std::lock_guard lock{mutex_};
    learn(response);
    tidy();
}

void ServerLink::peer_event(const io::PeerEvent& event) {
    const std::lock_guard lock{mutex_};
    if (const auto* failed = std::get_if<io::DialFailed>(&event)) {
        choice_.failed(failed->address.text);
    }
}

// Servers reach this node over connections that it has dialled: it keeps one to each that counts,
// and lets the others go once nobody waits for them.
void ServerLink::tidy() {
    const auto kept = choice_.kept();
    for (const auto& server : kept) {
        if (!kept_.contains(server)) transport_.keep(io::Address{server});
    }
    kept_ = kept;
    dialled_.insert(kept.begin(), kept.end());
    if (dialled_.size() == kept.size()) return;  // thousands of queries may be waiting
    std::set<std::string> wanted = kept;
    for (const auto& [asked, question] : questions_) wanted.insert(question.server);
    std::erase_if(dialled_, [&](const std::string& server) {
        if (wanted.contains(server)) return false;
        transport_.drop(io::Address{server});
        return true;
    });
}

}  // namespace drover::agent
