#include "engine/scheduler/placement/fleet.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/state/rules/holding.hpp"

namespace drover::scheduler {
namespace {

// One to one on 32 bits, and near inputs go far apart: the finalizer of MurmurHash3.
std::uint32_t mixed(std::uint32_t x) {
    x ^= x >> 16;
    x *= 0x85ebca6bU;
    x ^= x >> 13;
    x *= 0xc2b2ae35U;
    return x ^ (x >> 16);
}

}  // namespace

Fleet::Fleet(const state::StateView& view, const state::JobKey& job, std::uint64_t order,
             NodePart part)
    : view_{view},
      facts_table_{view.node_facts()},
      usage_table_{view.usages()},
      stopping_table_{view.tables().derived.stopping_by_node},
      job_{job} {
    const std::size_t known = facts_table_.size();
    facts_.reserve(known);
    ids_.reserve(known);
    used_.reserve(known);
    class_of_.reserve(known);
    kind_of_.reserve(known);
    known_classes_.resize(1024);
    // Both run in the order of the nodes' ids.
    const auto usages = usage_table_.all();
    const auto all = facts_table_.all();
    auto usage = usages.begin();
    const auto last_usage = usages.end();
    const auto last = all.end();
    for (auto at = all.begin(); at != last; ++at) {
        while (usage != last_usage && usage.key() < at.key()) ++usage;
        if (!at->ready || !part.holds(at.key())) continue;
        const bool in_use = usage != last_usage && usage.key() == at.key();
        add_node(at.key(), *at, in_use ? *usage : state::Usage{});
    }
    const auto stopping = stopping_table_.all();
    for (auto at = stopping.begin(); at != stopping.end(); ++at) {
        if (const std::uint32_t number = find(at.key()); number != elsewhere)
            change_used(number) += *at;
    }
    Prng ties = Prng{order}.stream("ties");
    for (auto& key : tie_keys_) key = static_cast<std::uint32_t>(ties.next());
    note_live_allocations();
}

state::Usage Fleet::stored_usage(const Uuid& id) const {
    state::Usage sum;
    for (const auto* const table : {&usage_table_, &stopping_table_}) {
        if (const state::Usage* const usage = table->find(id)) sum += *usage;
    }
    return sum;
}

bool Fleet::release_stopping() {
    if (!std::exchange(counts_stopping_, false)) return false;
    const std::size_t events_before = events_.size();
    const auto stopping = stopping_table_.all();
    for (auto at = stopping.begin(); at != stopping.end(); ++at) {
        const std::uint32_t number = find(at.key());
        if (number == elsewhere) continue;
        change_used(number) -= *at;
        // A successor may have the same ports or devices, so they are counted again.
        if (known_ports(number) != nullptr) ports_[number].reset();
        units_.erase(number);
        events_.push_back({number, node(number), {}, 0});
    }
    return events_.size() != events_before;
}

void Fleet::note_live_allocations() {
    for (const auto& row : view_.allocations_of(job_)) {
        if (!row->terminal()) static_cast<void>(note(*row, +1));
    }
}

const Fleet::EventIndex& Fleet::event_index() {
    EventIndex& index = event_index_;
    if (index.first != first_event_) index = {first_event_, first_event_, {}, {}};
    for (; index.end < events_.size(); ++index.end) {
        const Event& event = events_[index.end];
        if (event.node != elsewhere) index.allocations[event.node] += event.delta;
        index.by_group[event.group].push_back(index.end);
    }
    return index;
}

bool Fleet::can_go_on_with(const state::StateView& view) const {
    return view.node_facts().same_as(facts_table_) && events_.size() <= facts_.size();
}

void Fleet::go_on_with(const state::StateView& view, const state::JobKey& job) {
    view_ = view;
    take_back();
    const auto take_over = [this](const Uuid& id, const state::Usage*, const state::Usage*) {
        const std::uint32_t number = find(id);
        if (number == elsewhere) return;
        const state::Usage used = stored_usage(id);
        if (used == used_[number]) return;
        change_used(number) = used;
        events_.push_back({number, nullptr, {}, 0});
    };
    const auto usages = std::exchange(usage_table_, view_.usages());
    const auto stopping = std::exchange(stopping_table_, view_.tables().derived.stopping_by_node);
    state::UsageByNode::visit_changes(usages, usage_table_, take_over);
    state::UsageByNode::visit_changes(stopping, stopping_table_, take_over);
    job_ = job;
    first_event_ = events_.size();
    note_live_allocations();
}

// Nodes get back what the last view had there; each event is followed by its opposite.
void Fleet::take_back() {
    for (const std::uint32_t number : with_ports_) ports_[number].reset();
    with_ports_.clear();
    units_.clear();
    placed_.clear();
    placed_ports_.clear();
    copies_.clear();
    stopped_.clear();
    counts_stopping_ = true;
    const std::size_t end = events_.size();
    for (std::size_t i = first_event_; i < end; ++i) {
        const std::uint32_t number = events_[i].node;
        if (number == elsewhere) continue;
        change_used(number) = stored_usage(ids_[number]);
        events_.push_back({number, nullptr, events_[i].group, -events_[i].delta});
    }
}

void Fleet::add_node(const Uuid& id, const state::NodeFacts& facts, const state::Usage& used) {
    const auto number = static_cast<std::uint32_t>(facts_.size());
    facts_.push_back(&facts);
    ids_.push_back(id);
    used_.push_back(used);
    const std::uint32_t its_class = class_number_of(facts);
    if (its_class == classes_.size()) {
        classes_.push_back({number, 0});
        last_kinds_.emplace_back();
    }
    ++classes_[its_class].size;
    class_of_.push_back(its_class);
    Kind& kind = last_kinds_[its_class];
    if (kind.number == of_its_own_kind || kind.capacity != facts.capacity || kind.used != used) {
        kind = {kinds_++, facts.capacity, used};
    }
    kind_of_.push_back(kind.number);
}

// The next free one for a class that is new.
std::uint32_t Fleet::class_number_of(const state::NodeFacts& facts) {
    const auto next = static_cast<std::uint32_t>(classes_.size());
    if (facts.class_key == 0) return next;
    KnownClass& known = known_classes_[facts.class_key % known_classes_.size()];
    if (known.key != facts.class_key) {
        const auto number = class_numbers_.try_emplace(facts.class_key, next).first->second;
        known = {facts.class_key, number};
    }
    return known.number;
}

// A permutation of all 32-bit numbers, drawn by two keys: two nodes never share one.
std::uint32_t Fleet::tie(std::uint32_t number) const {
    return mixed(mixed(number ^ tie_keys_[0]) ^ tie_keys_[1]);
}

std::uint32_t Fleet::find(const Uuid& id) const {
    const auto at = std::lower_bound(ids_.begin(), ids_.end(), id);
    if (at == ids_.end() || *at != id) return elsewhere;
    return static_cast<std::uint32_t>(at - ids_.begin());
}

const NodePorts& Fleet::ports(std::uint32_t number) {
    ports_.resize(facts_.size());
    auto& ports = ports_[number];
    if (ports != nullptr) return *ports;
    with_ports_.push_back(number);
    ports = std::make_unique<NodePorts>(*node(number));
    for (const auto& row : view_.allocations_on(ids_[number])) {
        if (holds_names(*row)) ports->add(row->body);
    }
    add_placed_ports(number, *ports);
    return *ports;
}

const NodeUnits& Fleet::units(std::uint32_t number) {
    const auto known = units_.find(number);
    if (known != units_.end()) return known->second;
    auto& units = units_.emplace(number, NodeUnits{*node(number)}).first->second;
    count_names(number, units);
    return units;
}

bool Fleet::holds_names(const state::AllocationRow& row) const {
    const bool holds = !row.terminal() || (counts_stopping_ && state::is_stopping(row));
    return holds && !stopped_.contains(row.id);
}

// Ports, devices and cores are given by name, so the rows on the node are looked at, not their
// sums.
template <class Known>
void Fleet::count_names(std::uint32_t number, Known& known) const {
    for (const auto& row : view_.allocations_on(ids_[number])) {
        if (holds_names(*row)) known.add(row->body.allocated_resources());
    }
    const auto placed = placed_.find(number);
    if (placed == placed_.end()) return;
    for (const auto* resources : placed->second) known.add(*resources);
}

Result<VolumeBindings> Fleet::bind(const DynamicVolumes& volumes, std::uint32_t number) const {
    auto bindings = volumes.bind(*node(number), [&] {
        HeldVolumes held;
        count_names(number, held);
        return held;
    });
    if (!bindings) return bindings;
    for (const schema::VolumeBinding& one : *bindings) {
        if (!schema::shares_one_node(one.csi().usage().access_mode())) continue;
        const auto has_it = [&](const schema::AllocatedResources* resources) {
            return std::ranges::count(resources->shared().volumes(), one.volume_id(),
                                      &schema::VolumeBinding::volume_id) != 0;
        };
        for (const auto& [other, placed] : placed_) {
            if (other != number && std::ranges::any_of(placed, has_it))
                return fail(Errc::conflict,
                            "CSI volume " + one.csi().volume_id() + " is on another node");
        }
    }
    return bindings;
}

void Fleet::give_names(std::uint32_t number, const state::AllocationRow& row) {
    const auto units = units_.find(number);
    NodePorts* const ports = known_ports(number);
    if (ports == nullptr && units == units_.end()) return;
    const auto resources = row.body.allocated_resources();
    if (ports != nullptr) ports->add(resources);
    if (units != units_.end()) units->second.add(resources);
}

void Fleet::take_names(std::uint32_t number, const state::AllocationRow& row) {
    const auto units = units_.find(number);
    NodePorts* const ports = known_ports(number);
    if (ports == nullptr && units == units_.end()) return;
    const auto resources = row.body.allocated_resources();
    if (ports != nullptr) ports->remove(resources);
    if (units != units_.end()) units->second.remove(resources);
}

std::uint32_t Fleet::note(const state::AllocationRow& row, int delta) {
    const std::uint32_t number = find(row.node_id);
    auto record = number == elsewhere ? view_.node(row.node_id) : node(number);
    events_.push_back({number, std::move(record), std::string{row.body.task_group()}, delta});
    return number;
}

void Fleet::stop(const state::AllocationRow& row) {
    if (row.terminal() || !stopped_.insert(row.id).second) return;
    const std::uint32_t number = note(row, -1);
    if (number == elsewhere) return;
    change_used(number) -= row.usage;
    take_names(number, row);
}

void Fleet::undo_stop(const state::AllocationRow& row) {
    if (stopped_.erase(row.id) == 0) return;
    const std::uint32_t number = note(row, +1);
    if (number == elsewhere) return;
    change_used(number) += row.usage;
    give_names(number, row);
}

// To the job's own counts it makes no difference.
void Fleet::evict(const state::AllocationRow& row) {
    if (row.terminal() || !stopped_.insert(row.id).second) return;
    const std::uint32_t number = find(row.node_id);
    if (number == elsewhere) return;
    events_.push_back({number, node(number), {}, 0});
    change_used(number) -= row.usage;
    take_names(number, row);
}

void Fleet::undo_evict(const state::AllocationRow& row) {
    if (stopped_.erase(row.id) == 0) return;
    const std::uint32_t number = find(row.node_id);
    if (number == elsewhere) return;
    events_.push_back({number, node(number), {}, 0});
    change_used(number) += row.usage;
    give_names(number, row);
}

std::vector<const schema::AllocatedResources*> Fleet::placed_with_names(
    std::uint32_t number) const {
    const auto placed = placed_.find(number);
    return placed == placed_.end() ? std::vector<const schema::AllocatedResources*>{}
                                   : placed->second;
}

bool Fleet::count_placed(std::uint32_t number, const std::string& group, const state::Usage& usage,
                         const schema::AllocatedResources& resources) {
    ENSURE(number < facts_.size());
    change_used(number) += usage;
    events_.push_back({number, node(number), group, +1});
    if (!holds_ports(resources) && !holds_units(resources) && resources.shared().volumes().empty())
        return false;
    if (NodePorts* const ports = known_ports(number)) ports->add(resources);
    const auto units = units_.find(number);
    if (units != units_.end()) units->second.add(resources);
    return true;
}

void Fleet::place(std::uint32_t number, const std::string& group, const state::Usage& usage,
                  const schema::AllocatedResources& resources) {
    if (!count_placed(number, group, usage, resources)) return;
    copies_.push_back(std::make_unique<schema::AllocatedResources>(resources));
    placed_[number].push_back(copies_.back().get());
}

void Fleet::place(std::uint32_t number, const std::string& group, const state::Usage& usage,
                  std::span<const HeldPort> ports) {
    place(number, group, usage, schema::AllocatedResources::default_instance());
    for (const HeldPort& port : ports) {
        if (NodePorts* const known = known_ports(number)) known->add(port);
        placed_ports_.emplace(number, port);
    }
}

void Fleet::add_placed_ports(std::uint32_t number, NodePorts& ports) const {
    for (const auto* resources : placed_with_names(number)) ports.add(*resources);
    const auto [first, end] = placed_ports_.equal_range(number);
    for (auto one = first; one != end; ++one) ports.add(one->second);
}

}  // namespace drover::scheduler
