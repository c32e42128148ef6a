// All nodes in the order in which they suit one group, kept current while a run places and stops
// allocations: every node is looked at once, and from then on a change re-scores one node. The
// numbers of nodes filtered and exhausted are kept with it, so that an explanation is always
// complete and never costs a scan.
//
// The order: greater mean of the score's components first; among equals the fleet's tie order.
// Means are compared as fractions, so the order is the one that a full scan would find.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/scheduler/feasible/group_shape.hpp"
#include "engine/scheduler/placement/fleet.hpp"
#include "engine/scheduler/placement/indexed_heaps.hpp"
#include "engine/scheduler/placement/spread_scores.hpp"
#include "engine/schema/objects/placement_scores.hpp"

namespace drover::scheduler {

// Where one placement may not, or should not, go.
struct Wish {
    std::vector<Uuid> penalised;    // nodes on which an earlier attempt failed
    std::optional<Uuid> preferred;  // taken where it fits, whatever its score
};

constexpr std::size_t noted_nodes_max = 5;

// A node as it stood when it was among the best.
struct NotedNode {
    std::uint32_t node{};
    std::uint32_t
        seated{};  // how often it was decided about; with `spread`, all that scores follow from
    schema::NodeScores scores;

    // The same node with the same scores.
    [[nodiscard]] bool still(std::uint32_t other, std::uint32_t times, Score spread) const {
        return node == other && seated == times && scores.allocation_spread == spread;
    }
};

struct Choice {
    std::uint32_t node{};
    std::vector<schema::PortMapping> ports;
    UnitOffer units;
    std::vector<state::AllocationPtr> victims;   // of other jobs, that give way
    std::optional<schema::AllocMetric> metrics;  // where the noted nodes cannot say it: in full
};

class Ranking {
public:
    Ranking(Fleet& fleet, GroupShape shape, Algorithm algorithm);

    [[nodiscard]] const GroupShape& shape() const { return shape_; }
    // From now on for this group, of another job or version, which asks the same of a node.
    void serve(GroupShape shape) { shape_ = std::move(shape); }
    // The best node and the ports there; nothing is placed. None: no node will do.
    [[nodiscard]] std::optional<Choice> choose(const Wish& wish, Prng& prng);
    // The nodes that were best when it last chose, the best first. A preferred node that was not
    // among them has the last place.
    [[nodiscard]] const std::vector<NotedNode>& noted() const { return noted_; }
    // The numbers as they stand, without scores.
    [[nodiscard]] schema::AllocMetric metrics();
    // Moves whenever metrics() does.
    [[nodiscard]] std::uint64_t metrics_version() const { return metrics_version_; }
    // Computed classes of the nodes in reach, and whether the group can run on them at all.
    [[nodiscard]] const std::map<std::string, bool>& class_eligibility() const { return *classes_; }
    [[nodiscard]] std::shared_ptr<const std::map<std::string, bool>> share_class_eligibility()
        const {
        return classes_;
    }

    // Nodes that would do if they had the room.
    [[nodiscard]] std::vector<std::uint32_t> exhausted_nodes();
    // Of the allocations so far, the spread counts only those on these nodes, one for each entry.
    void spread_among(const std::vector<state::NodePtr>& nodes);
    void count_in_spread(const schema::Node& node, int delta) { spreads_.count(node, delta); }
    // A mean as a fraction.
    struct Mean {
        Score sum;
        std::int64_t count;
        std::uint32_t tie;
        [[nodiscard]] bool better_than(const Mean& other) const;
    };
    // The node's score once `freed` is gone from there, with one more component.
    [[nodiscard]] Mean mean_after(std::uint32_t node, const state::Usage& freed, Score component,
                                  const Wish& wish);

    // What choose() decides, by looking at every node again: for tests and for nothing else.
    [[nodiscard]] std::optional<std::uint32_t> choose_by_full_scan(const Wish& wish);

private:
    // A node in its heap: all that are there have equally many components and the same spread.
    struct Ranked {
        Score sum;
        std::uint32_t tie;
        std::uint32_t item;
        bool operator<(const Ranked& other) const {
            return sum != other.sum ? sum < other.sum : tie > other.tie;
        }
    };
    enum class Fate : std::uint8_t { candidate, filtered, exhausted };
    struct Seat {
        Score affinity{};
        std::uint32_t bucket{};
        std::uint32_t node_class{};  // a number for the class that operators gave it
        std::uint32_t objection{};   // permanent: a reason's number; 0: none
        std::uint32_t reason{};      // why it is no candidate now
        Fate fate = Fate::candidate;
        bool in_reach = false;
        bool penalised = false;
        bool ports_failed = false;  // until something changes there
        std::int32_t group_allocations{};
        std::int32_t job_allocations{};
        std::uint32_t seated{};
    };
    struct Components {
        Score fitness{};
        Score anti_affinity{};
        Score penalty{};
        Score affinity{};
        Score devices{};
        Score sum{};
        std::int64_t count{};
    };
    struct Counts {
        std::int32_t filtered{};
        std::int32_t exhausted{};
    };
    struct PropertyUse {
        DistinctProperty property;
        std::map<std::string, std::int64_t> used;
        std::map<std::string, std::vector<std::uint32_t>> nodes;
        std::vector<std::optional<std::string>> values;  // by node
    };
    struct Position {
        std::size_t heap;
        std::size_t slot;
    };
    // What was decided about a node that nothing of the job is on, for others of its class that are
    // as large and as full.
    struct Decided {
        std::uint32_t kind{};  // the fleet's
        Fate fate{};
        std::uint32_t reason{};
        Components components;
    };
    struct Open {
        Position position;
        Mean mean;
    };

    // What holds for all nodes of a class, once and for all.
    struct ClassSeat {
        Seat seat;
        std::vector<std::optional<std::string>> values;  // of the distinct properties
    };

    void look_at_nodes();
    void count_past_events();
    [[nodiscard]] ClassSeat look_at_class(const Fleet::Class& one, bool unique);
    void look_at_node(std::uint32_t node);
    void count_datacenters();
    [[nodiscard]] std::uint32_t node_class_number(const std::string& name);
    void catch_up();
    void apply(const Fleet::Event& event);
    void count_for_spread(const Fleet::Event& event);
    void apply_to_properties(const Fleet::Event& event);
    void seat_all();
    [[nodiscard]] bool nodes_of_a_class_are_alike() const;
    [[nodiscard]] Decided decide(std::uint32_t node);
    void seat(std::uint32_t node);
    void leave_counts(const Seat& seat);
    void enter_counts(const Seat& seat);
    [[nodiscard]] std::pair<Fate, std::uint32_t> fate_of(std::uint32_t node);
    [[nodiscard]] std::uint32_t reason_number(const std::string& reason);
    [[nodiscard]] Components components_of(std::uint32_t node) const;
    [[nodiscard]] Components components_with(std::uint32_t node, const state::Usage& used) const;
    [[nodiscard]] std::int64_t mhz_for_cores(std::uint32_t node) const;
    [[nodiscard]] std::optional<std::uint32_t> look_at_units(std::uint32_t node);
    [[nodiscard]] std::size_t heap_of(const Seat& seat, std::int64_t components) const;
    [[nodiscard]] Mean mean_of(std::uint32_t node);
    void find_best();
    void consider(Position position, const Ranked& ranked, Score spread, std::int64_t components);
    void note_best(std::uint32_t chosen);
    [[nodiscard]] NotedNode noted_at(std::uint32_t number, const Mean& mean);
    void penalise(const Wish& wish, bool on);
    [[nodiscard]] std::optional<Choice> take(std::uint32_t node, Prng& prng);

    Fleet& fleet_;
    GroupShape shape_;
    Algorithm algorithm_;
    SpreadScores spreads_;
    std::vector<Seat> seats_;
    // Of the offer that a node makes now; only where the group has affinities for devices.
    std::vector<Score> device_scores_;
    // What the offered cores take of the CPU; only where the group asks for cores.
    std::vector<std::int64_t> core_mhz_;
    std::int64_t components_min_;  // those that all nodes have
    std::vector<std::string> reasons_{""};
    std::map<std::string, std::uint32_t> reason_numbers_;
    std::vector<Counts> by_reason_{Counts{}};
    std::vector<std::string> node_classes_;
    std::map<std::string, std::uint32_t> node_class_numbers_;
    std::vector<Counts> by_node_class_;
    Counts totals_;
    std::uint64_t metrics_version_ = 0;
    std::vector<PropertyUse> properties_;
    std::shared_ptr<std::map<std::string, bool>> classes_ =
        std::make_shared<std::map<std::string, bool>>();
    schema::AllocMetric base_;  // what never changes in a run
    std::optional<IndexedHeaps<Ranked>> heaps_;
    std::vector<Open> best_, open_;  // of find_best(): kept for their memory
    std::vector<NotedNode> noted_, noted_before_;
    std::size_t seen_events_ = 0;
};

}  // namespace drover::scheduler
