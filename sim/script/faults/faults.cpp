#include "sim/script/faults/faults.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/request.pb.h"
#include "sim/script/faults/disk_faults.hpp"
#include "sim/script/faults/invocation.hpp"
#include "sim/script/faults/machine_faults.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/rollouts.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// How long a server that stops waits for another one to lead.
constexpr Duration stop_patience = std::chrono::seconds{1};
constexpr Duration operator_patience = std::chrono::seconds{10};

// What became of it is a mark: the name, or the name and ".refused".
void send_request(Invocation& call) {
    World& world = call.world;
    if (const ServerProcess* const server = world.most_advanced()) call.view = &server->view();
    server::RequestPtr request = call.step.verb->request(call);
    if (!request && !call.is_skipped) call.skip("it found nothing to act on");
    if (!request) return;
    const MarkName mark = call.step.verb->decision.value();
    if (call.step.targets.empty())
        return world.part<Rollouts>().wish(world, std::move(request), mark, call.step[job_key]);
    call.note_effect(call.server().runs(), "the server was down");
    world.requests.ask(world, std::nullopt, call.machine, std::move(request), operator_patience,
                       [mark](World& later, const Answer& answer) {
                           if (!answer.response) return;
                           later.marks.add_decision(mark, answer.response->has_failure());
                           if (!answer.response->has_failure()) return;
                           later.part<Rollouts>().note_refusal(
                               mark, answer.response->failure().message());
                       });
}

Invocation invoke_verb(Invocation call) {
    const Verb& verb = *call.step.verb;
    if (verb.request != nullptr) {
        send_request(call);
    } else {
        (call.is_on_node() && verb.node_action != nullptr ? verb.node_action : verb.action)(call);
    }
    return call;
}

}  // namespace

Faults::Faults(const Scenario& scenario, const Prng& root)
    : scenario_{&scenario},
      prng_{root.stream("faults")},
      progress_(scenario.timeline.size()),
      rounds_{scenario.timeline} {}

void Faults::begin_round(World& world, std::uint32_t round) {
    for (std::size_t i = 0; i < scenario_->timeline.size(); ++i) {
        const Step& step = scenario_->timeline[i];
        if (step.round != round) continue;
        if (step.when) {
            progress_[i].armed = true;
        } else if (step.at || (step.every && !step.after)) {
            world.after(step.at ? *step.at : *step.every,
                        [i](World& later) { later.part<Faults>().due(later, i); });
        }
    }
}

void Faults::take_new_steps(World& world) {
    for (std::size_t i = progress_.size(); i < scenario_->timeline.size(); ++i) {
        world.at(Instant{scenario_->timeline[i].at.value()},
                 [i](World& later) { later.part<Faults>().due(later, i); });
    }
    progress_.resize(scenario_->timeline.size());
    rounds_.take_new_steps();
}

bool Faults::look(World& world, const Facts& facts) {
    for (std::size_t i = 0; !over_ && i < progress_.size(); ++i) {
        if (!progress_[i].armed || !scenario_->timeline[i].when->holds(facts)) continue;
        progress_[i].armed = false;
        due(world, i);
        return true;
    }
    return false;
}

void Faults::due(World& world, std::size_t step) {
    if (over_) return;
    perform(world, step);
    if (const auto every = scenario_->timeline[step].every) {
        world.after(*every, [step](World& later) { later.part<Faults>().due(later, step); });
    }
}

void Faults::started(World& world, std::size_t step) {
    if (progress_[step].started_at) return;
    progress_[step].started_at = world.now();
    if (!scenario_->timeline[step].gap) return;
    const std::string name = scenario_->timeline[step].id + std::string{step_start};
    world.marks.add_step(name);
    for (std::size_t i = 0; i < scenario_->timeline.size(); ++i) {
        const Step& other = scenario_->timeline[i];
        if (other.after != name) continue;
        world.after(other.after_delay, [i](World& later) { later.part<Faults>().due(later, i); });
    }
}

void Faults::done(World& world, std::size_t step) {
    if (std::exchange(progress_[step].done, true)) return;
    const std::string& id = scenario_->timeline[step].id;
    world.marks.add_step(id);
    const Duration took = world.now() - progress_[step].started_at.value_or(world.now());
    const Duration left = Instant{scenario_->phases.chaos} - world.now();
    for (std::size_t i = 0; i < scenario_->timeline.size(); ++i) {
        const Step& other = scenario_->timeline[i];
        if (other.after != id) continue;
        // Files for 0.3.0 and earlier count the delay from the first target. They keep working.
        Duration delay = other.after_delay;
        if (delay > left && delay >= took) delay -= took;
        world.after(delay, [i](World& later) { later.part<Faults>().due(later, i); });
    }
}

void Faults::perform(World& world, std::size_t number) {
    const Step& step = scenario_->timeline[number];
    world.trace.event(world.now(), "timeline", static_cast<std::uint32_t>(number + 1), 0, 0,
                      step.id);
    if (acts_on_each_target(step)) return perform_on_targets(world, number);
    world.notify(&Observer::step_performed, step, std::nullopt);
    const Invocation result = invoke_verb({world, step});
    if (result.is_skipped) return rounds_.skip(number, world.now(), result.reason);
    rounds_.finish_target(rounds_.begin(number, world.now(), 1, result.lacks_target),
                          result.has_effect, result.reason);
    done(world, number);
}

// Servers take their turns beside nodes, each kind in the order of its numbers.
void Faults::perform_on_targets(World& world, std::size_t number) {
    const Step& step = scenario_->timeline[number];
    bool lacks_target = false;
    const std::set<Endpoint> endpoints = select_endpoints(world, step.targets, lacks_target);
    if (endpoints.empty()) return rounds_.skip(number, world.now(), missing_targets_text(step));
    const auto round = rounds_.begin(number, world.now(), endpoints.size(), lacks_target);
    const Duration gap = step.gap.value_or(Duration{});
    const Endpoint first_node = world.endpoint_of_node(0);
    std::vector<std::pair<Duration, Target>> turns;
    Duration next_server{}, next_node{};
    for (const Endpoint endpoint : endpoints) {
        Duration& next = endpoint >= first_node ? next_node : next_server;
        turns.emplace_back(next, Target{number, round, endpoint});
        if (next <= scenario_->phases.chaos) next += gap;  // later ones never come
    }
    std::ranges::stable_sort(turns, {}, &std::pair<Duration, Target>::first);
    turns.back().second.is_last = true;
    started(world, number);
    for (const auto& turn : turns) {
        const Target& target = turn.second;
        if (turn.first == Duration{}) {
            perform_on_target(world, target);
            continue;
        }
        world.after(turn.first, [target](World& later) {
            later.part<Faults>().perform_on_target(later, target);
        });
    }
}

void Faults::perform_on_target(World& world, const Target& target) {
    if (over_) return;
    const Step& step = scenario_->timeline[target.step];
    world.notify(&Observer::step_performed, step, target.machine);
    const Invocation result = invoke_verb({world, step, target.machine, target.round});
    if (!result.is_pending) rounds_.finish_target(target.round, result.has_effect, result.reason);
    if (target.is_last) done(world, target.step);
}

void Faults::strike(World& world, const Step& step) {
    if (!acts_on_each_target(step)) {
        invoke_verb({world, step});
        return;
    }
    bool lacks_target = false;
    for (const Endpoint machine : select_endpoints(world, step.targets, lacks_target))
        invoke_verb({world, step, machine});
}

std::optional<Duration> Faults::take_append_crash(std::uint32_t server) {
    std::optional<Duration> longest;
    const auto [first, last] = append_crashes_.equal_range(server);
    for (auto at = first; at != last; ++at) {
        const Duration down = at->second.downtime;
        longest = std::max(longest.value_or(down), down);
        rounds_.finish_target(at->second.round, true);
    }
    append_crashes_.erase(first, last);
    return longest;
}

// ---- deeds

void Faults::keep_dead(const World& world, Endpoint machine, std::optional<Duration> time) {
    Instant& until = dead_until_[machine];
    until = std::max(until, time ? world.now() + *time : Instant::max());
}

void Faults::cancel_downtime(const World& world, Endpoint machine) {
    if (machine < world.servers.size()) {
        dead_until_.erase(machine);
    } else {
        agent_dead_until_.erase(machine - world.endpoint_of_node(0));
    }
}

bool Faults::stays_dead(const World& world, Endpoint machine) const {
    const auto told = dead_until_.find(machine);
    return told != dead_until_.end() && world.now() < told->second;
}

void Faults::crash(World& world, std::uint32_t server, Persist persist,
                   std::optional<Duration> restart_after) {
    if (world.frozen(server)) return;
    world.servers[server].crash(world, persist);
    if (restart_after) restart_server(world, server, *restart_after);
}

void Faults::crash_for(World& world, std::uint32_t server, Persist persist,
                       std::optional<Duration> restart_after) {
    keep_dead(world, server, restart_after);
    crash(world, server, persist, restart_after);
}

// As an agent stops that is told to: a leader sees to it first that there is another one.
void Faults::stop_in_order(World& world, std::uint32_t server, std::function<void(World&)> then) {
    world.requests.ask(world, std::nullopt, server, step_aside_request(), stop_patience,
                       [then = std::move(then)](World& later, const Answer& answer) {
                           if (later.part<Faults>().over_) return;
                           if (answer.response && !answer.response->has_failure())
                               later.marks.add("server.stopped.in_order");
                           then(later);
                       });
}

void Faults::move(World& world, std::uint32_t server, std::optional<Duration> restart_after) {
    world.connections.begin(world);
    if (!restart_after) return world.servers[server].move(world);
    stop_in_order(world, server, [server, restart_after](World& later) {
        later.part<Faults>().crash(later, server, Persist::all, restart_after);
        later.servers[server].move(later);
    });
}

void Faults::cut(World& world, std::set<Endpoint> from, std::set<Endpoint> to, bool one_way,
                 std::optional<Duration> lasting) {
    if (from.empty() || to.empty()) return;
    world.marks.add(one_way ? MarkName{"network.cut.one_way"} : MarkName{"network.cut"});
    world.trace.event(world.now(), "network.cut", *from.begin() + 1, from.size(), to.size());
    const Network::CutId id = world.network.add_cut(std::move(from), std::move(to), one_way);
    if (lasting) world.after(*lasting, [id](World& later) { later.network.remove_cut(id); });
}

void Faults::restart_server(World& world, std::uint32_t server, Duration delay) {
    world.after(delay, [server](World& later) {
        if (later.frozen(server) || later.part<Faults>().stays_dead(later, server)) return;
        later.servers[server].start(later);
    });
}

void Faults::lose_node(World& world, std::uint32_t node, std::optional<Duration> back_after) {
    world.nodes[node].lose(world);
    if (!back_after) return;
    world.after(*back_after,
                [node](World& later) { later.part<Faults>().start_machine(later, node); });
}

void Faults::switch_off(World& world, std::uint32_t node, Duration back_after) {
    keep_dead(world, world.endpoint_of_node(node), back_after);
    lose_node(world, node, back_after);
}

void Faults::start_machine(World& world, std::uint32_t node) {
    if (stays_dead(world, world.endpoint_of_node(node))) return;
    const Instant until = agent_dead_until_[node];
    if (until <= world.now()) return world.nodes[node].start(world);
    world.at(until, [node](World& later) { later.part<Faults>().start_machine(later, node); });
}

void Faults::kill_agent(World& world, std::uint32_t node, Duration back_after) {
    world.nodes[node].kill_agent(world);
    world.after(back_after, [node](World& later) {
        const bool is_held = later.now() < later.part<Faults>().agent_dead_until_[node];
        if (!is_held && !later.nodes[node].lost()) later.nodes[node].start(later);
    });
}

void Faults::kill_agent_for(World& world, std::uint32_t node, Duration back_after) {
    Instant& until = agent_dead_until_[node];
    until = std::max(until, world.now() + back_after);
    kill_agent(world, node, back_after);
}

void Faults::heal(World& world) {
    over_ = true;
    world.network.heal();
    world.filters.heal(world);
    world.fault_sites.heal();
    world.part<MachineFaults>().heal(world);
    world.part<DiskFaults>().heal(world);
    world.external.heal(world.now());
    for (auto& server : world.servers) {
        if (!world.frozen(server.number()) && !server.runs()) server.start(world);
    }
}

}  // namespace drover::sim
