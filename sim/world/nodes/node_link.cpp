#include "sim/world/nodes/node_link.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "engine/schema/objects/failure.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration dial_timeout = std::chrono::seconds{1};

// A server's first address stands for a host name, and leads to the server wherever it has moved.
std::optional<std::uint32_t> server_at(const World& world, const std::string& address) {
    for (const ServerProcess& server : world.servers) {
        if (server.address() == address || first_address(server.number()) == address)
            return server.number();
    }
    return std::nullopt;
}

bool is_configured(const World& world, const std::string& address) {
    return std::ranges::any_of(world.servers, [&](const ServerProcess& server) {
        return first_address(server.number()) == address;
    });
}

// "The configured addresses always remain as a fallback."
bool has_tried_all(const World& world, const std::set<std::string>& tried) {
    return std::ranges::all_of(world.servers, [&](const ServerProcess& server) {
        return tried.contains(first_address(server.number()));
    });
}

std::set<std::string> servers_named_in(const Answer& answer) {
    std::set<std::string> addresses;
    if (!answer.response) return addresses;
    for (const auto& server : answer.response->node_written().servers())
        addresses.insert(server.address());
    addresses.erase("");
    return addresses;
}

}  // namespace

server::RequestPtr signing_request() {
    constexpr Duration signing_timeout = std::chrono::seconds{10};
    auto request = std::make_shared<schema::Request>();
    request->mutable_query()->mutable_upgrade_status();
    request->set_timeout_ns(signing_timeout.count());
    return request;
}

void NodeLink::start(const World& world, std::uint32_t first_server) {
    std::vector<std::string> addresses;
    for (const ServerProcess& server : world.servers)
        addresses.push_back(first_address(server.number()));
    std::ranges::rotate(addresses, addresses.begin() + first_server);
    failover_.emplace(client::ServerChoice{std::move(addresses)});
    Failover::Effects connections;
    failover_->begin(connections);
}

void NodeLink::stop(World& world) {
    failover_.reset();
    questions_.clear();
    failed_.clear();
    saved_.clear();
    world.requests.asker_crashed(world, world.endpoint_of_node(node_));
}

client::Failover::RequestId NodeLink::ask(World& world, server::RequestPtr request,
                                          OnAnswer on_answer) {
    const Failover::RequestId id = next_id_++;
    questions_.emplace(id, Question{std::move(on_answer)});
    const Duration timeout{request->timeout_ns()};
    Failover::Effects effects;
    failover_->ask(id, std::move(request), timeout, effects);
    carry_out(world, effects);
    return id;
}

void NodeLink::abandon(World& world, Failover::RequestId id) {
    Failover::Effects effects;
    if (failover_) failover_->abandon(id, effects);
    carry_out(world, effects);
    if (const auto question = questions_.extract(id))
        require(world, question.mapped().server.empty(), "leaves an abandoned request open");
}

void NodeLink::require(World& world, bool holds, std::string_view violation) const {
    world.judge("failover");
    if (!holds)
        world.fail("failover", ("node " + std::to_string(node_ + 1) + " ").append(violation));
}

// Connections are not simulated. The replies come last, because they step the node's engine.
void NodeLink::carry_out(World& world, const Failover::Effects& effects) {
    for (const Failover::Effect& effect : effects) {
        if (const auto* const attempt = std::get_if<Failover::Send>(&effect)) send(world, *attempt);
        if (const auto* const save = std::get_if<Failover::SaveServers>(&effect))
            saved_ = {save->servers.begin(), save->servers.end()};
        if (const auto* const cancel = std::get_if<Failover::Cancel>(&effect)) {
            Question& question = questions_.at(cancel->id);
            if (question.attempt) world.requests.cancel(world, *question.attempt);
            question.server.clear();
        }
    }
    for (const Failover::Effect& effect : effects) {
        const auto* const reply = std::get_if<Failover::Reply>(&effect);
        if (reply == nullptr) continue;
        const auto question = questions_.extract(reply->id);
        if (!question) continue;
        const Question& asked = question.mapped();
        if (!reply->response && (asked.is_query || !asked.may_have_arrived))
            require(world,
                    has_tried_all(world, asked.tried) && std::ranges::includes(asked.tried, saved_),
                    "gives a request up before it has tried every server");
        asked.on_answer(world, Answer{reply->response, reply->never_sent});
    }
}

void NodeLink::send(World& world, const Failover::Send& attempt) {
    Question& question = questions_.at(attempt.id);
    question.is_query = attempt.request->has_query();
    question.is_watch =
        attempt.request->query().has_node_work() && attempt.request->query().min_index() != 0;
    question.server = attempt.server;
    if (question.attempt) world.marks.add("node.failed_over");
    if (std::exchange(question.may_have_arrived, true) && !question.is_query)
        require(world, false,
                "sends a write to " + attempt.server + " that another server may have received");
    require(world, question.tried.insert(attempt.server).second, "tries a server twice");
    const auto is_better = [&](const ServerProcess& server) {
        const std::string address = first_address(server.number());
        return !failed_.contains(address) && !question.tried.contains(address);
    };
    require(world,
            !failed_.contains(attempt.server) || std::ranges::none_of(world.servers, is_better),
            "prefers a server that has failed");
    const OnAnswer done = [node = node_, attempt](World& later, const Answer& answer) {
        later.nodes[node].when_awake(later, [attempt, answer](World& last, NodeProcess& same) {
            same.link.complete(last, attempt, answer);
        });
    };
    if (const auto server = server_at(world, attempt.server)) {
        question.attempt = world.requests.ask(world, world.endpoint_of_node(node_), *server,
                                              attempt.request, attempt.timeout, done);
        return;
    }
    question.attempt.reset();
    world.after(dial_timeout, [done](World& later) { done(later, Answer{nullptr, true}); });
}

void NodeLink::complete(World& world, const Failover::Send& attempt, const Answer& answer) {
    const auto question = questions_.find(attempt.id);
    if (question == questions_.end() || !failover_) return;
    if (answer.never_sent) question->second.may_have_arrived = false;
    const bool has_fallen_silent =
        !answer.response && !answer.never_sent && question->second.server == attempt.server;
    const Failover::RequestId first_new = next_id_;
    const bool is_leaderless =
        answer.response && schema::has_failed_with(*answer.response, Errc::no_leader);
    // A server of another region is of no more use than one that does not answer.
    const bool has_served =
        answer.response && !answer.response->failure().message().starts_with("No path to region");
    if (has_served && !is_leaderless) {
        failed_.erase(attempt.server);
    } else if (is_configured(world, attempt.server) &&
               (is_leaderless || question->second.server == attempt.server)) {
        failed_.insert(attempt.server);
    }
    Failover::Effects effects;
    if (answer.response) {
        failover_->answered(attempt.id, attempt.server, with_volume_secrets(answer.response),
                            effects);
    } else {
        failover_->failed(attempt.id, attempt.server, "no answer", answer.never_sent, effects);
    }
    carry_out(world, effects);
    if (const auto named = servers_named_in(answer); !named.empty() && failover_)
        require(world, saved_ == named, "does not save the servers that the cluster reports");
    if (!has_fallen_silent && !is_leaderless) return;
    // Otherwise a blocking query would wait there for minutes.
    for (const auto& [id, other] : questions_) {
        if (id < first_new && (is_leaderless ? other.is_watch : other.is_query) &&
            other.server == attempt.server)
            require(world, has_tried_all(world, other.tried),
                    "leaves a query with a server that has failed");
    }
}

}  // namespace drover::sim
