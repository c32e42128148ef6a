#include "sim/checks/data/response_checker.hpp"

#include "sim/checks/data/exchange.hpp"
#include "sim/checks/decisions/committed_states.hpp"
#include "sim/script/workloads/backups.hpp"
#include "sim/script/workloads/tenants/stored_objects.hpp"
#include "sim/script/workloads/tenants/tenants.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t cached_stores_max = 8;

}  // namespace

// In a region, the gateway rewrites the users' requests before the servers see them.
ResponseChecker::ResponseChecker(const Scenario& scenario)
    : is_active_{!clients_of(scenario.clients, "tenant").empty() && !scenario.is_region},
      has_acl_{always_has_acl(scenario)},
      applied_(scenario.cluster.servers) {}

void ResponseChecker::request_sent(World& world, std::uint64_t id,
                                   std::optional<std::uint32_t> from, std::uint32_t server,
                                   const schema::Request& request) {
    if (!is_active_ || from) return;
    const std::uint64_t newest = world.part<CommittedStates>().newest_index();
    OpenRequest open{std::make_shared<const schema::Request>(request),
                     server,
                     newest,
                     newest,
                     world.wall(server),
                     world.wall(server),
                     world.now(server)};
    for (const ServerProcess& one : world.servers) {
        if (one.runs() && one.leads())
            open.leaders_at = std::min(open.leaders_at, one.view().applied_index());
    }
    open_.emplace(id, std::move(open));
}

void ResponseChecker::step_begins(World& world, const ServerProcess& server,
                                  std::span<const server::Input> inputs) {
    if (open_.empty()) return;
    const WallTime now = world.wall(server.number());
    for (auto& [id, open] : open_) {
        if (!open.request->has_query()) {
            open.earliest = std::min(open.earliest, now);
            open.latest = std::max(open.latest, now);
        } else if (open.server == server.number()) {
            open.earliest = open.latest = now;
            if (open.has_arrived) open.parked_at = applied_[open.server];
        }
    }
    for (const server::Input& input : inputs) {
        const auto* const received = std::get_if<server::RequestReceived>(&input);
        const auto found = received != nullptr ? open_.find(received->ticket.value()) : open_.end();
        if (found != open_.end()) found->second.has_arrived = true;
    }
}

void ResponseChecker::server_stepped(World& world, const ServerProcess& server,
                                     const std::vector<server::Effect>& effects) {
    if (!is_active_) return;
    const std::uint64_t applied = server.view().applied_index();
    const std::uint64_t before = std::exchange(applied_[server.number()], applied);
    if (applied > before &&
        (server.first_index().value() > before + 1 || restore_index_of(server) > before)) {
        for (auto& [id, open] : open_) {
            if (open.server == server.number()) open.replaced_at = world.now();
        }
    }
    const auto note_state = [this](server::Ticket ticket, std::uint64_t index) {
        if (const auto found = open_.find(ticket.value()); found != open_.end())
            found->second.read_at = index;
    };
    for (const server::Effect& effect : effects) {
        // The index of this response is not that of the state. The step's state is certain only
        // if the step has applied nothing.
        const auto* const own = std::get_if<server::Respond>(&effect);
        if (own != nullptr && own->response->has_autopilot_configuration() && applied == before)
            note_state(own->ticket, applied);
        if (const auto* const answer = std::get_if<server::AnswerQuery>(&effect))
            note_state(answer->ticket, answer->view.applied_index());
    }
}

void ResponseChecker::request_closed(World& world, std::uint64_t id,
                                     const schema::Response* response) {
    const auto closed = open_.extract(id);
    if (closed.empty() || response == nullptr || !is_decision(*response)) return;
    const OpenRequest& open = closed.mapped();
    // An earlier release does not show from which state it answers a query.
    if (!world.servers[open.server].release().empty())
        return world.omit("answers-of-releases", {0, 1});
    if (response->has_autopilot_configuration() && !open.read_at) return;
    const std::uint64_t last = open.read_at.value_or(response->index());
    auto states =
        stores(world, open.request->has_query() ? last : std::min(open.leaders_at, last), last);
    if (world.omits("answers-of-releases", states.empty())) return;
    check_exchange(world, {*open.request, *response, has_acl_, std::move(states), open.earliest,
                           open.latest, open.sent_at, world.now(open.server) - open.sent_time,
                           open.parked_at, open.replaced_at});
    while (cached_stores_.size() > cached_stores_max) cached_stores_.erase(cached_stores_.begin());
}

void ResponseChecker::servers_replaced(World& /*world*/) {
    open_.clear();
    cached_stores_.clear();
}

std::vector<const model::access::Store*> ResponseChecker::stores(World& world, std::uint64_t first,
                                                                 std::uint64_t last) {
    std::vector<const model::access::Store*> found;
    for (std::uint64_t index = first; index <= last; ++index) {
        const state::StateView* const view = world.part<CommittedStates>().state_at(index);
        if (view == nullptr || view->feature_level() < state::release_0_5_level) return {};
        found.push_back(&cached_stores_.try_emplace(index, stored_objects(*view)).first->second);
    }
    return found;
}

}  // namespace drover::sim
