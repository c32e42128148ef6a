// The goal "blocked". See layout.hpp.
#include <algorithm>
#include <set>

#include "engine/scheduler/rebalance/layout.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rows.hpp"

namespace drover::scheduler {
namespace {

// Makes room for the waiting allocations of one group, each on the node that needs the fewest
// moves.
class RoomMaker {
public:
    // A system job waits for the node `only`. For other jobs, that is empty.
    RoomMaker(Layout& layout, Layout::Group& group, const std::string& only)
        : layout_{layout}, group_{group} {
        for (std::uint32_t node = 0; node < layout.nodes().size() && layout.spend(1); ++node) {
            const bool is_wanted =
                only.empty() ||
                (only == layout.nodes()[node].facts->node->id() && group.own.on(node) == 0);
            if (is_wanted && layout.suits(group, node) && has_volumes(layout.nodes()[node]))
                queue_.emplace(0, node);
        }
    }

    // Returns false if no node can be cleared.
    bool make_room_for_one() {
        while (!queue_.empty() && layout_.spend(1)) {
            const auto [expected, node] = queue_.extract(queue_.begin()).value();
            const auto leaving = fewest_leaving(node);
            if (!leaving) continue;
            queue_.emplace(leaving->size(), node);
            if (leaving->size() > expected) continue;
            const std::size_t turn = layout_.turn();
            const auto stuck =
                std::ranges::find_if_not(*leaving, [&](auto* one) { return move_away(*one); });
            if (auto position =
                    stuck == leaving->end() ? layout_.room(group_, node) : std::nullopt) {
                layout_.reserve(group_, std::move(*position));
                return true;
            }
            layout_.undo_since(turn);
            if (stuck == leaving->end()) return false;  // the budget is spent
            stuck_.insert((*stuck)->row->id);
        }
        return false;
    }

private:
    [[nodiscard]] bool has_volumes(const Layout::Node& node) const {
        const auto held = [&] {
            HeldVolumes volumes;
            for (const Layout::Instance* const one : node.residents) {
                if (one->row) volumes.add(one->row->body.allocated_resources());
            }
            return volumes;
        };
        const DynamicVolumes& needed = group_.shape.dynamic_volumes;
        return needed.empty() || needed.bind(*node.facts->node, held);
    }

    // All leave at first. Then those stay that are not in the way, the smallest first.
    std::optional<std::vector<Layout::Instance*>> fewest_leaving(std::uint32_t node) {
        std::vector<Layout::Instance*> leaving = layout_.nodes()[node].residents;
        std::erase_if(leaving, [&](const auto* one) {
            return !layout_.may_move(*one) || one->group == &group_ ||
                   stuck_.contains(one->row->id);
        });
        if (!layout_.stays_distinct(group_, node, nullptr) || !layout_.room(group_, node, leaving))
            return std::nullopt;
        const state::Capacity& capacity = layout_.nodes()[node].facts->capacity;
        std::ranges::stable_sort(leaving, {}, [&](const auto* one) {
            return ratio(one->at.usage.memory_mb, capacity.memory_mb) +
                   ratio(one->at.usage.cpu_mhz, capacity.cpu_mhz);
        });
        for (Layout::Instance* const one : std::vector{leaving}) {
            std::erase(leaving, one);
            if (!layout_.room(group_, node, leaving)) leaving.insert(leaving.begin(), one);
        }
        return leaving;
    }

    // A target that harms no preference comes first, and then the fullest one.
    bool move_away(Layout::Instance& instance) {
        Layout::Group& group = *instance.group;
        const std::uint32_t from = layout_.bucket(group, instance.at.node);
        std::optional<std::tuple<bool, std::int64_t, std::uint32_t>> best;
        for (std::uint32_t node = 0; node < layout_.nodes().size(); ++node) {
            if (node == instance.at.node || !layout_.room(group, node) ||
                !layout_.suits(group, node) || !layout_.stays_distinct(group, node, &instance))
                continue;
            const Layout::Node& host = layout_.nodes()[node];
            const std::tuple rank{group.preferences.effect(from, layout_.bucket(group, node)) ==
                                      Preferences::Effect::worse,
                                  host.facts->capacity.memory_mb - host.used.memory_mb, node};
            if (!best || rank < *best) best = rank;
        }
        return best && layout_.try_move(
                           instance, std::get<std::uint32_t>(*best),
                           "makes room for " + group_.shape.job->id() + "." + group_.shape.name);
    }

    Layout& layout_;
    Layout::Group& group_;
    std::set<std::pair<std::size_t, std::uint32_t>> queue_;  // at least so many moves, and a node
    std::set<Uuid> stuck_;                                   // these have found no other node
};

}  // namespace

void make_room_for_blocked(Layout& layout, const state::StateView& view,
                           const RebalanceScope& scope) {
    std::vector<state::EvaluationPtr> blocked;
    for (const state::EvaluationPtr& one : view.tables().derived.waiting_by_job.all()) {
        if (status_of(*one) == schema::EvaluationStatus::blocked &&
            one->quota_limit_reached().empty() && scope.may_read(one->namespace_()))
            blocked.push_back(one);
    }
    std::ranges::stable_sort(blocked, {}, [](const auto& one) {
        return std::pair{-one->priority(), one->create_index()};
    });
    std::set<std::pair<state::JobKey, std::string>> served;
    for (const state::EvaluationPtr& evaluation : blocked) {
        const state::JobKey key{evaluation->namespace_(), evaluation->job_id()};
        const state::JobPtr job = view.job(key);
        const state::JobSummaryPtr counts = view.job_summary(key);  // 0.5.0's import may lack it
        if (!job || !counts || job->stop() || !served.emplace(key, evaluation->node_id()).second)
            continue;
        for (const schema::TaskGroupSummary& summary : counts->summary()) {
            Layout::Group* const group =
                summary.queued() > 0 ? layout.group(job, summary.group()) : nullptr;
            if (group == nullptr) continue;
            const bool is_per_node = runs_on_every_node(*job);
            RoomMaker maker{layout, *group, is_per_node ? evaluation->node_id() : ""};
            // The next allocation may need other volumes.
            std::int32_t waiting =
                is_per_node || !group->shape.group->volumes().empty() ? 1 : summary.queued();
            while (waiting > 0 && maker.make_room_for_one()) --waiting;
        }
    }
}

}  // namespace drover::scheduler
