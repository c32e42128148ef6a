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
    if (acts_on_each_target(step)) return perform_on_targets(step);
    if (invoke(step)) reach(step.id);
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
            invoke(step, machine);
            if (--*left == 0) reach(step.id);
        });
        if (next <= world_.scenario.phases.chaos) next += step.gap.value_or(0s);
    }
}

bool RealSteps::invoke(const Step& step, Endpoint machine) {
    Invocation call{.world = world_, .step = step, .machine = machine, .view = &world_.view()};
    step.verb->real(call, *this);
    return !call.is_skipped;
}

void RealSteps::pause(Endpoint machine, Duration time) {
    world_.site.signal(machine, SIGSTOP);
    world_.after(time, [this, machine](World&) { world_.site.signal(machine, SIGCONT); });
}

void RealSteps::end_agent(Endpoint machine, AgentEnd how, std::optional<Duration> downtime) {
    const bool is_server = machine < world_.servers.size();
    if (!is_server && how == AgentEnd::crash) {
        world_.site.lose(machine);
        world_.marks.add("node.lost");
    } else {
        if (world_.site.is_lost(machine)) return;
        if (is_server && world_.site.runs(machine)) world_.marks.add("server.crashed");
        world_.site.signal(machine, how == AgentEnd::stop ? SIGTERM : SIGKILL);
        if (!is_server || how == AgentEnd::restart)
            downtime = downtime.value_or(is_server ? 0s : 1s);
    }
    if (how == AgentEnd::restart) down_until_.erase(machine);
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

bool RealSteps::partition(const Step& step) {
    Cut cut{select(step.one_way() ? step.from : step.targets), select(step.to), step.one_way()};
    for (Endpoint other = 0; !cut.is_one_way && other < world_.hardware.size(); ++other) {
        if (!cut.from.contains(other)) cut.to.insert(other);
    }
    if (cut.from.empty() || cut.to.empty()) return false;
    world_.marks.add(cut.is_one_way ? MarkName{"network.cut.one_way"} : MarkName{"network.cut"});
    cuts_[++cut_count_] = std::move(cut);
    apply_cuts();
    if (!step.lasting) return true;
    world_.after(*step.lasting, [this, number = cut_count_](World&) {
        cuts_.erase(number);
        apply_cuts();
    });
    return true;
}

void RealSteps::end_partitions() {
    cuts_.clear();
    apply_cuts();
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
    end_partitions();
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
