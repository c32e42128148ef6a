// The steps of a timeline that act on the network. See faults.hpp.
#include "sim/script/faults/faults.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration usual_clog_time = std::chrono::seconds{5};

// In a ring, each machine reaches only its nearest neighbours, which with it form a majority. In a
// bridge, the two halves reach only the machine in the middle.
bool is_cut_in(PartitionShape shape, std::size_t low, std::size_t high, std::size_t size) {
    if (shape == PartitionShape::groups) return true;
    if (shape == PartitionShape::bridge || size == 3) return low < size / 2 && high > size / 2;
    return std::min(high - low, size + low - high) > (size / 2 + 1) / 2;
}

void clog_links(World& world, Endpoint machine, Duration time) {
    Step hold;
    hold.verb = Verb::hold;
    hold.messages.set();
    hold.lasting = time;
    world.filters.add(world, hold, {machine}, {});
    world.filters.add(world, hold, {}, {machine});
}

}  // namespace

bool Faults::perform_shaped_partition(World& world, const Step& step, bool& lacks_target) {
    std::vector<std::set<Endpoint>> groups;
    for (const Selector& target : step.targets) {
        const std::set<Endpoint> machines = select_endpoints(world, {target}, lacks_target);
        if (step.shape == PartitionShape::groups) {
            groups.push_back(machines);
            continue;
        }
        for (const Endpoint machine : machines) groups.push_back({machine});
    }
    bool has_cut = false;
    for (std::size_t low = 0; low < groups.size(); ++low) {
        std::set<Endpoint> others;
        for (std::size_t high = low + 1; high < groups.size(); ++high) {
            if (is_cut_in(step.shape, low, high, groups.size()))
                others.insert(groups[high].begin(), groups[high].end());
        }
        has_cut = has_cut || !others.empty();
        cut(world, groups[low], std::move(others), false, step.lasting);
    }
    return has_cut;
}

std::optional<bool> Faults::perform_on_network(World& world, const Step& step, bool& lacks_target) {
    switch (step.verb) {
        case Verb::partition:
            return step.shape == PartitionShape::split
                       ? perform_partition(world, step, lacks_target)
                       : perform_shaped_partition(world, step, lacks_target);
        case Verb::heal:
            world.network.heal_steps();
            world.filters.heal(world);
            return true;
        case Verb::loss:
        case Verb::delay:
        case Verb::dup:
        case Verb::reorder:
            perform_disturbance(world, step);
            return true;
        case Verb::release:
            world.filters.release(world);
            return true;
        case Verb::drop:
        case Verb::hold:
        case Verb::replay:
        case Verb::limit_rate: {
            std::set<Endpoint> from = select_endpoints(world, step.from, lacks_target);
            std::set<Endpoint> to = select_endpoints(world, step.to, lacks_target);
            if (!lacks_target) world.filters.add(world, step, std::move(from), std::move(to));
            return !lacks_target;
        }
        default:
            return std::nullopt;
    }
}

// A swizzle clogs each machine at a random moment of its first half, and frees it in the second.
void Faults::clog(World& world, const Step& step, Endpoint machine) {
    const Duration time = step.lasting.value_or(usual_clog_time);
    if (step.verb == Verb::clog) return clog_links(world, machine, time);
    const Duration begin = prng_.between(Duration{}, time / 2);
    const Duration end = prng_.between(time / 2, time);
    world.after(begin, [machine, length = end - begin](World& later) {
        if (!later.part<Faults>().over_) clog_links(later, machine, length);
    });
}

bool Faults::perform_partition(World& world, const Step& step, bool& lacks_target) {
    std::set<Endpoint> inside =
        select_endpoints(world, step.one_way() ? step.from : step.targets, lacks_target);
    std::set<Endpoint> outside = select_endpoints(world, step.to, lacks_target);
    if (!step.one_way()) {
        outside.clear();
        for (Endpoint one = 0; one < world.servers.size() + world.nodes.size(); ++one) {
            if (!inside.contains(one)) outside.insert(one);
        }
    }
    if (inside.empty() || outside.empty()) return false;
    cut(world, std::move(inside), std::move(outside), step.one_way(), step.lasting);
    return true;
}

void Faults::perform_disturbance(World& world, const Step& step) {
    const Distribution delay = step.distribution.value_or(Distribution{});
    // Of an exponential, `high` is only the part of the mean above the minimum.
    const Duration base = delay.kind == Distribution::Kind::exponential ? delay.low : Duration{};
    Network::Disturbance disturbance{.delay = base + delay.high};
    (step.verb == Verb::dup       ? disturbance.duplicate
     : step.verb == Verb::reorder ? disturbance.reorder
                                  : disturbance.loss) = step.chance;
    const auto id = world.network.add_disturbance(disturbance);
    if (!step.lasting) return;
    world.after(*step.lasting, [id](World& later) { later.network.remove_disturbance(id); });
}

void Faults::cut(World& world, std::set<Endpoint> from, std::set<Endpoint> to, bool one_way,
                 std::optional<Duration> lasting) {
    if (from.empty() || to.empty()) return;
    world.marks.add(one_way ? MarkName{"network.cut.one_way"} : MarkName{"network.cut"});
    world.trace.event(world.now(), "network.cut", *from.begin() + 1, from.size(), to.size());
    const Network::CutId id = world.network.add_cut(std::move(from), std::move(to), one_way);
    if (lasting) world.after(*lasting, [id](World& later) { later.network.remove_cut(id); });
}

}  // namespace drover::sim
