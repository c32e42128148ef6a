// The verbs that cut and disturb links, and those that filter single messages.
#include "engine/base/quoted.hpp"
#include "sim/scenario/suggestion.hpp"
#include "sim/script/verbs/real_cluster.hpp"

namespace drover::sim {
namespace {

using Disturbance = Network::Disturbance;

template <std::uint64_t fallback_ppm>
Chance read_chance(const StepInput& in) {
    return read_scalar<parse_chance>(in).value_or(Chance{fallback_ppm});
}

// Also reads the senders and the receivers into the step.
template <bool repeats>
MessageKinds read_message_kinds(const StepInput& in) {
    in.step.from = in.targets(in.section, "from");
    in.step.to = in.targets(in.section, "to");
    if (!in.section.has(in.key)) return MessageKinds{}.set();
    const std::vector<std::string> names{message_kind_names.begin(), message_kind_names.end()};
    MessageKinds kinds;
    in.section.each(in.key, [&](const YAML::Node& item) {
        const std::string name = scalar_text(item, "a kind of message");
        const auto kind = static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
        if (kind == names.size())
            in.refuse("unknown " + drover::quoted(name) + suggest(name, names));
        if (repeats && !may_repeat(static_cast<MessageKind>(kind)))
            in.refuse("the transport never repeats a " + name + "; use hold");
        kinds.set(kind);
    });
    if (kinds.none()) in.refuse("the list is empty");
    return kinds;
}

constexpr StepKey<read_chance<0>> chance_key{"p", ", such as 5%"};
constexpr StepKey<read_chance<1'000'000>> filter_chance_key{"p", chance_key.hint};
constexpr StepKey<read_message_kinds<false>> messages_key{"messages"};
constexpr StepKey<read_message_kinds<true>> repeated_messages_key{"messages"};
constexpr StepKey<read_number<1, 1'000'000'000>> bytes_key{"bytes", ", per second"};
constexpr StepKey<read_number<1, 1'000'000'000, 262'144>> queue_key{"queue"};

std::set<Endpoint> machines_of(Invocation& call, const std::vector<Selector>& selectors) {
    return call.faults().select_endpoints(call.world, selectors, call.lacks_target);
}

// In a ring, each machine reaches only its nearest neighbours, which with it form a majority. In a
// bridge, the two halves reach only the machine in the middle.
bool is_cut_in(PartitionShape shape, std::size_t low, std::size_t high, std::size_t size) {
    if (shape == PartitionShape::groups) return true;
    if (shape == PartitionShape::bridge || size == 3) return low < size / 2 && high > size / 2;
    return std::min(high - low, size + low - high) > (size / 2 + 1) / 2;
}

void partition_in_shape(Invocation& call, PartitionShape shape) {
    std::vector<std::set<Endpoint>> groups;
    for (const Selector& target : call.step.targets) {
        const std::set<Endpoint> machines = machines_of(call, {target});
        if (shape == PartitionShape::groups) {
            groups.push_back(machines);
            continue;
        }
        for (const Endpoint machine : machines) groups.push_back({machine});
    }
    bool has_cut = false;
    for (std::size_t low = 0; low < groups.size(); ++low) {
        std::set<Endpoint> others;
        for (std::size_t high = low + 1; high < groups.size(); ++high) {
            if (is_cut_in(shape, low, high, groups.size()))
                others.insert(groups[high].begin(), groups[high].end());
        }
        has_cut = has_cut || !others.empty();
        call.faults().cut(call.world, groups[low], std::move(others), false, call.step.lasting);
    }
    if (!has_cut)
        call.skip(call.lacks_target ? missing_targets_text(call.step)
                                    : "its targets were too few for this shape");
}

void partition_machines(Invocation& call) {
    const Step& step = call.step;
    if (step[shape_key] != PartitionShape::split) return partition_in_shape(call, step[shape_key]);
    std::set<Endpoint> inside = machines_of(call, step.one_way() ? step.from : step.targets);
    std::set<Endpoint> outside = machines_of(call, step.to);
    if (!step.one_way()) {
        outside.clear();
        for (Endpoint one = 0; one < call.world.servers.size() + call.world.nodes.size(); ++one) {
            if (!inside.contains(one)) outside.insert(one);
        }
    }
    if (inside.empty() || outside.empty())
        call.skip(call.lacks_target ? missing_targets_text(step)
                                    : "no machine was left on the other side");
    call.faults().cut(call.world, std::move(inside), std::move(outside), step.one_way(),
                      step.lasting);
}

// The key `p` is the chance of `fault`.
template <Chance Disturbance::* fault>
void disturb_links(Invocation& call) {
    const Distribution delay = call.step[delay_key].value_or(Distribution{});
    // Of an exponential, `high` is only the part of the mean above the minimum.
    const Duration base = delay.kind == Distribution::Kind::exponential ? delay.low : Duration{};
    Disturbance disturbance{.delay = base + delay.high};
    disturbance.*fault = call.step[chance_key];
    const auto id = call.world.network.add_disturbance(disturbance);
    call.undo_later([id](World& later) { later.network.remove_disturbance(id); });
}

void check_loss(const StepInput& in) {
    in.need(in.step[chance_key].ppm != 0 || in.step[delay_key], "the key \"p\", such as 5%");
}

void heal_network(Invocation& call) {
    call.world.network.heal_steps();
    call.world.filters.heal(call.world);
}

template <MessageFilter::Kind kind>
void add_filter(Invocation& call) {
    const Step& step = call.step;
    MessageFilter filter{kind, step[messages_key], machines_of(call, step.from),
                         machines_of(call, step.to)};
    if (step.verb->form.takes("p")) filter.chance = step[filter_chance_key];
    filter.delay = step[delay_key].value_or(Distribution{});
    filter.bytes_per_second = step[bytes_key];
    filter.queue_bytes = step[queue_key];
    if (call.lacks_target) call.skip(missing_targets_text(step));
    if (!call.is_skipped) call.world.filters.add(call.world, std::move(filter), step.lasting);
}

void clog_links(World& world, Endpoint machine, Duration time) {
    world.filters.add(world, {.kind = MessageFilter::hold, .from = {machine}}, time);
    world.filters.add(world, {.kind = MessageFilter::hold, .to = {machine}}, time);
}

// A swizzle clogs each machine at a random moment of its first half, and frees it in the second.
void swizzle_links(Invocation& call) {
    const Duration begin = call.faults().prng().between(Duration{}, call.lasting() / 2);
    const Duration end = call.faults().prng().between(call.lasting() / 2, call.lasting());
    call.world.after(begin, [machine = call.machine, length = end - begin](World& later) {
        if (!later.part<Faults>().is_over()) clog_links(later, machine, length);
    });
}

constexpr Verb link_rows[]{
    {.form = {"partition", Actors::both, {shape_key, "from", "to", "for"}},
     .summary = "The targets are partitioned from all other machines. Without `for`, the partition "
                "lasts until `heal`",
     .impact = Impact::partition,
     .action = partition_machines,
     .real =
         [](Invocation& call, RealCluster& real) {
             if (!real.partition(call.step)) call.skip("one side had no machine");
         },
     .draws = {{3, "peers", "partition, target: <<@server>|minority>, for: <@time>", 7},
               {2, "peers", "partition, from: <@server>, to: <servers|<@server>>, for: <@time>", 8},
               {5, "", "partition, target: <@node>, for: <@time>", 19},
               {1, "",
                "partition, <from: <@node>, to: servers|from: servers, to: <@node>>, for: <@time>",
                20},
               {2, "peers", "partition, shape: <ring|bridge>, target: servers, for: <@time>", 89},
               {40, "disconnect", "partition, target: <@holder>, for: <40..200>s", 105}},
     .trials = {{Trial::node, "partition, for: 5s", 22},
                {Trial::node, "partition, for: 60s", 23},
                {Trial::cluster, "partition, target: leader, for: 15s", 12}}},
    {.form = {"loss", Actors::nobody, {chance_key, delay_key, "for"}},
     .summary = "Messages are lost on all links. Without `for`, the loss lasts until `heal`",
     .impact = Impact::slowdown,
     .check = check_loss,
     .action = disturb_links<&Disturbance::loss>,
     .draws = {{2, "", "loss, p: <2..40>%, for: <@time>", 17}}},
    {.form = {"delay", Actors::nobody, {required(delay_key), "for"}},
     .summary = "Messages are delayed on all links. Without `for`, the delay lasts until `heal`",
     .impact = Impact::slowdown,
     .action = disturb_links<&Disturbance::loss>,
     .draws = {{2, "", "delay, delay: <20..1500>ms, for: <@time>", 18}}},
    {.form = {"heal"},
     .summary =
         "Ends all partitions and message filters, and the loss and delay that steps have caused. "
         "Loss and delay from a `swarm` continue, and stopped machines are not restarted",
     .action = heal_network,
     .real = [](Invocation&, RealCluster& real) { real.end_partitions(); },
     .not_drawn = "a drawn fault ends by its `for`",
     .trials = {{Trial::cluster, "heal", 2}}},
};

constexpr Verb message_rows[]{
    {.form = {"drop",
              Actors::nobody,
              {messages_key, "from", "to", required(filter_chance_key), "for"}},
     .summary = "The selected messages are dropped, until `for` has passed or until `heal`",
     .impact = Impact::slowdown,
     .action = add_filter<MessageFilter::drop>},
    {.form = {"hold", Actors::nobody, {messages_key, "from", "to", "for"}},
     .summary = "The selected messages wait, until `for` has passed or until `release` or `heal`",
     .impact = Impact::slowdown,
     .action = add_filter<MessageFilter::hold>,
     .draws = {{2, "peers", "hold, messages: forwarded-request, from: follower, for: <@time>",
                84}}},
    {.form = {"release"},
     .summary = "Delivers all held messages, and ends every `hold`",
     .action = [](Invocation& call) { call.world.filters.release(call.world); },
     .not_drawn = "a drawn `hold` ends by its `for`"},
    {.form = {"replay",
              Actors::nobody,
              {repeated_messages_key, "from", "to", required(filter_chance_key),
               required(delay_key), "for"}},
     .summary = "The selected messages between servers arrive again after `delay`. Requests are "
                "never repeated, as in the real transport",
     .action = add_filter<MessageFilter::replay>,
     .draws = {{2, "peers", "replay, from: <@server>, delay: uniform(0s..<1..30>s), for: <@time>",
                85}}},
    {.form = {"limit-rate",
              Actors::nobody,
              {messages_key, "from", "to", required(bytes_key), queue_key, "for"}},
     .summary = "The selected messages are sent at a limited rate",
     .impact = Impact::slowdown,
     .action = add_filter<MessageFilter::limit_rate>,
     .draws = {{1, "", "limit-rate, from: <@machine>, bytes: <2..200>k, for: <@time>", 87}}},
    {.form = {"clog", Actors::both, {"for", "gap"}},
     .summary = "All messages from and to the target wait, for 5s by default",
     .impact = Impact::slowdown,
     .action = [](Invocation& call) { clog_links(call.world, call.machine, call.lasting()); }},
    {.form = {"swizzle", Actors::both, {"for"}},
     .summary = "The targets are clogged one after another, and are freed in another order",
     .impact = Impact::slowdown,
     .action = swizzle_links},
    {.form = {"dup", Actors::nobody, {required(chance_key), "for"}},
     .summary = "Messages arrive twice on all links",
     .action = disturb_links<&Disturbance::duplicate>},
    {.form = {"reorder", Actors::nobody, {required(chance_key), "for"}},
     .summary = "Messages overtake each other on all links",
     .action = disturb_links<&Disturbance::reorder>},
};

}  // namespace

std::span<const Verb> link_verbs() { return link_rows; }
std::span<const Verb> message_verbs() { return message_rows; }

}  // namespace drover::sim
