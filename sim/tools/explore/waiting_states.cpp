#include "sim/tools/explore/waiting_states.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "engine/base/strings.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/views/diagnosis.hpp"
#include "engine/views/waits/wait_kinds.hpp"
#include "sim/script/workloads/waits/wait_operator.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// A wait has two sides: the node that must give something up, and the one that takes over.
constexpr std::size_t waiting_nodes_max = 2;
// Every allocation waits to start. That is a state of its own only if it takes longer than this.
constexpr Duration usual_start_max = std::chrono::seconds{10};

// A handover also covers the steps between the engine's waits.
enum class Handover : std::uint8_t { drain, rollout, restart, claim, migration, disconnect };
constexpr std::array<std::string_view, 6> handover_names{"drain", "rollout",   "restart",
                                                         "claim", "migration", "disconnect"};

// Reads one allocation in the state and on its machine.
class AllocationProbe {
public:
    AllocationProbe(const World& world, const ServerProcess& server,
                    const state::AllocationRow& row)
        : view_{server.view()},
          row_{row},
          node_{view_.node(row.node_id)},
          machine_{world.node_with_id(row.node_id)} {
        const Endpoint self = world.endpoint_of_node(machine_.number());
        is_reachable_ =
            machine_.agent_runs() && !world.network.cut_either_way(self, server.number());
        for (const auto& attachment : view_.tables().of<state::CsiAttachments>().all()) {
            for (const schema::CsiClaim& claim : attachment->claims()) {
                if (claim.alloc_id() == row.id.raw()) add_claim(*attachment, claim);
            }
        }
    }

    [[nodiscard]] std::uint32_t node() const { return machine_.number(); }
    [[nodiscard]] bool is_over() const {
        return row_.client_terminal() && !has_process() && claims_.empty();
    }
    // It is starting or ending, rather than waiting for its turn.
    [[nodiscard]] bool is_changing() const {
        return row_.terminal() || row_.client_status != state::ClientStatus::running ||
               row_.body.restart_granted() != 0 || !row_.body.surge_for().empty() || !is_reachable_;
    }

    [[nodiscard]] std::set<Handover> waits() const {
        std::set<Handover> kinds;
        if (is_draining() || !row_.body.desired_transition().move_to().empty())
            kinds.insert(Handover::drain);
        if (is_in_update()) kinds.insert(Handover::rollout);
        if (row_.body.restart_wish() != 0 || row_.body.job_restart() != 0)
            kinds.insert(Handover::restart);
        if (awaits_claim_ || (is_successor() && !group().volumes().empty()))
            kinds.insert(Handover::claim);
        if (is_successor() && group().ephemeral_disk().migrate()) kinds.insert(Handover::migration);
        if (!is_reachable_ || row_.client_status == state::ClientStatus::unknown)
            kinds.insert(Handover::disconnect);
        return kinds;
    }

    [[nodiscard]] std::string description() const {
        std::string text{row_.body.client_status()};
        const auto add = [&](bool applies, const std::string& words) {
            if (applies) text += ", " + words;
        };
        const auto health = row_.body.deployment_status();
        add(row_.server_terminal(), "stopped");
        add(has_process() != (row_.client_status == state::ClientStatus::running),
            has_process() ? "with a process" : "without a process");
        add(row_.body.job_version() != view_.job(state::job_of(row_))->version(), "outdated");
        add(!row_.body.surge_for().empty(), "surge");
        add(health.canary(), "canary");
        add(health.has_healthy(), health.healthy() ? "healthy" : "unhealthy");
        add(row_.body.restart_wish() != 0, row_.body.restart_granted() == row_.body.restart_wish()
                                               ? "restarting"
                                               : "waiting to restart");
        add(row_.body.desired_transition().fenced(), "fenced");
        add(!node_ || node_->status() != "ready", "node " + (node_ ? node_->status() : "purged"));
        add(is_draining(), "node draining");
        add(!is_reachable_, "node unreachable");
        return text + claims_;
    }

private:
    void add_claim(const schema::CsiAttachment& attachment, const schema::CsiClaim& claim) {
        claims_ += ", claim " + schema::CsiClaim::State_Name(claim.state()) + " and " +
                   schema::CsiAttachment::State_Name(attachment.state());
        awaits_claim_ = awaits_claim_ || claim.state() != schema::CsiClaim::GRANTED ||
                        attachment.state() != schema::CsiAttachment::ATTACHED;
    }
    [[nodiscard]] bool has_process() const { return machine_.tasks.runs_any_of(row_.id); }
    [[nodiscard]] bool is_draining() const { return node_ && node_->has_drain_strategy(); }
    [[nodiscard]] bool is_successor() const {
        return row_.client_status == state::ClientStatus::pending &&
               !row_.body.previous_allocation().empty();
    }
    [[nodiscard]] bool is_in_update() const {
        const auto deployment = view_.deployment(state::to_uuid(row_.body.deployment_id()));
        return deployment && deployment->job_version() > 0 &&
               (deployment->status() == "running" || deployment->status() == "paused");
    }
    [[nodiscard]] const schema::TaskGroup& group() const {
        const schema::TaskGroup* const found =
            state::indexed_group(row_.job, row_.body.task_group());
        return found != nullptr ? *found : schema::TaskGroup::default_instance();
    }

    const state::StateView& view_;
    const state::AllocationRow& row_;
    state::NodePtr node_;
    const NodeProcess& machine_;
    bool is_reachable_{}, awaits_claim_{};
    std::string claims_;
};

void add_engine_waits(const World& world, const ServerProcess& server, WaitingState& found) {
    if (!offers_remedies(world)) return;
    const std::vector<schema::Wait> waits =
        views::waits_of(server.view(), state::key_of(*found.job), views::Amounts::none);
    const auto is_usual = [&](const schema::Wait& wait) {
        return wait.kind() == views::name_of(views::WaitKind::start) &&
               world.wall() - WallTime{wait.since()} < usual_start_max;
    };
    if (found.kinds.empty() && std::ranges::all_of(waits, is_usual)) return;
    for (const views::WaitRule& rule : views::wait_rules()) {
        if (std::ranges::count(waits, rule.name, &schema::Wait::kind) == 0) continue;
        found.remedies.push_back(rule.name);
        if (std::ranges::count(found.kinds, rule.name) == 0) found.kinds.push_back(rule.name);
    }
}

// The result has no kinds if the job does not wait.
WaitingState waiting_state_of(const World& world, const ServerProcess& server,
                              const state::JobPtr& job) {
    std::set<Handover> kinds;
    std::set<std::string> descriptions;
    std::set<std::pair<int, std::uint32_t>> nodes;  // the most involved one first
    for (const state::AllocationPtr& row : server.view().allocations_of(state::key_of(*job))) {
        if (std::ranges::count(world.nodes, row->node_id, &NodeProcess::id) == 0) continue;
        const AllocationProbe probe{world, server, *row};
        if (probe.is_over()) continue;
        std::set<Handover> waits = probe.waits();
        nodes.emplace((probe.is_changing() ? 0 : 2) + (waits.empty() ? 1 : 0), probe.node());
        const auto source =
            server.view().allocation(state::to_uuid(row->body.previous_allocation()));
        if (source && waits.contains(Handover::migration))
            nodes.emplace(0, world.node_with_id(source->node_id).number());
        kinds.merge(waits);
        descriptions.insert(probe.description());
    }
    const bool has_deployment = server.view().latest_deployment(state::key_of(*job)) != nullptr;
    WaitingState found{world.now().time_since_epoch(), {}, job, has_deployment, {}, {}};
    for (const Handover kind : kinds)
        found.kinds.push_back(handover_names.at(static_cast<std::size_t>(kind)));
    add_engine_waits(world, server, found);
    for (const auto& [rank, node] : nodes) {
        if (found.nodes.size() < waiting_nodes_max && std::ranges::count(found.nodes, node) == 0)
            found.nodes.push_back(node);
    }
    found.description = joined(descriptions, "; ");
    return found;
}

class WaitRecorder final : public Observer {
public:
    WaitRecorder(std::vector<WaitingState>& states, Duration until)
        : states_{&states}, until_{until} {}

    void poll(World& world) override {
        const ServerProcess* const leader = world.leader();
        if (leader == nullptr || world.now() > until_) return;
        for (const JobLoad& load : world.scenario.jobs) {
            const state::JobPtr job = leader->view().job({load.namespace_, load.id});
            if (!job) continue;
            WaitingState found = waiting_state_of(world, *leader, job);
            if (!found.kinds.empty() &&
                seen_.emplace(load.id, found.kinds, found.description).second)
                states_->push_back(std::move(found));
        }
    }

private:
    std::vector<WaitingState>* states_;
    Instant until_;
    std::set<std::tuple<std::string, std::vector<std::string_view>, std::string>> seen_;
};

}  // namespace

WaitSurvey survey_waits(const Scenario& scenario, std::uint64_t seed, Duration until) {
    WaitSurvey survey;
    const auto add_parts = [&](Parts& parts) { parts.add(WaitRecorder{survey.states, until}); };
    survey.baseline = run(scenario, seed, RunOptions{.add_parts = add_parts});
    return survey;
}

}  // namespace drover::sim
