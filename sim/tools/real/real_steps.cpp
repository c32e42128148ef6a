#include "sim/tools/real/real_steps.hpp"

#include <csignal>

namespace drover::sim {

using namespace std::chrono_literals;

RealSteps::RealSteps(RealWorld& world, RealOperator& requests)
    : world_{world}, requests_{requests}, prng_{world.stream("faults")} {
    for (const Step& step : world.scenario.timeline) {
        if (step.when) {
            armed_.push_back(&step);
        } else if (step.at || (step.every && !step.after)) {
            schedule(step, step.at ? *step.at : *step.every);
        }
    }
}

void RealSteps::look() {
    std::erase_if(armed_, [&](const Step* step) {
        const bool is_due = step->when->holds(world_);
        if (is_due) schedule(*step, {});
        return is_due;
    });
}

void RealSteps::schedule(const Step& step, Duration delay) {
    world_.after(delay, [this, &step](World&) {
        if (is_healed_) return;
        perform(step);
        if (step.every) schedule(step, *step.every);
    });
}

void RealSteps::reach(const std::string& name) {
    if (world_.marks.count(std::string{step_mark} + name) > 0) return;
    world_.marks.add_step(name);
    for (const Step& step : world_.scenario.timeline) {
        if (step.after == name) schedule(step, step.after_delay);
    }
}

std::set<Endpoint> RealSteps::select(const std::vector<Selector>& selectors) {
    bool lacks_target = false;
    auto machines = select_machines(world_, world_.roles(), selectors, prng_, lacks_target);
    return lacks_target ? std::set<Endpoint>{} : machines;
}

void RealSteps::perform(const Step& step) {
    if (step.verb == Verb::partition) return partition(step);
    if (!step.targets.empty()) return perform_on_targets(step);
    if (step.verb == Verb::heal) {
        cuts_.clear();
        apply_cuts();
    } else if (!requests_.perform(step)) {
        return;
    }
    reach(step.id);
}

void RealSteps::perform_on_targets(const Step& step) {
    const std::set<Endpoint> machines = select(step.targets);
    if (machines.empty()) return;
    if (step.gap) reach(step.id + std::string{step_start});
    Duration next_server{}, next_node{};
    const auto left = std::make_shared<std::size_t>(machines.size());
    for (const Endpoint machine : machines) {
        Duration& next = machine < world_.servers.size() ? next_server : next_node;
        world_.after(next, [this, &step, machine, left](World&) {
            if (is_healed_) return;
            perform_on(step, machine);
            if (--*left == 0) reach(step.id);
        });
        if (next <= world_.scenario.phases.chaos) next += step.gap.value_or(0s);
    }
}

void RealSteps::perform_on(const Step& step, Endpoint machine) {
    switch (step.verb) {
        case Verb::pause:
            world_.site.signal(machine, SIGSTOP);
            return world_.after(step.lasting.value_or(1s),
                                [this, machine](World&) { world_.site.signal(machine, SIGCONT); });
        case Verb::drain:
        case Verb::undrain:
        case Verb::make_eligible:
        case Verb::make_ineligible:
            return requests_.perform_on_node(step, machine - world_.endpoint_of_node(0));
        case Verb::finalize:
        case Verb::pause_evaluations:
        case Verb::resume_evaluations:
            requests_.perform(step);
            return;
        default:
            return end_agent(step, machine);
    }
}

void RealSteps::end_agent(const Step& step, Endpoint machine) {
    const bool is_server = machine < world_.servers.size();
    const bool changes_release = step.verb == Verb::upgrade || step.verb == Verb::downgrade;
    std::optional<Duration> downtime = step.restart;
    if (!is_server && (step.verb == Verb::lose || step.verb == Verb::crash)) {
        world_.site.lose(machine);
        world_.marks.add("node.lost");
    } else {
        if (world_.site.is_lost(machine)) return;
        if (is_server && world_.site.runs(machine)) world_.marks.add("server.crashed");
        world_.site.signal(machine, step.verb == Verb::stop ? SIGTERM : SIGKILL);
        if (changes_release) downtime = downtime.value_or(500ms);
        if (!is_server || step.verb == Verb::restart)
            downtime = downtime.value_or(is_server ? 0s : 1s);
    }
    if (is_server && changes_release) {
        world_.marks.add(step.verb == Verb::upgrade ? MarkName{"server.upgraded"}
                                                    : MarkName{"server.downgraded"});
        if (step.level) world_.servers[machine].configure_level(*step.level);
        if (step.raft_protocol)
            world_.servers[machine].configure_raft_protocol(*step.raft_protocol);
    }
    if (step.verb == Verb::restart) down_until_.erase(machine);
    Instant& until = down_until_[machine];
    until = std::max(until, downtime ? world_.now() + *downtime : Instant::max());
    if (downtime) world_.after(*downtime, [this, machine](World&) { restart(machine); });
}

void RealSteps::restart(Endpoint machine) {
    const auto down = down_until_.find(machine);
    if (down == down_until_.end() || world_.now() < down->second) return;
    if (world_.site.runs(machine))  // it is still shutting down
        return world_.after(100ms, [this, machine](World&) { restart(machine); });
    down_until_.erase(down);
    world_.start_agent(machine);
    if (machine < world_.servers.size()) world_.marks.add("server.restarted");
}

void RealSteps::partition(const Step& step) {
    Cut cut{select(step.one_way() ? step.from : step.targets), select(step.to), step.one_way()};
    for (Endpoint other = 0; !cut.is_one_way && other < world_.hardware.size(); ++other) {
        if (!cut.from.contains(other)) cut.to.insert(other);
    }
    if (cut.from.empty() || cut.to.empty()) return;
    world_.marks.add(cut.is_one_way ? MarkName{"network.cut.one_way"} : MarkName{"network.cut"});
    cuts_[++cut_count_] = std::move(cut);
    apply_cuts();
    reach(step.id);
    if (!step.lasting) return;
    world_.after(*step.lasting, [this, number = cut_count_](World&) {
        cuts_.erase(number);
        apply_cuts();
    });
}

void RealSteps::apply_cuts() {
    for (Endpoint machine = 0; machine < world_.hardware.size(); ++machine) {
        std::set<Endpoint> senders;
        for (const auto& [number, cut] : cuts_) {
            if (cut.to.contains(machine)) senders.insert(cut.from.begin(), cut.from.end());
            if (!cut.is_one_way && cut.from.contains(machine))
                senders.insert(cut.to.begin(), cut.to.end());
        }
        world_.site.drop_from(machine, senders);
    }
}

void RealSteps::heal() {
    is_healed_ = true;
    cuts_.clear();
    apply_cuts();
    for (Endpoint server = 0; server < world_.servers.size(); ++server) {
        if (world_.site.runs(server) && !down_until_.contains(server)) continue;
        down_until_[server] = {};
        restart(server);
    }
}

void RealSteps::finish() {
    for (const Step& step : world_.scenario.timeline) {
        if (!step.is_optional && world_.marks.count(std::string{step_mark} + step.id) == 0)
            world_.fail("timeline", "step " + step.id + " never happened: " + step.text);
    }
}

}  // namespace drover::sim
