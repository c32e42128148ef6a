// A model of where the allocations are, in which the planner tries moves and takes them back.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/scheduler/feasible/group_shape.hpp"
#include "engine/scheduler/feasible/plan_budget.hpp"
#include "engine/scheduler/rebalance/movable.hpp"
#include "engine/scheduler/rebalance/preferences.hpp"
#include "engine/scheduler/rebalance/rebalance.hpp"

namespace drover::scheduler {

class Layout {
public:
    struct Instance;

    // The allocations of a job or of a group, as distinct_hosts and distinct_property count them.
    struct Census {
        std::map<std::uint32_t, std::int64_t> by_node;
        std::map<std::pair<std::string, std::string>, std::int64_t> by_property;
        [[nodiscard]] std::int64_t on(std::uint32_t node) const;
    };

    struct Group {
        Group(GroupShape its_shape, Census& its_job)
            : shape{std::move(its_shape)}, of_job{its_job} {}
        Group(const Group&) = delete;
        Group& operator=(const Group&) = delete;

        const GroupShape shape;
        Census& of_job;
        Census own;
        Preferences preferences{shape};
        std::vector<Instance*> movable;
        struct OfClass {
            bool is_feasible{};
            std::uint32_t bucket{};
        };
        std::map<std::uint32_t, OfClass> classes;
    };

    struct Position {
        std::uint32_t node{};
        state::Usage usage;
        // The ports, devices and cores that it gets there; null for the stored ones.
        std::shared_ptr<const schema::AllocatedResources> resources{};
        std::size_t turn{};    // of its last move
        std::string reason{};  // empty for a move by preferences
    };

    struct Instance {
        state::AllocationPtr row;  // null for the room of a blocked job
        Group* group{};            // null if its group is not modelled
        bool is_movable{};
        std::uint32_t origin{};
        Position at;
    };

    struct Node {
        const state::NodeFacts* facts{};
        std::uint32_t class_number{};
        state::Usage used{};
        std::vector<Instance*> residents{};
    };

    // The arguments must outlive this object.
    Layout(const state::StateView& view, const schema::RebalanceQuery& query,
           const RebalanceScope& scope);
    Layout(const Layout&) = delete;
    Layout& operator=(const Layout&) = delete;

    [[nodiscard]] const std::vector<Node>& nodes() const { return nodes_; }
    [[nodiscard]] std::deque<Group>& groups() { return groups_; }
    // Returns null if the job has no such group.
    [[nodiscard]] Group* group(const state::JobPtr& job, std::string_view name);
    [[nodiscard]] std::uint32_t bucket(Group& group, std::uint32_t node);

    // Whether the node is ready and meets the group's constraints.
    [[nodiscard]] bool suits(Group& group, std::uint32_t node);
    // Whether the distinct constraints allow one more. `mover` is null for a new allocation.
    [[nodiscard]] bool stays_distinct(const Group& group, std::uint32_t node,
                                      const Instance* mover) const;
    // Returns what one more allocation gets on the node, after `leaving` have left it.
    [[nodiscard]] std::optional<Position> room(const Group& group, std::uint32_t node,
                                               const std::vector<Instance*>& leaving = {});

    // Moves the instance if the node can take it.
    [[nodiscard]] bool try_move(Instance& instance, std::uint32_t node,
                                const std::string& reason = {});
    void reserve(Group& group, Position position);
    [[nodiscard]] std::size_t turn() const { return journal_.size(); }
    void undo_since(std::size_t turn);

    // Two moves of an instance become one, at the later turn. So it cannot move again once another
    // relies on the room that it has left.
    [[nodiscard]] bool may_move(const Instance& instance) const;
    // Returns false once the planner must stop.
    [[nodiscard]] bool spend(std::uint64_t steps) { return !is_full_ && budget_.spend(steps); }
    [[nodiscard]] schema::Rebalance take_plan();

private:
    void add_allocation(const state::AllocationPtr& row, std::uint32_t node);
    [[nodiscard]] const Group::OfClass& of_class(Group& group, std::uint32_t node);
    void count(Instance& instance, int delta);
    void put(Instance& instance, Position position);

    const state::StateView& view_;
    const schema::RebalanceQuery& query_;
    const RebalanceScope& scope_;
    PlanInputs inputs_;
    PlanBudget budget_{inputs_};
    std::vector<Node> nodes_;
    std::deque<Instance> instances_;
    std::deque<Group> groups_;
    std::map<std::pair<state::JobKey, std::string>, Group*> groups_by_name_;
    std::map<state::JobKey, Census> jobs_;
    std::vector<std::pair<Instance*, Position>> journal_;  // each move, with the position before it
    std::map<std::string, std::int64_t> staying_;          // by reason
    MoveQuotas quotas_{view_};
    std::int64_t moves_left_;
    bool is_full_{};
};

// The goals. Each makes its moves in the layout.
void make_room_for_blocked(Layout& layout, const state::StateView& view,
                           const RebalanceScope& scope);
void restore_preferences(Layout& layout);
void empty_nodes(Layout& layout);

}  // namespace drover::scheduler
