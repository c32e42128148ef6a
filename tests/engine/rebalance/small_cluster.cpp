#include "tests/engine/rebalance/small_cluster.hpp"

#include <deque>
#include <numeric>
#include <set>

namespace drover::scheduler::testing {

int SmallCluster::free_slots(const Counts& layout, std::size_t node) const {
    int free = nodes[node].slots;
    for (std::size_t one = 0; one < sizes.size(); ++one) free -= layout[one][node] * sizes[one];
    return free;
}

std::optional<int> SmallCluster::fewest_moves(
    const std::function<bool(const Counts&)>& is_goal) const {
    std::set<Counts> seen{counts};
    for (std::deque<std::pair<Counts, int>> queue{{counts, 0}}; !queue.empty(); queue.pop_front()) {
        const auto& [layout, moves] = queue.front();
        if (is_goal(layout)) return moves;
        for (std::size_t one = 0; one < sizes.size(); ++one) {
            for (std::size_t pair = 0; pair < nodes.size() * nodes.size(); ++pair) {
                const std::size_t from = pair / nodes.size(), to = pair % nodes.size();
                if (layout[one][from] == 0 || free_slots(layout, to) < sizes[one]) continue;
                Counts next = layout;
                --next[one][from];
                ++next[one][to];
                if (seen.insert(next).second) queue.emplace_back(std::move(next), moves + 1);
            }
        }
    }
    return std::nullopt;
}

schema::Job SmallCluster::job(const std::string& name, int count, int size) {
    schema::Job made = make_job(name, count);
    group_of(made).mutable_migrate()->set_max_parallel(1);
    group_of(made).mutable_tasks(0)->mutable_resources()->set_cpu(10);
    group_of(made).mutable_tasks(0)->mutable_resources()->set_memory_mb(size * mb_per_slot);
    return made;
}

// The scheduler places each allocation on the only eligible node.
void SmallCluster::fill(Harness& harness, const JobEdit& edit) const {
    for (std::uint32_t number = 0; number < nodes.size(); ++number) {
        schema::Node node = make_node(number);
        node.set_name(std::to_string(number));
        node.set_datacenter("zone-" + std::to_string(nodes[number].zone));
        node.mutable_node_resources()->mutable_memory()->set_memory_mb(
            std::int64_t{nodes[number].slots} * mb_per_slot);
        harness.add(node);
        for (std::size_t one = 0; one < sizes.size(); ++one) {
            if (counts[one][number] == 0) continue;
            const int count = std::reduce(counts[one].begin(), counts[one].begin() + number + 1);
            schema::Job grown = job(std::to_string(one), count, sizes[one]);
            if (edit) edit(grown);
            harness.run(grown);
            harness.run_all(grown.id());
            ASSERT_EQ(std::ssize(harness.live(grown.id())), count);
        }
        harness.set_eligibility(number, "ineligible");
    }
    for (std::uint32_t number = 0; number < nodes.size(); ++number)
        harness.set_eligibility(number, "eligible");
}

void SmallCluster::carry_out(const schema::Rebalance& plan) {
    for (const schema::Move& move : plan.moves()) {
        std::vector<int>& of_job = counts.at(std::stoul(move.job_id()));
        --of_job.at(std::stoul(move.from_node()));
        ++of_job.at(std::stoul(move.to_node()));
        EXPECT_GE(free_slots(counts, std::stoul(move.to_node())), 0) << move.name();
    }
}

schema::Rebalance plan_for(const Harness& harness, const std::string& goal) {
    schema::RebalanceQuery query;
    query.add_goals(goal);
    return plan_rebalance(harness.view(), query).value();
}

void spread_over_zones(schema::Job& job) {
    schema::Spread& spread = *job.add_spreads();
    spread.set_attribute("${node.datacenter}");
    spread.set_weight(50);
}

}  // namespace drover::scheduler::testing
