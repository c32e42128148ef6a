// Finds a node for everything that reconciliation wants placed, one after the other, and notes what
// found none. It has the fleet and a ranking for each group, and writes into the plan.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/scheduler/feasible/plan_budget.hpp"
#include "engine/scheduler/placement/plan_memory.hpp"
#include "engine/scheduler/placement/plan_writer.hpp"
#include "engine/scheduler/placement/preemption.hpp"
#include "engine/scheduler/placement/quota_gate.hpp"
#include "engine/scheduler/placement/ranking.hpp"
#include "engine/scheduler/placement/spread_corrections.hpp"

namespace drover::scheduler {

class Placer {
public:
    struct Inputs {
        const state::StateView& view;
        const schema::Evaluation& evaluation;
        const PlanInputs& plan;
        state::JobPtr job;
    };
    Placer(const Inputs& inputs, const Reconciliation& wanted, PlanWriter& writer, Prng& ids,
           PlanMemory& memory);
    Placer(const Placer&) = delete;
    Placer& operator=(const Placer&) = delete;
    ~Placer() { memory_.end(); }

    // Stops early if the budget is spent. The plan must then be discarded.
    void place_all();
    [[nodiscard]] const PlanBudget& budget() const { return budget_; }
    [[nodiscard]] const QuotaGate& quota() const { return quota_; }
    // Whether any placement has found room.
    [[nodiscard]] bool has_placed() const { return has_placed_; }

    // What is left over, by group.
    [[nodiscard]] const std::map<std::string, schema::AllocMetric>& failed() const {
        return failed_;
    }
    [[nodiscard]] const std::map<std::string, std::int64_t>& queued() const { return queued_; }
    // How many allocations of other jobs gave way, by group.
    [[nodiscard]] const std::map<std::string, std::uint64_t>& preempted() const {
        return preempted_;
    }
    // For the blocked evaluation: which computed classes could take one of the groups, and whether
    // classes can tell at all.
    [[nodiscard]] std::map<std::string, bool> class_eligibility() const;
    [[nodiscard]] bool escaped() const { return escaped_; }

private:
    // Which record of the job a placement is made from, and the deployment it belongs to.
    struct Source {
        state::JobPtr job;
        std::string deployment_id;
    };
    // Version of the job, group, the allocation's own volumes, and whether it spreads canaries.
    using RankingKey = std::tuple<std::uint64_t, std::uint64_t, std::string, std::string, bool>;
    // Where the next allocation of a group goes, as long as the numbers stay as they are.
    struct NamedNode {
        NotedNode node;
        std::uint32_t number{};  // in the batch
    };
    struct OpenBatch {
        schema::PlacementBatch* batch = nullptr;  // in the writer
        std::uint64_t metrics_version{};
        std::vector<NamedNode> last_best;  // of the last placement
    };

    void mint_ids(std::size_t count);
    [[nodiscard]] std::string next_id();
    void replace_all();
    void decided(const std::string& group);
    template <class Unneeded>
    void release_rankings(Unneeded unneeded);
    [[nodiscard]] bool may_rank(const GroupShape& shape);
    [[nodiscard]] bool place(const Placement& placement);
    [[nodiscard]] bool place_earlier_version(const Placement& placement);
    [[nodiscard]] std::optional<Choice> choose(Ranking& ranking, const Wish& wish);
    [[nodiscard]] std::optional<Choice> make_room(Ranking& ranking, Wish wish);
    void refuse(const Placement& placement);
    void add_exhausted(schema::AllocMetric& metrics, const GroupShape& shape);
    [[nodiscard]] Source source_of(const Placement& placement) const;
    [[nodiscard]] Ranking* ranking_of(const state::JobPtr& job, const Placement& placement);
    [[nodiscard]] Wish wish_of(const Placement& placement, const Source& source) const;
    [[nodiscard]] bool may_come_back(const state::AllocationPtr& previous,
                                     const schema::Job& job) const;
    void write(const Placement& placement, const Source& source, Ranking& ranking, Choice choice);
    [[nodiscard]] bool is_like_others(const Placement& placement, const Source& source,
                                      const GroupShape& shape, const Choice& choice) const;
    void add_to_batch(const Placement& placement, const Source& source, Ranking& ranking,
                      const std::string& id, const Choice& choice);
    [[nodiscard]] std::array<std::uint32_t, noted_nodes_max> name_best(
        OpenBatch& open, const std::vector<NotedNode>& noted);
    [[nodiscard]] schema::PlacementScores scores_of(const Ranking& ranking) const;
    [[nodiscard]] schema::Allocation common_of(const Placement& placement, const Source& source,
                                               Ranking& ranking) const;
    [[nodiscard]] schema::Allocation whole(const Placement& placement, const Source& source,
                                           Ranking& ranking, Choice choice) const;

    const Inputs& inputs_;
    const Reconciliation& wanted_;
    PlanWriter& writer_;
    Prng& ids_;
    std::vector<Uuid> fresh_ids_;  // for new allocations, the last one first
    Prng ports_;
    PlanMemory& memory_;
    Fleet& fleet_;
    Preemption preemption_;
    SpreadCorrections spread_{inputs_.view, fleet_, inputs_.job};
    PlanBudget budget_{inputs_.plan};
    QuotaGate quota_{inputs_.view, state::key_of(*inputs_.job)};
    std::set<std::string> without_node_;        // groups of which a placement has found none
    std::map<RankingKey, Ranking*> rankings_;   // in the memory; of the groups in hand
    std::map<std::string, OpenBatch> batches_;  // by group
    std::map<std::string, std::uint64_t> preempted_;
    std::map<std::string, schema::AllocMetric> failed_;
    std::set<const Ranking*> full_;  // those that found no node for an allocation of theirs
    std::map<std::string, std::int64_t> queued_;     // found no node, or none yet
    std::map<std::string, std::int64_t> undecided_;  // none yet
    // Of each ranking. Only a blocked evaluation needs them merged.
    std::vector<std::shared_ptr<const std::map<std::string, bool>>> classes_;
    bool escaped_ = false;
    bool has_placed_ = false;
};

}  // namespace drover::scheduler
