// The nodes of one run as dense arrays, and what this run has done to them so far. Every change is
// noted in a log, so that rankings catch up in the order of what happened, one node at a time.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/uuid.hpp"
#include "engine/scheduler/feasible/fit.hpp"
#include "engine/scheduler/feasible/node_part.hpp"
#include "engine/scheduler/feasible/ports.hpp"
#include "engine/scheduler/feasible/units.hpp"
#include "engine/scheduler/feasible/volume_binding.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/state/types.hpp"
#include "engine/state/view.hpp"

namespace drover::scheduler {

class Fleet {
public:
    static constexpr std::uint32_t elsewhere = UINT32_MAX;

    // Allocations of the planned job come and go; each event moves one of them.
    struct Event {
        std::uint32_t node;     // elsewhere: on a node that is not of the fleet
        state::NodePtr record;  // its node, ready or not; null where it is gone
        std::string group;
        int delta;  // +1 came, -1 left; 0: something else changed on the node
    };

    // All nodes of the part that are ready for placement, in the order of their ids, and the live
    // allocations of the job. `order` seeds the order among equally good nodes.
    Fleet(const state::StateView& view, const state::JobKey& job, std::uint64_t order,
          NodePart part = {});

    // For the next run, in place of a new fleet: with the same nodes, and when it has not seen more
    // events than it costs to begin anew.
    [[nodiscard]] bool can_go_on_with(const state::StateView& view) const;
    // What the last run did is taken back, and what changed since on the nodes is taken over; the
    // log goes on, so that rankings which have followed it find out.
    void go_on_with(const state::StateView& view, const state::JobKey& job);
    // Between runs: a view holds all that there was when it was taken.
    void let_go_of_view() { view_ = state::StateView{}; }

    [[nodiscard]] std::size_t size() const { return facts_.size(); }
    [[nodiscard]] const state::NodePtr& node(std::uint32_t number) const {
        return facts_[number]->node;
    }
    [[nodiscard]] const Uuid& id(std::uint32_t number) const { return ids_[number]; }
    // Its 16 bytes, without a look at the node.
    [[nodiscard]] std::string_view raw_id(std::uint32_t number) const {
        const auto& bytes = ids_[number].bytes;
        return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
    }
    [[nodiscard]] const Capacity& capacity(std::uint32_t number) const {
        return facts_[number]->capacity;
    }
    [[nodiscard]] const state::Usage& used(std::uint32_t number) const { return used_[number]; }
    // A number of its own for each node: the lower goes first among equals.
    [[nodiscard]] std::uint32_t tie(std::uint32_t number) const;

    // Nodes of one class answer alike to everything but what is unique to each. A node that nobody
    // classified is a class by itself.
    struct Class {
        std::uint32_t first;  // a node that stands for the others
        std::int32_t size;
    };
    [[nodiscard]] const std::vector<Class>& classes() const { return classes_; }
    [[nodiscard]] std::uint32_t class_of(std::uint32_t number) const { return class_of_[number]; }
    // Nodes with one number are of one class, equally large and equally full; one that has changed
    // has none.
    static constexpr std::uint32_t of_its_own_kind = UINT32_MAX;
    [[nodiscard]] std::uint32_t kind_of(std::uint32_t number) const { return kind_of_[number]; }
    [[nodiscard]] std::uint32_t find(const Uuid& id) const;
    // Ports, devices and cores in use, counted when they are first asked for.
    [[nodiscard]] const NodePorts& ports(std::uint32_t number);
    [[nodiscard]] const NodeUnits& units(std::uint32_t number);
    [[nodiscard]] Result<VolumeBindings> bind(const DynamicVolumes& volumes,
                                              std::uint32_t number) const;

    [[nodiscard]] const std::vector<Event>& events() const { return events_; }
    // The first one of this run.
    [[nodiscard]] std::size_t first_event() const { return first_event_; }
    // Sums up the events of this run, so that a group need not replay those of all other groups.
    struct EventIndex {
        std::size_t first = 0, end = 0;                            // the events that it covers
        std::map<std::uint32_t, std::int32_t> allocations;         // of the job, by node
        std::map<std::string, std::vector<std::size_t>> by_group;  // positions in events()
    };
    [[nodiscard]] const EventIndex& event_index();

    // A stored allocation of the job stops (or is put back, where no better place was found).
    void stop(const state::AllocationRow& row);
    void undo_stop(const state::AllocationRow& row);
    // One of another job is taken from its node, or was not after all.
    void evict(const state::AllocationRow& row);
    void undo_evict(const state::AllocationRow& row);
    [[nodiscard]] bool is_stopped(const Uuid& id) const { return stopped_.contains(id); }
    // Stopping allocations count as holders until this is called. For the rest of the run their
    // resources may then go to new allocations, which wait on their nodes. Returns whether that has
    // freed anything.
    bool release_stopping();
    // A new one was placed.
    void place(std::uint32_t number, const std::string& group, const state::Usage& usage,
               const schema::AllocatedResources& resources);
    // The same for one that holds only these ports. Their addresses must outlive the run.
    void place(std::uint32_t number, const std::string& group, const state::Usage& usage,
               std::span<const HeldPort> ports);
    // Adds all ports that this run has placed on the node.
    void add_placed_ports(std::uint32_t number, NodePorts& ports) const;
    // What this run has placed on the node, as far as it holds ports, devices or cores.
    [[nodiscard]] std::vector<const schema::AllocatedResources*> placed_with_names(
        std::uint32_t number) const;

private:
    // Returns whether the resources hold ports, devices, cores or volumes.
    bool count_placed(std::uint32_t number, const std::string& group, const state::Usage& usage,
                      const schema::AllocatedResources& resources);
    void add_node(const Uuid& id, const state::NodeFacts& facts, const state::Usage& used);
    [[nodiscard]] std::uint32_t class_number_of(const state::NodeFacts& facts);
    // What is used there is about to change.
    [[nodiscard]] state::Usage& change_used(std::uint32_t number) {
        kind_of_[number] = of_its_own_kind;
        return used_[number];
    }
    [[nodiscard]] std::uint32_t note(const state::AllocationRow& row, int delta);
    [[nodiscard]] state::Usage stored_usage(const Uuid& id) const;
    void note_live_allocations();
    void take_back();
    [[nodiscard]] bool holds_names(const state::AllocationRow& row) const;
    template <class Known>
    void count_names(std::uint32_t number, Known& known) const;
    // Null where they have not been counted.
    [[nodiscard]] NodePorts* known_ports(std::uint32_t number) const {
        return ports_.empty() ? nullptr : ports_[number].get();
    }
    void give_names(std::uint32_t number, const state::AllocationRow& row);
    void take_names(std::uint32_t number, const state::AllocationRow& row);

    state::StateView view_;
    // Of the last view: what the next is compared with.
    state::FactsByNode facts_table_;
    state::UsageByNode usage_table_, stopping_table_;
    bool counts_stopping_ = true;
    state::JobKey job_;
    std::vector<const state::NodeFacts*> facts_;  // in the view
    std::vector<Uuid> ids_;                       // ascending
    std::vector<state::Usage> used_;
    std::vector<Class> classes_;
    std::vector<std::uint32_t> class_of_;
    std::map<std::uint64_t, std::uint32_t> class_numbers_;
    // Found a moment ago, by their last bits: there are few classes, and many nodes.
    struct KnownClass {
        std::uint64_t key{};
        std::uint32_t number{};
    };
    std::vector<KnownClass> known_classes_;
    struct Kind {
        std::uint32_t number = of_its_own_kind;
        state::Capacity capacity;
        state::Usage used;
    };
    std::vector<Kind> last_kinds_;  // of the last node of each class: the next is often like it
    std::vector<std::uint32_t> kind_of_;
    std::uint32_t kinds_ = 0;
    std::array<std::uint32_t, 2> tie_keys_;
    std::vector<std::unique_ptr<NodePorts>> ports_;  // empty until somebody asks for some
    std::vector<std::uint32_t> with_ports_;          // where they have been counted
    std::map<std::uint32_t, NodeUnits> units_;
    std::set<Uuid> stopped_;
    std::map<std::uint32_t, std::vector<const schema::AllocatedResources*>>
        placed_;  // with ports, devices or cores
    std::vector<std::unique_ptr<const schema::AllocatedResources>> copies_;  // for place()
    std::multimap<std::uint32_t, HeldPort> placed_ports_;
    std::vector<Event> events_;
    std::size_t first_event_ = 0;
    EventIndex event_index_;
};

}  // namespace drover::scheduler
