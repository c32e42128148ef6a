#include "engine/scheduler/placement/placer.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/scheduler/feasible/names.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/placement_batch.hpp"
#include "engine/schema/objects/placement_scores.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::scheduler {
namespace {

Prng stream(const PlanInputs& inputs, const char* name) { return Prng{inputs.seed}.stream(name); }

// A sum in an explanation stops at the largest number that its field holds.
std::int32_t capped_sum(std::int32_t sum, std::int64_t more) {
    return static_cast<std::int32_t>(
        std::min<std::int64_t>(sum + more, std::numeric_limits<std::int32_t>::max()));
}

bool keeps_disk(const schema::TaskGroup& group) {
    return group.ephemeral_disk().sticky() || group.ephemeral_disk().migrate();
}

bool same_reach(const schema::Job& a, const schema::Job& b) {
    return a.node_pool() == b.node_pool() &&
           std::equal(a.datacenters().begin(), a.datacenters().end(), b.datacenters().begin(),
                      b.datacenters().end());
}

std::int64_t count_of(const google::protobuf::RepeatedPtrField<schema::IntPair>& pairs,
                      const char* key) {
    for (const auto& pair : pairs) {
        if (pair.key() == key) return pair.value();
    }
    return 0;
}

schema::Resources& resources_of(schema::AllocMetric& metrics, const std::string& task) {
    for (auto& pair : *metrics.mutable_resources_exhausted()) {
        if (pair.key() == task) return *pair.mutable_value();
    }
    auto& pair = *metrics.add_resources_exhausted();
    pair.set_key(task);
    return *pair.mutable_value();
}

// The ports of a task's own network are stored in the task's resources.
bool has_compact_ports(const GroupShape& shape, const PlanInputs& inputs) {
    return inputs.compact_ports && shape.asks_ports() && shape.network_count == 1 &&
           shape.resources.shared().networks_size() == 1;
}

}  // namespace

Placer::Placer(const Inputs& inputs, const Reconciliation& wanted, PlanWriter& writer, Prng& ids,
               PlanMemory& memory)
    : inputs_{inputs},
      wanted_{wanted},
      writer_{writer},
      ids_{ids},
      ports_{stream(inputs.plan, "ports")},
      memory_{memory},
      fleet_{memory.begin(inputs.view, state::key_of(*inputs.job), inputs.plan.order,
                          inputs.plan.nodes)},
      preemption_{inputs.view, fleet_, *inputs.job} {
    for (const auto& [id, note] : wanted_.notes) quota_.note(note);
    for (const auto& stop : wanted_.stops) {
        fleet_.stop(*stop.allocation);
        quota_.stop(stop);
    }
}

template <class Unneeded>
void Placer::release_rankings(Unneeded unneeded) {
    budget_.spend(rankings_.size());
    std::erase_if(rankings_, [&](const auto& entry) {
        if (!unneeded(entry.first)) return false;
        full_.erase(entry.second);
        spread_.remove(*entry.second);
        memory_.let_go_of(*entry.second);
        return true;
    });
}

void Placer::place_all() {
    for (const auto* list : {&wanted_.destructive, &wanted_.place}) {
        for (const auto& placement : *list) ++queued_[placement.group];
    }
    undecided_ = queued_;
    mint_ids(wanted_.destructive.size() + wanted_.place.size());
    replace_all();
    for (const auto& placement : wanted_.place) {
        if (budget_.is_spent()) return;
        if (!place(placement) && !place_earlier_version(placement)) refuse(placement);
        // The ranking for an allocation with volumes of its own serves no other allocation.
        release_rankings([](const RankingKey& key) { return !std::get<3>(key).empty(); });
    }
}

// A job may have thousands of groups, and a ranking holds something of every node.
void Placer::decided(const std::string& group) {
    ENSURE(undecided_[group] > 0);
    if (--undecided_[group] > 0) return;
    release_rankings([&](const RankingKey& key) { return std::get<2>(key) == group; });
}

// What one of them leaves free may be what another one lacks: they take turns as long as that
// helps.
void Placer::replace_all() {
    std::vector<const Placement*> waiting;
    for (const auto& placement : wanted_.destructive) waiting.push_back(&placement);
    std::size_t placed = waiting.size();
    while (placed > 0) {
        placed = std::erase_if(waiting, [&](const auto* one) { return place(*one); });
    }
    for (const auto* placement : waiting) refuse(*placement);
}

// In their order: what is placed one after the other then lies side by side in the state's tables.
void Placer::mint_ids(std::size_t count) {
    fresh_ids_.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
        fresh_ids_.push_back(Uuid::mint(inputs_.plan.wall, ids_));
    }
    std::ranges::sort(fresh_ids_, std::greater{});
}

std::string Placer::next_id() {
    ENSURE(!fresh_ids_.empty());
    const Uuid id = fresh_ids_.back();
    fresh_ids_.pop_back();
    return id.raw();
}

Placer::Source Placer::source_of(const Placement& placement) const {
    if (placement.kept_version) return {placement.kept_version, {}};
    Source source{inputs_.job, {}};
    if (wanted_.current && is_active(*wanted_.current))
        source.deployment_id = wanted_.current->id();
    return source;
}

bool Placer::may_rank(const GroupShape& shape) {
    const std::uint64_t past_events = fleet_.events().size() - fleet_.first_event();
    const auto job_wide =
        std::ranges::count(shape.distinct_properties, Scope::job, &DistinctProperty::scope);
    // A ranking for one allocation replays the events of its whole group.
    const auto replays =
        static_cast<std::uint64_t>(job_wide) + (shape.volume_suffix.empty() ? 0 : 1);
    return budget_.spend(fleet_.size() * steps_per_node(shape) +
                         fleet_.classes().size() * steps_per_class(shape) +
                         past_events * replays / 4) &&
           budget_.may_rank((rankings_.size() + 1) * fleet_.size());
}

// Null if the job has no such group, or if the budget is spent.
Ranking* Placer::ranking_of(const state::JobPtr& job, const Placement& placement) {
    if (budget_.is_spent()) return nullptr;
    const auto* group = state::indexed_group(job, placement.group);
    if (group == nullptr) return nullptr;
    // Canaries will replace the other allocations, so those must not push them to one side.
    const bool spreads_canaries =
        placement.canary && job->spreads_size() + group->spreads_size() > 0;
    const RankingKey key{job->create_index(), job->version(), placement.group,
                         volume_suffix_of(*group, placement.name), spreads_canaries};
    const auto known = rankings_.find(key);
    if (known != rankings_.end()) return known->second;
    GroupShape shape = shape_of(job, *group, inputs_.plan);
    find_volumes(shape, inputs_.view, placement.name);
    if (!may_rank(shape)) return nullptr;
    Ranking& ranking = memory_.ranking(std::move(shape), inputs_.plan);
    rankings_.emplace(key, &ranking);
    spread_.add(ranking, spreads_canaries);
    escaped_ = escaped_ || !ranking.shape().escaped.empty();
    if (classes_.size() > 1)
        classes_ = {std::make_shared<std::map<std::string, bool>>(class_eligibility())};
    classes_.push_back(ranking.share_class_eligibility());
    return &ranking;
}

std::map<std::string, bool> Placer::class_eligibility() const {
    std::map<std::string, bool> merged;
    for (const auto& classes : classes_) {
        for (const auto& [name, eligible] : *classes) merged[name] |= eligible;
    }
    return merged;
}

Wish Placer::wish_of(const Placement& placement, const Source& source) const {
    Wish wish;
    if (const auto& moved = placement.surge_for ? placement.surge_for : placement.previous)
        wish.preferred = Uuid::from_raw(moved->body.desired_transition().move_to());
    if (placement.previous == nullptr) return wish;
    const auto& previous = *placement.previous;
    if (previous.client_status == state::ClientStatus::failed ||
        state::is_unhealthy_surge(previous)) {
        SOMETIMES("scheduler.failed_node_avoided");
        wish.penalised.push_back(previous.node_id);
    }
    const auto tracker = previous.body.reschedule_tracker();
    for (const auto& event : tracker.events()) {
        wish.penalised.push_back(state::to_uuid(event.prev_node_id()));
    }
    const auto* group = state::indexed_group(source.job, placement.group);
    const bool stays = group != nullptr && keeps_disk(*group) && previous.job != nullptr &&
                       same_reach(*previous.job, *source.job);
    if (stays) wish.preferred = previous.node_id;
    return wish;
}

// Cut off, not ended: then one of the two is chosen. Not where that choice is made already.
bool Placer::may_come_back(const state::AllocationPtr& previous, const schema::Job& job) const {
    const bool is_outdated = previous->body.job_create_index() < job.create_index() ||
                             previous->body.job_version() < job.version();
    if (is_outdated || should_migrate(*previous)) return false;
    if (previous->client_status == state::ClientStatus::unknown) return true;
    const auto note = wanted_.notes.find(previous->id);
    return note != wanted_.notes.end() && note->second.client_status == "unknown";
}

std::optional<Choice> Placer::choose(Ranking& ranking, const Wish& wish) {
    // A node where it can start at once comes first, unless it has data on another one.
    if (wish.preferred) fleet_.release_stopping();
    auto choice = ranking.choose(wish, ports_);
    if (!choice && fleet_.release_stopping()) {
        SOMETIMES("scheduler.placed_behind_stopping");
        choice = ranking.choose(wish, ports_);
    }
    if (!choice && inputs_.plan.preemption && inputs_.plan.nodes.is_all())
        choice = make_room(ranking, wish);
    return choice;
}

// False where no node takes it.
bool Placer::place(const Placement& placement) {
    ENSURE(!placement.destructive || placement.previous != nullptr);
    const Source source = source_of(placement);
    Ranking* ranking = ranking_of(source.job, placement);
    if (ranking == nullptr || !budget_.spend(steps_per_placement(ranking->shape()))) return true;
    const bool stops_previous =
        placement.destructive ||
        (placement.reschedule && state::is_unhealthy_surge(*placement.previous));
    // What another version asks for, or what a replacement leaves free, is another question.
    if (full_.contains(ranking) && !stops_previous) return false;
    // A replacement may use the room of what it replaces.
    const auto* const replaced = stops_previous ? placement.previous.get() : nullptr;
    const QuotaGate::Request request{
        ranking->shape(),
        placement.name,
        {},
        state::role_of(*source.job, placement.canary, placement.surge_for != nullptr),
        replaced};
    if (!quota_.admits(request, nullptr)) return false;
    if (replaced != nullptr) fleet_.stop(*replaced);
    spread_.begin(placement);
    auto choice = choose(*ranking, wish_of(placement, source));
    if (!choice) without_node_.insert(placement.group);
    if (!choice && !stops_previous) full_.insert(ranking);
    if (choice && ranking->shape().asks_units() && !quota_.admits(request, &choice->units)) {
        without_node_.insert(placement.group);  // another node may have other cores or devices
        for (const auto& victim : choice->victims) fleet_.undo_evict(*victim);
        choice.reset();
    }
    if (!choice) {
        if (replaced != nullptr) fleet_.undo_stop(*replaced);
        spread_.end(placement, nullptr);
        return false;
    }
    spread_.end(placement, fleet_.node(choice->node));
    quota_.take(request, choice->units);
    has_placed_ = true;
    if (placement.destructive) {
        const auto& previous = placement.previous;
        const bool lost = is_cut_off(*previous, tainted_nodes(inputs_.view, {previous}));
        writer_.stop({previous, stopped_for_update, lost ? "lost" : "", {}});
    } else if (placement.reschedule && !may_come_back(placement.previous, *source.job)) {
        writer_.stop({placement.previous, "alloc was rescheduled because it failed", {}, {}});
    }
    write(placement, source, *ranking, std::move(*choice));
    --queued_[placement.group];
    decided(placement.group);
    return true;
}

// A replacement keeps the room of its own version, and the new one may need more.
bool Placer::place_earlier_version(const Placement& placement) {
    if (!placement.earlier_version || quota_.refusal(placement.group).empty()) return false;
    SOMETIMES("scheduler.quota_defers_new_version");
    Placement earlier = placement;
    earlier.kept_version = placement.earlier_version;
    return place(earlier);
}

// On the best of the nodes where lesser jobs can give way, as many of them as must.
std::optional<Choice> Placer::make_room(Ranking& ranking, Wish wish) {
    struct Option {
        std::uint32_t node;
        std::vector<state::AllocationPtr> victims;
        Score score;
        Ranking::Mean mean;
    };
    std::optional<Option> best;
    for (const std::uint32_t node : ranking.exhausted_nodes()) {
        constexpr std::uint64_t steps_for_victims = 20;
        if (!budget_.spend(steps_for_victims)) return std::nullopt;
        auto victims = preemption_.victims_on(node, ranking.shape());
        if (victims.empty()) continue;
        std::vector<std::int32_t> priorities;
        state::Usage freed;
        for (const auto& victim : victims) {
            priorities.push_back(victim->job->priority());
            freed += victim->usage;
        }
        const Score score = preemption_score(priorities);
        const auto mean = ranking.mean_after(node, freed, score, wish);
        if (best && !mean.better_than(best->mean)) continue;
        best = Option{node, std::move(victims), score, mean};
    }
    if (!best) return std::nullopt;
    for (const auto& victim : best->victims) fleet_.evict(*victim);
    wish.preferred = fleet_.id(best->node);
    auto choice = ranking.choose(wish, ports_);
    if (!choice) {
        for (const auto& victim : best->victims) fleet_.undo_evict(*victim);
        return std::nullopt;
    }
    // Nothing but a preemption has this component, and preemptions are few: noted in full.
    auto& metrics = choice->metrics.emplace(ranking.metrics());
    *metrics.mutable_placement_scores() = scores_of(ranking);
    schema::show_scores(metrics);
    metrics.clear_placement_scores();
    for (auto& meta : *metrics.mutable_score_meta_data()) {
        if (meta.node_id() != fleet_.node(best->node)->id()) continue;
        auto& pair = *meta.add_scores();
        pair.set_key("preemption");
        pair.set_value(to_double(best->score));
        meta.set_norm_score(to_double(best->mean.sum / best->mean.count));
    }
    preemption_.took(best->victims);
    choice->victims = std::move(best->victims);
    return choice;
}

// The group's explanation is that of the first one that found no place.
void Placer::refuse(const Placement& placement) {
    Ranking* const found = ranking_of(source_of(placement).job, placement);
    if (found == nullptr) return;
    Ranking& ranking = *found;
    // A quota that refuses this one may keep room for the next.
    if (quota_.refusal(placement.group).empty()) full_.insert(&ranking);
    const auto [failed, first] = failed_.try_emplace(placement.group);
    const std::int32_t earlier = first ? 0 : failed->second.coalesced_failures() + 1;
    // The quota may have refused the first one, and a later one with kept room lacks a node.
    const bool names_only_quota =
        failed->second.node_pool().empty() && !failed->second.quota_exhausted().empty();
    if ((first || names_only_quota) && without_node_.contains(placement.group))
        failed->second = ranking.metrics();
    if (std::string why = quota_.refusal(placement.group);
        !why.empty() && failed->second.quota_exhausted().empty())
        failed->second.add_quota_exhausted(std::move(why));
    failed->second.set_coalesced_failures(earlier);
    add_exhausted(failed->second, ranking.shape());
    if (placement.reschedule) writer_.note_failed_reschedule(placement.previous);
    decided(placement.group);
}

// What the group would have needed of those dimensions that ran out, task by task.
void Placer::add_exhausted(schema::AllocMetric& metrics, const GroupShape& shape) {
    const bool cpu = count_of(metrics.dimension_exhausted(), "cpu") > 0;
    const bool memory = count_of(metrics.dimension_exhausted(), "memory") > 0;
    if (count_of(metrics.dimension_exhausted(), "cores") > 0) {
        SOMETIMES("scheduler.cores_exhausted");
        for (const auto& request : shape.units.cores) {
            auto& resources = resources_of(metrics, request.task);
            resources.set_cores(capped_sum(resources.cores(), request.count));
        }
    }
    if (!cpu && !memory) return;
    for (const auto& task : shape.resources.tasks()) {
        auto& resources = resources_of(metrics, task.task());
        if (cpu) {
            resources.set_cpu(capped_sum(resources.cpu(), task.cpu().cpu_shares()));
        }
        if (memory) {
            resources.set_memory_mb(capped_sum(resources.memory_mb(), task.memory().memory_mb()));
        }
    }
}

void Placer::write(const Placement& placement, const Source& source, Ranking& ranking,
                   Choice choice) {
    const std::string id = next_id();
    const std::uint32_t node = choice.node;
    for (const auto& victim : choice.victims) {
        writer_.preempt(*victim, id);
        ++preempted_[placement.group];
    }
    const auto& shape = ranking.shape();
    if (is_like_others(placement, source, shape, choice)) {
        return add_to_batch(placement, source, ranking, id, choice);
    }
    schema::Allocation placed = whole(placement, source, ranking, std::move(choice));
    placed.set_id(id);
    auto& volumes = *placed.mutable_allocated_resources()->mutable_shared()->mutable_volumes();
    volumes = fleet_.bind(shape.dynamic_volumes, node).value_or(VolumeBindings{});
    for (schema::VolumeBinding& one : volumes) {
        if (one.is_sticky()) one.set_claim_id(Uuid::mint(inputs_.plan.wall, ids_).raw());
    }
    const state::Usage usage = shape.asks_cores() ? state::usage_of(placed) : shape.ask;
    fleet_.place(node, placement.group, usage, placed.allocated_resources());
    writer_.place(std::move(placed));
}

// Nothing tells it from the group's other new allocations but its node, number, ports and scores.
bool Placer::is_like_others(const Placement& placement, const Source& source,
                            const GroupShape& shape, const Choice& choice) const {
    if (has_compact_ports(shape, inputs_.plan) &&
        std::ranges::adjacent_find(choice.ports, std::not_equal_to{},
                                   &schema::PortMapping::host_ip) != choice.ports.end())
        return false;
    return inputs_.plan.batches && source.job == inputs_.job && !placement.canary &&
           placement.surge_for == nullptr && placement.previous == nullptr &&
           choice.victims.empty() && !shape.asks_units() && shape.volume_suffix.empty() &&
           shape.dynamic_volumes.empty();
}

void Placer::add_to_batch(const Placement& placement, const Source& source, Ranking& ranking,
                          const std::string& id, const Choice& choice) {
    OpenBatch& open = batches_[placement.group];
    if (open.batch == nullptr || open.metrics_version != ranking.metrics_version()) {
        schema::Allocation common = common_of(placement, source, ranking);
        common.set_name(source.job->id() + "." + placement.group);
        *common.mutable_allocated_resources() = ranking.shape().resources;
        open = {&writer_.add_batch(std::move(common)), ranking.metrics_version(), {}};
    }
    const std::array<std::uint32_t, noted_nodes_max> best = name_best(open, ranking.noted());
    const auto& node = *fleet_.node(choice.node);
    const GroupShape& shape = ranking.shape();
    const bool is_compact = has_compact_ports(shape, inputs_.plan);
    schema::add_to_batch(
        *open.batch, {.id = id,
                      .node_id = fleet_.raw_id(choice.node),
                      .node_name = node.name(),
                      .name_number = static_cast<std::uint32_t>(index_of(placement.name)),
                      .best = best,
                      .address = is_compact ? choice.ports.front().host_ip() : std::string_view{}});
    if (!shape.asks_ports())
        return fleet_.place(choice.node, placement.group, shape.ask, shape.resources);
    if (!is_compact) {
        return fleet_.place(choice.node, placement.group, shape.ask,
                            *open.batch->add_resources() = with_ports(shape, choice.ports));
    }
    std::vector<HeldPort> held;
    held.reserve(choice.ports.size());
    for (const schema::PortMapping& port : choice.ports) {
        open.batch->add_ports(port.value());
        held.push_back(
            {open.batch->nodes().rbegin()->address(), port.value(), port.ignore_collision()});
    }
    fleet_.place(choice.node, placement.group, shape.ask, held);
}

// By their numbers in the batch: those that were among the best for the last placement have one.
std::array<std::uint32_t, noted_nodes_max> Placer::name_best(OpenBatch& open,
                                                             const std::vector<NotedNode>& noted) {
    std::array<std::uint32_t, noted_nodes_max> best{};
    std::vector<NamedNode> named;
    named.reserve(noted.size());
    for (const NotedNode& one : noted) {
        const auto known = std::ranges::find_if(open.last_best, [&](const NamedNode& before) {
            return before.node.still(one.node, one.seated, one.scores.allocation_spread);
        });
        const std::uint32_t number =
            known != open.last_best.end()
                ? known->number
                : schema::add_scored(*open.batch, fleet_.raw_id(one.node), one.scores);
        best[named.size()] = number;
        named.push_back({one, number});
    }
    open.last_best = std::move(named);
    return best;
}

schema::PlacementScores Placer::scores_of(const Ranking& ranking) const {
    schema::PlacementScores scores;
    for (const NotedNode& one : ranking.noted()) {
        schema::add_scores(scores, fleet_.raw_id(one.node), one.scores);
    }
    return scores;
}

// What all new allocations of the group have, as the numbers stand now.
schema::Allocation Placer::common_of(const Placement& placement, const Source& source,
                                     Ranking& ranking) const {
    const std::int64_t now = inputs_.plan.wall.value();
    schema::Allocation common;
    common.set_namespace_(source.job->namespace_());
    common.set_eval_id(inputs_.evaluation.id());
    common.set_job_id(source.job->id());
    common.set_job_version(source.job->version());
    common.set_job_create_index(source.job->create_index());
    common.set_task_group(placement.group);
    *common.mutable_metrics() = ranking.metrics();
    common.set_desired_status("run");
    common.set_client_status("pending");
    common.set_deployment_id(source.deployment_id);
    common.set_create_time(now);
    common.set_modify_time(now);
    return common;
}

schema::Allocation Placer::whole(const Placement& placement, const Source& source, Ranking& ranking,
                                 Choice choice) const {
    const auto& node = *fleet_.node(choice.node);
    schema::Allocation placed = common_of(placement, source, ranking);
    placed.set_name(placement.name);
    placed.set_node_id(node.id());
    placed.set_node_name(node.name());
    *placed.mutable_allocated_resources() = with_ports(ranking.shape(), choice.ports);
    give_units(*placed.mutable_allocated_resources(), ranking.shape().units, choice.units);
    if (choice.metrics) {
        *placed.mutable_metrics() = std::move(*choice.metrics);
    } else {
        *placed.mutable_metrics()->mutable_placement_scores() = scores_of(ranking);
    }
    if (const state::AllocationPtr& old = placement.surge_for) {
        placed.set_surge_for(old->id.raw());
        if (placement.is_move && old->body.has_reschedule_tracker())
            *placed.mutable_reschedule_tracker() = old->body.reschedule_tracker();
    }
    if (placement.canary) placed.mutable_deployment_status()->set_canary(true);
    if (placement.previous != nullptr) {
        placed.set_previous_allocation(placement.previous->id.raw());
        const bool updated =
            placement.destructive && placement.previous->body.job_version() != placed.job_version();
        if (placement.reschedule) {
            SOMETIMES("scheduler.allocation_rescheduled");
            *placed.mutable_reschedule_tracker() =
                tracker_after(*placement.previous, inputs_.plan.wall);
        } else if (!updated && placement.previous->body.has_reschedule_tracker()) {
            // It moves on; a new version begins without the failures of the old one.
            *placed.mutable_reschedule_tracker() = placement.previous->body.reschedule_tracker();
            if (last_reschedule_failed(*placement.previous)) {
                SOMETIMES("scheduler.successor_of_failed_reschedule");
                placed.mutable_reschedule_tracker()->set_last_reschedule("ok");
            }
        }
    }
    for (const auto& victim : choice.victims) placed.add_preempted_allocations(victim->id.raw());
    return placed;
}

}  // namespace drover::scheduler
