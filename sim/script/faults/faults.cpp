#include "sim/script/faults/faults.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/script/faults/disk_faults.hpp"
#include "sim/script/faults/machine_faults.hpp"
#include "sim/script/workloads/backups.hpp"
#include "sim/script/workloads/drains.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/members.hpp"
#include "sim/script/workloads/node_operator.hpp"
#include "sim/script/workloads/rollouts.hpp"
#include "sim/script/workloads/variables.hpp"
#include "sim/script/workloads/waits/wait_operator.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// How long a server that stops waits for another one to lead.
constexpr Duration stop_patience = std::chrono::seconds{1};
constexpr Duration default_absence = std::chrono::seconds{5};
constexpr Duration operator_patience = std::chrono::seconds{10};

DrainWish wish_of(const Step& step) {
    if (!step.deadline) return {true, Duration::zero(), step.ignore_system};
    const bool at_once = *step.deadline == Duration::zero();
    return {true, at_once ? Duration{-1} : *step.deadline, step.ignore_system};
}

// False if the change cannot matter: no task runs, and those that start later stay healthy.
bool change_all_templates(World& world, const Step& step) {
    for (NodeProcess& node : world.nodes)
        node.driver.change_templates(world, step.job, step.lasting.value_or(Duration{}), step.mode,
                                     step.broken);
    return step.broken || world.census.tasks_of(step.job) > 0;
}

void fail_external(World& world, const Step& step) {
    world.external.fail(world, step.verb == Verb::fail_vault ? Product::vault : Product::consul,
                        step.outage, step.lasting.value_or(default_absence));
}

// Returns false if there is no snapshot to damage.
bool harm_disk(const World& world, ServerProcess& server, const Step& step) {
    if (step.verb == Verb::corrupt_version_file) server.corrupt_version_file(step.content);
    if (step.verb == Verb::fail_write)
        server.fail_next_write(step.restart.value_or(std::chrono::seconds{1}));
    if (step.verb == Verb::fail_snapshots)
        server.fail_snapshots(world.now() + step.lasting.value_or(default_absence));
    return step.verb != Verb::damage_snapshot || server.damage_snapshot();
}

void report_as_lost(World& world, const ServerProcess& suspect) {
    for (ServerProcess& other : world.servers) {
        if (&other == &suspect) continue;
        other.tell(world, server::PeerLost{suspect.raft_id()});
        other.tell(world, server::PeerReconnected{suspect.raft_id()});
    }
}

// Takes an operator's change back after the step's `for`.
void undo_later(World& world, const Step& step, std::uint32_t target) {
    const Verb verb = step.verb;
    if (verb != Verb::drain && verb != Verb::make_ineligible && verb != Verb::remove_server) return;
    if (!step.lasting) return;
    world.after(*step.lasting, [verb, target](World& later) {
        if (verb == Verb::remove_server) return later.part<Members>().add_for_good(later, target);
        if (verb == Verb::drain) return later.part<Drains>().wish(later, target, {});
        later.part<Rollouts>().wish_eligibility(later, target, true);
    });
}

bool is_sent_by_rollouts(Verb verb) {
    constexpr std::array verbs{
        Verb::allow_overlap, Verb::disallow_overlap, Verb::promote, Verb::fail_deployment,
        Verb::pause_deployment, Verb::resume_deployment, Verb::revert_job, Verb::scale_job,
        Verb::note_scaling, Verb::dispatch, Verb::force_launch, Verb::restart_job,
        Verb::cancel_restart, Verb::collect_garbage, Verb::mark_healthy, Verb::mark_unhealthy,
        Verb::delete_evaluations, Verb::reject_jobs, Verb::accept_jobs, Verb::hold_cluster,
        Verb::release_cluster, Verb::set_quota, Verb::delete_quota, Verb::rebalance,
        Verb::cancel_rebalance, Verb::create_pool, Verb::delete_pool, Verb::create_namespace,
        Verb::delete_namespace};
    return std::ranges::count(verbs, verb) > 0;
}

// These verbs do nothing to a server that is down.
bool needs_running_server(Verb verb) {
    return verb == Verb::finalize || verb == Verb::rehearse ||
           verb == Verb::pause_evaluations || verb == Verb::resume_evaluations ||
           verb == Verb::rotate_key || verb == Verb::suspect;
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
    if (step.targets.empty() || step.verb == Verb::partition)
        world.notify(&Observer::step_performed, step, std::nullopt);
    bool lacks_target = false, has_effect = true;
    switch (step.verb) {
        case Verb::register_job:
            world.part<Workload>().register_again(world, step);
            break;
        case Verb::change_templates:
            has_effect = change_all_templates(world, step);
            break;
        case Verb::save_snapshot:
        case Verb::replace_servers:
        case Verb::restore_snapshot:
            world.part<Backups>().perform(world, step.verb);
            break;
        case Verb::fail_vault:
        case Verb::fail_consul:
            fail_external(world, step);
            break;
        case Verb::poison_job:
            for (NodeProcess& node : world.nodes) node.poison(step.job);
            break;
        case Verb::stop_job:
            world.part<Workload>().stop_job(world, step);
            break;
        case Verb::end_wait:
            if (!world.part<WaitOperator>().end_wait(world, step)) return;
            break;
        default:
            if (is_sent_by_rollouts(step.verb)) {
                if (!world.part<Rollouts>().wish(world, step)) return;
                break;
            }
            const auto on_network = perform_on_network(world, step, lacks_target);
            if (!on_network) return perform_on_targets(world, number);
            if (!*on_network) return;
    }
    rounds_.finish_target(rounds_.begin(number, 1, lacks_target), has_effect);
    done(world, number);
}

// Servers take their turns beside nodes, each kind in the order of its numbers.
void Faults::perform_on_targets(World& world, std::size_t number) {
    const Step& step = scenario_->timeline[number];
    bool lacks_target = false;
    const std::set<Endpoint> endpoints = select_endpoints(world, step.targets, lacks_target);
    if (endpoints.empty()) return;
    const auto round = rounds_.begin(number, endpoints.size(), lacks_target);
    const Duration gap = step.gap.value_or(Duration{});
    const Endpoint first_node = world.endpoint_of_node(0);
    std::vector<std::pair<Duration, Target>> turns;
    Duration next_server{}, next_node{};
    for (const Endpoint endpoint : endpoints) {
        const bool is_node = endpoint >= first_node;
        Duration& next = is_node ? next_node : next_server;
        turns.emplace_back(next,
                           Target{number, round, endpoint - (is_node ? first_node : 0), is_node});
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
    const Endpoint machine = target.is_node ? world.endpoint_of_node(target.number) : target.number;
    world.notify(&Observer::step_performed, step, machine);
    if (const auto affected = perform_on_hardware(world, step, machine)) {
        rounds_.finish_target(target.round, *affected);
    } else if (!step.is_exclusive) {
        crash_like_a_swarm(world, step, target);
        rounds_.finish_target(target.round, true);
    } else if (target.is_node) {
        perform_on_node(world, step, target);
    } else {
        perform_on_server(world, step, target);
    }
    undo_later(world, step, target.number);
    if (target.is_last) done(world, target.step);
}

std::optional<bool> Faults::perform_on_hardware(World& world, const Step& step, Endpoint machine) {
    if (step.verb == Verb::clog || step.verb == Verb::swizzle) {
        clog(world, step, machine);
        return true;
    }
    const auto affected = MachineFaults::perform(world, step, machine);
    if (affected || machine >= world.servers.size()) return affected;
    return world.part<DiskFaults>().perform(world, step, machine);
}

void Faults::crash_like_a_swarm(World& world, const Step& step, const Target& target) {
    const Duration downtime = step.restart.value_or(std::chrono::seconds{1});
    if (step.verb == Verb::crash_after_append)
        return world.servers[target.number].crash_after_next_append(downtime);
    if (!target.is_node && step.verb == Verb::kill)
        world.servers[target.number].close_connections(world);
    if (!target.is_node) return crash(world, target.number, step.persist, step.restart);
    if (step.verb == Verb::kill) return kill_agent(world, target.number, downtime);
    lose_node(world, target.number, step.restart);
}

void Faults::strike(World& world, const Step& step) {
    bool lacks_target = false;
    if (perform_on_network(world, step, lacks_target)) return;
    for (const Endpoint machine : select_endpoints(world, step.targets, lacks_target))
        perform_on_hardware(world, step, machine);
}

void Faults::perform_on_server(World& world, const Step& step, const Target& target) {
    const std::uint32_t server = target.number;
    ServerProcess& process = world.servers[server];
    bool affected = process.runs() || !needs_running_server(step.verb);
    switch (step.verb) {
        case Verb::kill:
            process.close_connections(world);
            [[fallthrough]];
        case Verb::crash:
            crash_for(world, server, step.persist, step.restart);
            break;
        case Verb::stop:
            return stop_server(world, step, target);
        case Verb::restart:
            dead_until_.erase(server);
            keep_dead(world, server, step.restart.value_or(Duration{}));
            crash(world, server, step.persist, step.restart.value_or(std::chrono::seconds{1}));
            if (!process.runs()) restart_server(world, server, step.restart.value_or(Duration{}));
            break;
        case Verb::upgrade:
        case Verb::downgrade:
            upgrade_server(world, step, server);
            break;
        case Verb::finalize:
            ask_about_level(world, server, finalize_request(), "upgrade.finalized");
            break;
        case Verb::rehearse:
            ask_about_level(world, server, rehearse_request(world.scenario), "upgrade.rehearsed");
            break;
        case Verb::pause_evaluations:
            ask_about_level(world, server, pause_request(true), "evaluations.paused");
            break;
        case Verb::resume_evaluations:
            ask_about_level(world, server, pause_request(false), "evaluations.resumed");
            break;
        case Verb::corrupt_version_file:
        case Verb::damage_snapshot:
        case Verb::fail_write:
        case Verb::fail_snapshots:
            affected = harm_disk(world, process, step);
            break;
        case Verb::suspect:
            report_as_lost(world, process);
            break;
        case Verb::rotate_key:
            world.part<VariableWriters>().rotate_key(world, server, step.full);
            break;
        case Verb::add_key_file:
            affected = process.keys().add_key_file();
            crash_for(world, server, Persist::all, step.restart.value_or(std::chrono::seconds{1}));
            break;
        case Verb::remove_server:
            world.part<Members>().remove(world, server);
            break;
        case Verb::add_server:
            world.part<Members>().add(world, server);
            break;
        case Verb::move:
            world.connections.begin(world);
            if (step.restart) return stop_server(world, step, target);
            process.move(world);
            break;
        case Verb::crash_after_append:
            append_crashes_.emplace(server, target);
            return;
        default:
            break;
    }
    rounds_.finish_target(target.round, affected);
}

void Faults::upgrade_server(World& world, const Step& step, std::uint32_t server) {
    world.marks.add(step.verb == Verb::upgrade ? MarkName{"server.upgraded"}
                                               : MarkName{"server.downgraded"});
    crash_for(world, server, step.persist, step.restart.value_or(std::chrono::milliseconds{500}));
    ServerProcess& process = world.servers[server];
    if (step.raft_protocol) process.configure_raft_protocol(*step.raft_protocol);
    if (step.release) process.configure_release(*step.release);
    if (step.acl) process.configure_acl(*step.acl);
    if (step.level) process.configure_level(*step.level);
}

// The target is finished when the server is down. A handover may outlast the phase chaos.
void Faults::stop_server(World& world, const Step& step, const Target& target) {
    stop_in_order(world, target.number, [&step, target](World& later) {
        later.part<Faults>().crash_for(later, target.number, Persist::all, step.restart);
        if (step.verb == Verb::move) later.servers[target.number].move(later);
        later.part<Faults>().rounds_.finish_target(target.round, true);
    });
}

std::optional<Duration> Faults::take_append_crash(std::uint32_t server) {
    std::optional<Duration> longest;
    const auto [first, last] = append_crashes_.equal_range(server);
    for (auto at = first; at != last; ++at) {
        const Step& step = scenario_->timeline[at->second.step];
        const Duration down = step.restart.value_or(std::chrono::seconds{1});
        longest = std::max(longest.value_or(down), down);
        rounds_.finish_target(at->second.round, true);
    }
    append_crashes_.erase(first, last);
    return longest;
}

void Faults::perform_on_node(World& world, const Step& step, const Target& target) {
    const std::uint32_t node = target.number;
    bool affected = world.nodes[node].agent_runs() || step.verb != Verb::abandon_cluster;
    switch (step.verb) {
        case Verb::lose:
        case Verb::crash:
            keep_dead(world, world.endpoint_of_node(node), step.restart);
            lose_node(world, node, step.restart);
            break;
        case Verb::drain:
            world.part<Drains>().wish(world, node, wish_of(step));
            break;
        case Verb::undrain:
            world.part<Drains>().wish(world, node, {});
            break;
        case Verb::make_eligible:
        case Verb::make_ineligible:
            world.part<Rollouts>().wish_eligibility(world, node, step.verb == Verb::make_eligible);
            break;
        case Verb::kill:
        case Verb::stop:
        case Verb::restart:
            if (step.verb == Verb::restart) agent_dead_until_.erase(node);
            kill_agent_for(world, node, step.restart.value_or(std::chrono::seconds{1}));
            break;
        case Verb::upgrade:
        case Verb::downgrade:
            world.marks.add(step.verb == Verb::upgrade ? MarkName{"node.upgraded"}
                                                       : MarkName{"node.downgraded"});
            kill_agent_for(world, node, step.restart.value_or(std::chrono::milliseconds{500}));
            world.nodes[node].configure_release(step.release.value_or(""));
            break;
        case Verb::restart_engine:
            world.nodes[node].driver.restart_runtime(world, step.lasting.value_or(default_absence));
            break;
        case Verb::fail_checks:
            world.nodes[node].checks.fail(world, step.lasting.value_or(default_absence));
            break;
        case Verb::abandon_cluster:
            world.nodes[node].requests.abandon_cluster(world);
            break;
        case Verb::fill_disk:
            world.nodes[node].disk.fill(world, step.lasting.value_or(default_absence));
            break;
        case Verb::disk_pressure:
            world.nodes[node].disk.press(world, step.lasting.value_or(default_absence));
            break;
        case Verb::restart_tasks:
        case Verb::signal_tasks:
        case Verb::pause_tasks:
        case Verb::collect_allocations:
        case Verb::renew_identity:
            affected = world.nodes[node].requests.operate(world, step.verb,
                                                          step.lasting.value_or(default_absence),
                                                          step.all_tasks, step.task);
            break;
        case Verb::exit_tasks:
            affected = world.nodes[node].tasks.exit_all(world, step.exit_code);
            break;
        case Verb::move:
            if (step.restart) kill_agent_for(world, node, *step.restart);
            world.nodes[node].move(world);
            break;
        default:
            affected = send_node_request(world, world.nodes[node], step).value_or(affected);
    }
    rounds_.finish_target(target.round, affected);
}

// ---- deeds

void Faults::keep_dead(const World& world, Endpoint machine, std::optional<Duration> time) {
    Instant& until = dead_until_[machine];
    until = std::max(until, time ? world.now() + *time : Instant::max());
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

// What became of it is a mark: the name, or the name and ".refused".
void Faults::ask_about_level(World& world, std::uint32_t server, server::RequestPtr request,
                             MarkName mark) {
    world.requests.ask(world, std::nullopt, server, std::move(request), operator_patience,
                       [mark](World& later, const Answer& answer) {
                           if (!answer.response) return;
                           later.marks.add_decision(mark, answer.response->has_failure());
                       });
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
    world.part<MachineFaults>().heal(world);
    world.part<DiskFaults>().heal(world);
    world.external.heal(world.now());
    for (auto& server : world.servers) {
        if (!world.frozen(server.number()) && !server.runs()) server.start(world);
    }
}

}  // namespace drover::sim
