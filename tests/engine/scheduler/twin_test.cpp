// Nodes as the rules for feasibility and scores describe them (semantics 3.11 and 3.14), read
// slowly and with floating point: a ranking must admit the same nodes and find the best of them.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <regex>
#include <set>
#include <string>
#include <vector>

#include "engine/scheduler/placement/ranking.hpp"
#include "engine/schema/job.pb.h"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::scheduler::testing {
namespace {

using Side = std::optional<std::string>;

// ---- constraints

std::vector<std::string> parts_of(const std::string& text, char separator) {
    std::vector<std::string> parts{""};
    for (const char byte : text) {
        if (byte == separator) {
            parts.emplace_back();
        } else if (byte != ' ') {
            parts.back() += byte;
        }
    }
    return parts;
}

bool is_number(const std::string& text) {
    return std::regex_match(text, std::regex{"-?[0-9]+(\\.[0-9]+)?"});
}

// Whole numbers and fractions that a double holds, else text.
int order_of(const std::string& left, const std::string& right) {
    if (is_number(left) && is_number(right)) {
        const double a = std::stod(left), b = std::stod(right);
        return a < b ? -1 : a > b ? 1 : 0;
    }
    return left.compare(right);
}

// Three numbers without prereleases: all that the trials have.
bool allows_version(const std::string& text, const std::string& constraints) {
    const auto numbers = [](const std::string& version) {
        std::vector<int> segments;
        for (const auto& part : parts_of(version, '.')) segments.push_back(std::stoi(part));
        segments.resize(3);
        return segments;
    };
    if (!std::regex_match(text, std::regex{"[0-9]+(\\.[0-9]+)*"})) return false;
    for (const auto& one : parts_of(constraints, ',')) {
        const auto digit = one.find_first_of("0123456789");
        const std::string operation = one.substr(0, digit);
        const auto wanted = numbers(one.substr(digit)), known = numbers(text);
        const bool holds = operation == ">="   ? known >= wanted
                           : operation == "<"  ? known < wanted
                           : operation == "!=" ? known != wanted
                                               : known == wanted;
        if (!holds) return false;
    }
    return true;
}

bool holds(const Side& left, const std::string& operation, const Side& right) {
    if (operation == "is_set") return left.has_value();
    if (operation == "is_not_set") return !left.has_value();
    if (operation == "!=") return left.value_or("") != right.value_or("");
    if (!left || !right) return false;
    if (operation == "=") return *left == *right;
    if (operation == "<") return order_of(*left, *right) < 0;
    if (operation == "<=") return order_of(*left, *right) <= 0;
    if (operation == ">") return order_of(*left, *right) > 0;
    if (operation == ">=") return order_of(*left, *right) >= 0;
    if (operation == "regexp") return std::regex_search(*left, std::regex{*right});
    if (operation == "version" || operation == "semver") return allows_version(*left, *right);
    const auto present = parts_of(*left, ','), wanted = parts_of(*right, ',');
    const auto there = [&](const std::string& part) {
        return std::find(present.begin(), present.end(), part) != present.end();
    };
    return operation == "set_contains_any" ? std::any_of(wanted.begin(), wanted.end(), there)
                                           : std::all_of(wanted.begin(), wanted.end(), there);
}

struct Trial {
    const char* operation;
    std::vector<const char*> rights;  // "" stands for none
};
const std::vector<Trial> trials{
    {"=", {"a", "10", "${meta.other}"}},
    {"!=", {"a", "10", "${meta.other}"}},
    {"<", {"10", "b", "${meta.other}"}},
    {"<=", {"10", "9.5"}},
    {">", {"10", "a"}},
    {">=", {"10", "9.5", "b"}},
    {"is_set", {""}},
    {"is_not_set", {""}},
    {"regexp", {"^a", "[0-9]", "b$"}},
    {"version", {">= 1.2, < 2", "!= 1.2.3", "= 9.5"}},
    {"semver", {">= 1.2.0, < 2.0.0", "= 1.2.3"}},
    {"set_contains", {"a,b", "a"}},
    {"set_contains_all", {"b, a", "10"}},
    {"set_contains_any", {"b,x", "x,y"}},
};
const std::vector<const char*> values{"a",  "b",   "a,b",   "b, c ,a", "9",
                                      "10", "9.5", "1.2.3", "1.10"};

Side value_of(const schema::Node& node, const std::string& target) {
    if (!target.starts_with("${")) return target;
    if (target == "${node.unique.name}") return node.name();
    if (target == "${node.class}") return node.node_class();
    const std::string key = target.substr(7, target.size() - 8);
    for (const auto& pair : target.starts_with("${attr.") ? node.attributes() : node.meta()) {
        if (pair.key() == key) return pair.value();
    }
    return std::nullopt;
}

template <class Owner>
void add_some_constraint(Owner& owner, Prng& prng, std::map<std::string, int>& tried) {
    static const std::vector<const char*> lefts{"${attr.kind}", "${meta.kind}",
                                                "${meta.unique.kind}", "${node.class}",
                                                "${node.unique.name}"};
    const Trial& trial = trials[prng.below(trials.size())];
    auto& constraint = *owner.add_constraints();
    constraint.set_l_target(lefts[prng.below(lefts.size())]);
    constraint.set_operand(trial.operation);
    constraint.set_r_target(trial.rights[prng.below(trial.rights.size())]);
    ++tried[trial.operation];
}

schema::Node node_of_some_kind(std::uint32_t number, Prng& prng) {
    auto node = make_node(number);
    const auto some = [&] { return std::string{values[prng.below(values.size())]}; };
    if (prng.chance(2, 3)) set_attribute(node, "kind", some());
    if (prng.chance(2, 3)) set_meta(node, "kind", some());
    if (prng.chance(2, 3)) set_meta(node, "unique.kind", some());
    if (prng.chance(1, 2)) set_meta(node, "other", some());
    node.set_node_class(some());
    return node;
}

TEST(Twin, every_operator_admits_the_nodes_that_it_should_and_no_others) {
    std::map<std::string, int> tried;
    std::size_t admitted = 0, filtered = 0;
    for (std::uint64_t seed = 1; seed <= 600; ++seed) {
        Prng prng{seed};
        Harness harness{seed};
        for (std::uint32_t number = 1; number <= 12; ++number) {
            harness.add(node_of_some_kind(number, prng));
        }
        auto job = make_job("api", 12);
        add_constraint(job, "", "distinct_hosts", "true");
        add_some_constraint(job, prng, tried);
        if (prng.chance(1, 2)) add_some_constraint(group_of(job), prng, tried);
        if (prng.chance(1, 3)) add_some_constraint(*group_of(job).mutable_tasks(0), prng, tried);
        std::set<Uuid> wanted, placed;
        const auto view = harness.view();
        for (const auto& node : view.nodes()) {
            const auto all_hold = [&](const auto& owner) {
                const auto& list = owner.constraints();
                return std::all_of(list.begin(), list.end(), [&](const auto& one) {
                    return one.operand() == "distinct_hosts" ||
                           holds(value_of(*node, one.l_target()), one.operand(),
                                 value_of(*node, one.r_target()));
                });
            };
            const bool suits = all_hold(job) && all_hold(job.task_groups(0)) &&
                               all_hold(job.task_groups(0).tasks(0));
            if (suits) wanted.insert(state::to_uuid(node->id()));
        }
        harness.run(job);
        for (const auto& row : harness.live("api")) placed.insert(row->node_id);
        ASSERT_EQ(placed, wanted) << "seed " << seed << ": " << job.ShortDebugString();
        admitted += placed.size();
        filtered += 12 - placed.size();
    }
    EXPECT_EQ(tried.size(), trials.size());
    EXPECT_GT(admitted, 1000U);
    EXPECT_GT(filtered, 1000U);
}

// ---- scores

struct Machine {
    double cpu, memory;  // what it has
    double used_cpu = 0, used_memory = 0;
    int placed = 0;  // of the group
    std::string rack;
    bool penalised = false;
};

// What one spread says of a machine, by its rule as it is written down.
double spread_of(const schema::Spread& spread, double count, double weights,
                 const std::vector<Machine>& all, const Machine& machine) {
    std::map<std::string, double> used;
    for (const auto& one : all) {
        if (one.placed > 0) used[one.rack] += one.placed;
    }
    if (machine.rack.empty()) return -1;
    if (spread.spread_target().empty()) {
        if (used.empty()) return 0;
        double least = 1e9, most = 0;
        for (const auto& [rack, number] : used) {
            if (rack.empty()) continue;
            least = std::min(least, number);
            most = std::max(most, number);
        }
        if (most == 0) return 0;
        const double mine = used.contains(machine.rack) ? used[machine.rack] : 0;
        if (mine != least) return (least - mine) / least;
        return least == most ? -1 : (most - least) / least;
    }
    double percents = 0, others = 0;
    std::optional<double> desired;
    std::set<std::string> named;
    for (const auto& target : spread.spread_target()) {
        percents += target.percent();
        named.insert(target.value());
        if (target.value() == machine.rack) desired = target.percent() / 100.0 * count;
    }
    for (const auto& [rack, number] : used) {
        if (!rack.empty() && !named.contains(rack)) others += number;
    }
    double mine = used.contains(machine.rack) ? used[machine.rack] : 0;
    if (!desired) {
        if (percents >= 100) return -1;
        desired = (100 - percents) / 100 * count;
        mine = others;
    }
    return (*desired - (mine + 1)) / *desired * spread.weight() / weights;
}

double score_of(const schema::Job& job, const std::vector<Machine>& all, const Machine& machine) {
    const auto& group = job.task_groups(0);
    const auto& asked = group.tasks(0).resources();
    const double free_cpu = 1 - (machine.used_cpu + asked.cpu()) / machine.cpu;
    const double free_memory = 1 - (machine.used_memory + asked.memory_mb()) / machine.memory;
    const double total = std::pow(10, free_cpu) + std::pow(10, free_memory);
    std::vector<double> scores{std::clamp(20 - total, 0.0, 18.0) / 18};
    if (machine.placed > 0) scores.push_back(-(machine.placed + 1.0) / group.count());
    if (machine.penalised) scores.push_back(-1);
    double matching = 0, weights = 0;
    for (const auto& affinity : job.affinities()) {
        weights += std::abs(affinity.weight());
        if (machine.rack == affinity.r_target()) matching += affinity.weight();
    }
    if (weights > 0) scores.push_back(matching / weights);
    double spread = 0, spread_weights = 0;
    for (const auto& one : job.spreads()) spread_weights += one.weight();
    for (const auto& one : job.spreads()) {
        spread += spread_of(one, group.count(), spread_weights, all, machine);
    }
    if (std::abs(spread) > 1e-7) scores.push_back(spread);
    double sum = 0;
    for (const double score : scores) sum += score;
    return sum / static_cast<double>(scores.size());
}

schema::Job job_with_wishes(Prng& prng) {
    auto job = make_job("api", static_cast<int>(prng.between(4, 20)));
    auto& resources = *group_of(job).mutable_tasks(0)->mutable_resources();
    resources.set_cpu(static_cast<std::int32_t>(prng.between(100, 900)));
    resources.set_memory_mb(static_cast<std::int32_t>(prng.between(100, 900)));
    for (const char* rack : {"r0", "r1"}) {
        if (!prng.chance(1, 3)) continue;
        add_affinity(
            job, "${meta.rack}", rack,
            static_cast<std::int32_t>(prng.between(1, 100)) * (prng.chance(1, 2) ? 1 : -1));
    }
    if (!prng.chance(2, 3)) return job;
    auto& spread = *job.add_spreads();
    spread.set_attribute("${meta.rack}");
    spread.set_weight(static_cast<std::int32_t>(prng.between(1, 100)));
    const std::uint64_t targets = prng.below(3);
    for (std::uint64_t i = 0; i < targets; ++i) {
        auto& target = *spread.add_spread_target();
        target.set_value("r" + std::to_string(i));
        target.set_percent(static_cast<std::uint32_t>(targets == 2 ? 50 : prng.between(20, 90)));
    }
    return job;
}

TEST(Twin, the_best_node_is_the_one_with_the_highest_score) {
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        Prng prng{seed};
        Harness harness{seed};
        std::vector<Machine> machines;
        for (std::uint32_t number = 1; number <= 12; ++number) {
            auto node = make_node(number);
            const auto cpu = static_cast<std::int64_t>(prng.between(900, 6000));
            const auto memory = static_cast<std::int64_t>(prng.between(900, 6000));
            node.mutable_node_resources()->mutable_cpu()->set_cpu_shares(cpu);
            node.mutable_node_resources()->mutable_memory()->set_memory_mb(memory);
            const std::string rack =
                prng.chance(1, 6) ? std::string{} : "r" + std::to_string(prng.below(4));
            if (!rack.empty()) set_meta(node, "rack", rack);
            harness.add(std::move(node));
            machines.push_back(
                {static_cast<double>(cpu), static_cast<double>(memory), 0, 0, 0, rack});
        }
        harness.register_job(job_with_wishes(prng));
        const auto view = harness.view();
        const auto job = view.job({"default", "api"});
        const auto& asked = job->task_groups(0).tasks(0).resources();
        Fleet fleet{view, {"default", "api"}, seed};
        Ranking ranking{fleet, shape_of(job, job->task_groups(0), {}), Algorithm::binpack};
        for (int placed = 0; placed < job->task_groups(0).count(); ++placed) {
            Wish wish;
            for (auto& machine : machines) machine.penalised = false;
            if (prng.chance(1, 3)) {
                const std::size_t node = prng.below(machines.size());
                wish.penalised.push_back(node_id(static_cast<std::uint32_t>(node + 1)));
                machines[node].penalised = true;
            }
            const auto choice = ranking.choose(wish, prng);
            std::optional<double> best;
            for (const auto& machine : machines) {
                if (machine.used_cpu + asked.cpu() > machine.cpu) continue;
                if (machine.used_memory + asked.memory_mb() > machine.memory) continue;
                best = std::max(best.value_or(-1e9), score_of(*job, machines, machine));
            }
            ASSERT_EQ(choice.has_value(), best.has_value());
            if (!choice) break;
            const Uuid chosen = state::to_uuid(fleet.node(choice->node)->id());
            std::size_t number = 0;
            while (node_id(static_cast<std::uint32_t>(number + 1)) != chosen) ++number;
            auto& machine = machines[number];
            ASSERT_NEAR(score_of(*job, machines, machine), *best, 1e-5) << job->ShortDebugString();
            ASSERT_NEAR(to_double(ranking.noted().at(0).scores.norm), *best, 1e-5)
                << "what is shown";
            fleet.place(choice->node, "web", ranking.shape().ask, ranking.shape().resources);
            machine.used_cpu += asked.cpu();
            machine.used_memory += asked.memory_mb();
            ++machine.placed;
        }
    }
}

}  // namespace
}  // namespace drover::scheduler::testing
