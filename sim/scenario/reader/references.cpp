#include "sim/scenario/reader/references.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "engine/base/release.hpp"
#include "engine/schema/node.pb.h"
#include "engine/views/waits/wait_kinds.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/probes.hpp"
#include "sim/scenario/reader/step_keys.hpp"
#include "sim/scenario/regions.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace drover::sim {

std::set<std::string> Scenario::releases() const {
    std::set<std::string> named{cluster.release};
    for (const auto& nodes : cluster.nodes) named.insert(nodes.release);
    for (const auto& step : timeline) named.insert(step[release_key].value_or(""));
    named.insert(swarm.releases.begin(), swarm.releases.end());
    if (regions) {
        for (const RegionSpec& region : regions->regions) named.merge(region.scenario.releases());
    }
    named.erase("");
    return named;
}

namespace {

std::string count_text(std::uint64_t count, const std::string& what) {
    return (count == 0 ? "no" : std::to_string(count)) + " " + what + (count == 1 ? "" : "s");
}

// Accepts the id of a job under `load`, such as "api", and the id of a child of a periodic or
// parameterized job, such as "api/dispatch-1".
bool is_loaded(const Scenario& scenario, std::string_view job) {
    return std::any_of(scenario.jobs.begin(), scenario.jobs.end(), [&](const JobLoad& load) {
        if (!job.starts_with(load.id)) return false;
        const std::string_view rest = job.substr(load.id.size());
        return rest.empty() || (load.is_parent() && rest.front() == '/');
    });
}

void check_job(const Scenario& scenario, std::string_view job, Position position) {
    if (is_loaded(scenario, job)) return;
    std::vector<std::string> known;
    for (const auto& load : scenario.jobs) known.push_back(load.id);
    if (job.ends_with(".hcl") || job.ends_with(".nomad") || job.ends_with(".json"))
        throw ReadingError{position, "write the job's id here; register-job takes a path as file"};
    throw ReadingError{
        position,
        (scenario.cluster.state ? "no imported job and no job under load" : "no job under load") +
            (" has the id \"" + std::string{job}) + "\"" + suggest(job, known)};
}

std::uint64_t count_nodes(const Scenario& scenario, const std::string& pool = {}) {
    std::uint64_t count = 0;
    for (const auto& nodes : scenario.cluster.nodes) {
        if (pool.empty() || nodes.pool == pool) count += nodes.count;
    }
    return count;
}

// Returns the racks or the datacenters that have nodes.
std::vector<std::string> places_of(const Scenario& scenario, const Selector& target) {
    std::set<std::string> places;
    for (const NodeClass& nodes : scenario.cluster.nodes) {
        if (target.kind != Selector::Kind::rack) {
            if (nodes.count > 0) places.insert(nodes.datacenter);
            continue;
        }
        if (nodes.meta.contains("rack")) places.insert(nodes.meta.at("rack"));
        for (std::uint32_t rack = 1; rack <= std::min(nodes.racks, nodes.count); ++rack)
            places.insert(rack_name(rack));
    }
    return {places.begin(), places.end()};
}

bool has_nodes_in(const Scenario& scenario, const Selector& target) {
    return std::ranges::count(places_of(scenario, target), target.place) > 0;
}

void check_node_name(const Scenario& scenario, const std::string& name, Position position) {
    std::vector<std::string> known;
    for (const NodeClass& nodes : scenario.cluster.nodes) {
        for (std::uint32_t i = 0; i < nodes.count; ++i)
            known.push_back(nodes.imported ? nodes.imported->name()
                                           : "node-" + std::to_string(known.size() + 1));
    }
    if (std::ranges::count(known, name) > 0) return;
    throw ReadingError{position, "no node has the name \"" + name + "\"" + suggest(name, known)};
}

void check_number(std::uint64_t number, std::uint64_t most, const std::string& what,
                  Position position) {
    if (number <= most) return;
    throw ReadingError{position, "there is no " + what + " " + std::to_string(number) +
                                     ": the cluster has " + count_text(most, what)};
}

std::vector<std::string> known_marks(const Scenario& scenario) {
    std::vector<std::string> known;
    for (const auto& form : mark_forms) {
        known.emplace_back(form.name);
        if (form.decided) known.push_back(known.back() + std::string{refusal});
    }
    for (const auto& step : scenario.timeline) {
        known.push_back(std::string{step_mark} + step.id);
        if (step.gap) known.push_back(known.back() + std::string{step_start});
    }
    for (const views::WaitRule& rule : views::wait_rules())
        known.push_back(std::string{remedy_mark}.append(rule.name));
    for (const Family family : scenario.swarm.families) {
        known.push_back(std::string{swarm_mark} + std::string{word_of(family_words, family)});
    }
    return known;
}

std::vector<std::string> probe_marks() {
    std::vector<std::string> known;
    for (const Probe& probe : all_probes())
        known.push_back(std::string{probe_mark}.append(probe.name));
    return known;
}

void check_mark(const Scenario& scenario, std::string_view mark, Position position) {
    auto known = mark.starts_with(probe_mark) ? probe_marks() : known_marks(scenario);
    if (std::find(known.begin(), known.end(), mark) != known.end()) return;
    const bool is_of_step = mark.starts_with(step_mark) ||
                            std::ranges::count(known, std::string{step_mark}.append(mark)) > 0;
    if (is_of_step)
        std::erase_if(known, [](const auto& one) { return !one.starts_with(step_mark); });
    throw ReadingError{position, "there is no mark \"" + std::string{mark} + "\" in this run" +
                                     suggest(mark, known)};
}

void check_release(const Scenario& scenario, std::string_view release, Position position) {
    if (release == "HEAD" || release == own_release) return;
    if (scenario.releases().contains(std::string{release})) return;
    throw ReadingError{position, "no machine ever runs the release \"" + std::string{release} +
                                     "\"; write HEAD, or a release that the file names"};
}

void check_facts(const Scenario& scenario, const Predicate& condition, Position position) {
    condition.each_fact([&](const FactForm& form, std::string_view argument) {
        const auto number = [&](std::uint64_t most, const std::string& what) {
            const auto written = parse_count(argument);
            if (!written || *written == 0) {
                throw ReadingError{position, std::string{form.name} + "(" + std::string{argument} +
                                                 "): write the number of a " + what +
                                                 ", starting at 1"};
            }
            check_number(*written, most, what, position);
        };
        if (form.name.starts_with("region.") && !scenario.is_region)
            throw ReadingError{position, std::string{form.name} + " needs the section regions"};
        switch (form.about) {
            case FactArgument::mark:
                return check_mark(scenario, argument, position);
            case FactArgument::job:
                if (std::ranges::count(scenario.shared_jobs, argument) != 0) return;
                return check_job(scenario, argument, position);
            case FactArgument::server:
                return number(scenario.cluster.servers, "server");
            case FactArgument::node:
                return number(count_nodes(scenario), "node");
            case FactArgument::release:
                return check_release(scenario, argument, position);
            case FactArgument::nothing:
            case FactArgument::name:
                return;
        }
    });
}

// A probe must not change a run, so it may neither trigger a step nor end a run.
void check_condition(const Scenario& scenario, const Predicate& condition, Position position) {
    if (names_probe(condition))
        throw ReadingError{position, "only a condition under check.sometimes can name a probe"};
    check_facts(scenario, condition, position);
}

// Rejects a time after the chaos phase, because no job or step starts after that phase.
void check_moment(Duration at, Duration chaos, const std::string& what, Position position) {
    if (at <= chaos) return;
    const auto seconds = [](Duration time) {
        return std::to_string(std::chrono::ceil<std::chrono::seconds>(time).count()) + "s";
    };
    throw ReadingError{position, what + " would never happen: the phase chaos ends after " +
                                     seconds(chaos) +
                                     "; write phases: [{name: chaos, for: " + seconds(at) + "}]"};
}

void check_jobs_and_steps_happen(const Scenario& scenario) {
    std::set<std::string_view> ids;
    for (const auto& job : scenario.jobs) {
        if (!ids.insert(job.id).second) {
            throw ReadingError{job.position,
                               "two jobs under load have the id \"" + job.id + "\"; " +
                                   (job.spec ? "an update needs a later at than the first version"
                                             : "to update it, write a step with do: register-job")};
        }
        check_moment(job.at, scenario.phases.chaos, "job \"" + job.id + "\"", job.position);
    }
    for (const auto& step : scenario.timeline) {
        const auto& later = scenario.phases.later_rounds;
        if (step.round > later.size() + 1) {
            throw ReadingError{step.position, "there is no round " + std::to_string(step.round) +
                                                  "; add {name: rest} and another chaos to phases"};
        }
        if (step.round > 1 && step.after)
            throw ReadingError{step.position, "a step with after follows its step; remove round"};
        const Duration chaos =
            step.round == 1 ? scenario.phases.chaos : later[step.round - 2].chaos;
        if (step.at) check_moment(*step.at, chaos, "step \"" + step.id + "\"", step.position);
    }
}

}  // namespace

void check_target(const Scenario& scenario, const Selector& target, Position position) {
    using Kind = Selector::Kind;
    const std::uint64_t servers = scenario.cluster.servers;
    switch (target.kind) {
        case Kind::server:
        case Kind::random_server:
            return check_number(target.number, servers, "server", position);
        case Kind::follower:
            return check_number(target.number, servers - 1, "follower", position);
        case Kind::node:
            return check_number(target.number, count_nodes(scenario), "node", position);
        case Kind::random_node:
        case Kind::nodes: {
            const std::uint64_t count = count_nodes(scenario, target.pool);
            if (count != 0 && target.number <= count) return;
            const std::string where =
                target.pool.empty() ? "the cluster" : "the pool \"" + target.pool + "\"";
            throw ReadingError{position, where + " has " + count_text(count, "node")};
        }
        case Kind::datacenter:
        case Kind::rack:
            if (has_nodes_in(scenario, target)) return;
            throw ReadingError{position, "no node is in " + target.place +
                                             "; cluster.nodes sets the " +
                                             (target.kind == Kind::rack ? "rack" : "datacenter") +
                                             suggest(target.place, places_of(scenario, target))};
        case Kind::server_datacenter:
        case Kind::site:
            if (std::ranges::count(scenario.cluster.datacenters, target.place) > 0) return;
            if (target.kind == Kind::site && has_nodes_in(scenario, target)) return;
            throw ReadingError{
                position, "no server is in " + target.place + "; see cluster.servers.datacenters"};
        case Kind::named_node:
            return check_node_name(scenario, target.place, position);
        case Kind::holder:
            return check_job(scenario, target.job, position);
        default:
            return;
    }
}

void check_references(const Scenario& scenario) {
    check_jobs_and_steps_happen(scenario);
    if (scenario.swarm.enabled && !scenario.phases.later_rounds.empty())
        throw ReadingError{{}, "a swarm's faults go on during a phase rest; remove one of the two"};
    for (const auto& step : scenario.timeline) {
        if (!step[job_key].empty()) check_job(scenario, step[job_key], step.position);
        if (step.when) check_condition(scenario, *step.when, step.when_position);
    }
    for (const Assertion& one : scenario.checks.sometimes) {
        if (one.premise) check_facts(scenario, *one.premise, one.position);
        check_facts(scenario, one.conclusion, one.position);
    }
    for (const auto* list : {&scenario.checks.always, &scenario.checks.eventually}) {
        for (const Assertion& one : *list) {
            if (one.premise) check_condition(scenario, *one.premise, one.position);
            check_condition(scenario, one.conclusion, one.position);
            if (!one.since.empty()) check_mark(scenario, one.since, one.position);
        }
    }
    for (const FarLink& far : scenario.world.far) {
        for (const std::uint32_t server : far.between)
            check_number(server, scenario.cluster.servers, "server", far.position);
    }
}

}  // namespace drover::sim
