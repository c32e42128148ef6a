// One group: sort its allocations, stop what is too many, and find out what is missing.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/scheduler/reconcile/reconcile_run.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/holding.hpp"

namespace drover::scheduler {
namespace {

AllocationSet chosen(const AllocationSet& from, const schema::DeploymentState* state) {
    AllocationSet set;
    if (state == nullptr) return set;
    for (const auto& raw : state->placed_canaries()) {
        const auto at = from.find(state::to_uuid(raw));
        if (at != from.end()) set.insert(*at);
    }
    return set;
}

std::size_t wanted_count(const schema::TaskGroup& group) {
    return group.has_count() ? static_cast<std::size_t>(group.count()) : 1;
}

// How little is lost where one has to go: who is not there goes before who is about to leave, and
// who leaves before who could stay.
int attachment(const AllocationSet& migrating, const state::AllocationRow& row) {
    if (migrating.contains(row.id)) return 1;
    const bool is_gone = row.client_status == state::ClientStatus::unknown ||
                         row.client_status == state::ClientStatus::failed ||
                         row.client_status == state::ClientStatus::lost;
    return is_gone ? 0 : 2;
}

constexpr const char* lost_with_node = "alloc is lost since its node is down";

}  // namespace

GroupRun::GroupRun(JobRun& job, const schema::TaskGroup& group, AllocationSet all)
    : job_{job},
      group_{group},
      name_{group.name()},
      count_{wanted_count(group)},
      desired_{job.result.desired[name_]},
      names_{job.inputs.key.id, name_, count_},
      all_{std::move(all)},
      first_stop_{job.result.stops.size()},
      first_destructive_{job.result.destructive.size()} {
    std::erase_if(all_, [this](const auto& one) {
        const state::AllocationPtr& row = one.second;
        if (state::is_surge(*row)) surges_.emplace(state::to_uuid(row->body.surge_for()), row);
        return state::is_surge(*row);
    });
    state_ = new_state(group_);
    if (job_.result.resumes) {  // a promotion holds for the version
        const auto* const earlier = find_state(*job_.old_deployment, name_);
        state_.set_promoted(earlier != nullptr && earlier->promoted());
    }
    if (!job_.result.current || job_.result.create) return;
    if (const auto* known = find_state(*job_.result.current, name_)) {
        state_ = *known;
        existing_ = true;
    }
}

bool GroupRun::run() {
    if (job_.inputs.batch) drop_old_batch();
    stop_superseded_canaries();
    classes_ = classify(all_, job_.inputs.tainted, job_.inputs.now);
    desired_.set_ignore(desired_.ignore() + classes_.ignore.size());
    settle_names();
    take_in_returned();
    reschedule_untainted();
    classes_.lost = together(std::move(classes_.lost), classes_.expiring);
    take_in_disconnecting();
    wait_for_stopping_clients();
    take_out_lost_canaries();
    expect_its_end();
    note_later();
    auto& stops = job_.result.stops;
    const auto stopped_before = std::ssize(stops);
    stop_surplus();
    if (job_.awaits_turn) {
        const auto is_surplus = [](const Stop& one) {
            return one.description == not_needed && !one.allocation->client_terminal();
        };
        stops.erase(std::remove_if(stops.begin() + stopped_before, stops.end(), is_surplus),
                    stops.end());
    }
    decide_updates();
    require_canaries();
    limit_ = update_limit();

    auto place = awaits_clients() ? std::vector<Placement>{} : missing_placements();
    if (!existing_) {
        state_.set_desired_total(state_.desired_total() + static_cast<std::int32_t>(place.size()));
    }
    const bool ready = !job_.paused && !job_.failed && !canarying();
    placed_ = place.size();
    if (ready) {
        place_all(std::move(place));
    } else {
        place_what_a_halted_deployment_allows(std::move(place));
        desired_.set_ignore(desired_.ignore() + destructive_.size());
    }
    migrate();
    choose_versions(!ready);
    if (ready) {
        replace_updated();
        replace_duplicates();
    }
    surge_moves();
    retry_surges();
    create_deployment();
    for (auto& one : placements_) job_.result.place.push_back(std::move(one));
    return is_complete();
}

// A group whose clients are still to stop by themselves waits as a whole.
bool GroupRun::awaits_clients() const {
    return !lost_later_.empty() || job_.inputs.awaited.contains(name_);
}

bool GroupRun::canarying() const { return state_.desired_canaries() != 0 && !state_.promoted(); }

bool GroupRun::of_this_version(const state::AllocationRow& row) const {
    return row.body.job_version() == job_.inputs.job->version() &&
           row.body.job_create_index() == job_.inputs.job->create_index();
}

// What an earlier version of a batch job has ended does not count for this one, unless the work is
// the same: then it is done.
void GroupRun::drop_old_batch() {
    std::map<std::uint64_t, std::uint64_t> newest;  // version that each index was last placed for
    for (const auto& row : job_.rows_by_group[name_]) {
        auto& version = newest[index_of(row->body.name())];
        version = std::max(version, row->body.job_version());
    }
    std::erase_if(all_, [&](const auto& entry) {
        const auto& row = *entry.second;
        const auto& job = *job_.inputs.job;
        if (row.body.job_version() >= job.version() || !row.terminal()) return false;
        const auto update = job_.inputs.updates.find(row.id);
        const bool is_same_work =
            update == job_.inputs.updates.end() || update->second != Update::destructive;
        const bool counts = is_same_work && row.client_status == state::ClientStatus::complete &&
                            newest[index_of(row.body.name())] == row.body.job_version();
        if (!counts) {
            SOMETIMES("scheduler.old_batch_work_dropped");
            desired_.set_ignore(desired_.ignore() + 1);
        }
        return !counts;
    });
}

void GroupRun::stop_superseded_canaries() {
    const auto& current = job_.result.current;
    AllocationSet superseded;
    const auto add_unpromoted = [&](const schema::Deployment& deployment) {
        const auto* state = find_state(deployment, name_);
        if (state != nullptr && !state->promoted()) {
            superseded = together(std::move(superseded), chosen(all_, state));
        }
    };
    if (job_.old_deployment) add_unpromoted(*job_.old_deployment);
    if (current && job_.failed) {
        SOMETIMES("scheduler.failed_deployment_reconciled");
        add_unpromoted(*current);
    }
    for (const auto& [id, row] : all_) {
        if (!is_canary(*row)) continue;
        // Their deployment may be gone, as after a purge.
        if (!current || row->body.deployment_id() != current->id()) {
            SOMETIMES("scheduler.canary_without_deployment");
            superseded.emplace(id, row);
        } else if (state_.promoted()) {  // it was not healthy then, and no promotion follows
            SOMETIMES("scheduler.canary_missed_promotion");
            superseded.emplace(id, row);
        }
    }
    job_.stop(superseded, not_needed);
    desired_.set_stop(desired_.stop() + superseded.size());
    all_ = without(std::move(all_), superseded);
    if (current && canarying()) trials_ = chosen(all_, find_state(*current, name_));
}

void GroupRun::settle_names() {
    const Contest contest{job_.inputs.batch, group_.disconnect().reconcile(), trials_,
                          job_.rows_by_group[name_]};
    // Their clients cannot say that they are gone.
    const AllocationSet disconnecting = classes_.disconnecting;
    for (const auto& rival : scheduler::settle_names(classes_, contest)) {
        settle(rival);
        if (rival.lot == RivalOutcome::waits && disconnecting.contains(rival.allocation->id)) {
            SOMETIMES("scheduler.waiting_rival_disconnects");
            note_unknown(rival.allocation);
        }
    }
}

void GroupRun::settle(const Rival& rival) {
    const auto& row = rival.allocation;
    switch (rival.lot) {
        case RivalOutcome::waits:
            SOMETIMES("scheduler.rival_waits");
            waiting_.emplace(row->id, row);
            desired_.set_ignore(desired_.ignore() + 1);
            return;
        case RivalOutcome::over:
            desired_.set_ignore(desired_.ignore() + 1);
            return;
        case RivalOutcome::lost:
            job_.result.stops.push_back({row, lost_with_node, "lost", {}});
            desired_.set_stop(desired_.stop() + 1);
            return;
        case RivalOutcome::superseded:
            SOMETIMES("scheduler.rival_superseded");
            return stop(row, not_needed);
        case RivalOutcome::outdone:
            SOMETIMES("scheduler.rival_stopped_on_reconnect");
            return stop(row, "alloc not needed due to disconnected client reconnect");
        case RivalOutcome::duplicate:
            duplicates_.emplace(row->id, row);
            return;
    }
}

RescheduleInputs GroupRun::reschedule_inputs() const {
    RescheduleInputs inputs;
    inputs.batch = job_.inputs.batch;
    inputs.now = job_.inputs.now;
    inputs.evaluation_id = job_.inputs.evaluation_id;
    inputs.looks = job_.inputs.looks;
    // A deployment that an earlier group of this plan has created has no members yet.
    if (job_.result.current && !job_.result.create && is_active(*job_.result.current)) {
        inputs.deployment = job_.inputs.deployment;
    }
    return inputs;
}

void GroupRun::reschedule_untainted() {
    const RescheduleInputs inputs = reschedule_inputs();
    auto found = reschedule(classes_.untainted, inputs);
    untainted_ = together(std::move(untainted_), found.untainted);
    reschedule_now_ = std::move(found.now);
    reschedule_later_ = std::move(found.later);

    // Those that migrate keep migrating; here only failures among them are of interest.
    const auto migrating = reschedule(classes_.migrate, inputs);
    reschedule_now_ = together(std::move(reschedule_now_), migrating.now);
    classes_.migrate = without(std::move(classes_.migrate), migrating.now);
    reschedule_later_.insert(reschedule_later_.end(), migrating.later.begin(),
                             migrating.later.end());
}

// A canary that has to leave makes room for another one, which require_canaries() names.
void GroupRun::take_out_lost_canaries() {
    const auto take_out = [&](AllocationSet& set, const char* why, const char* client_status) {
        for (const auto& [id, row] : trials_) {
            if (set.erase(id) == 0) continue;
            SOMETIMES("scheduler.canary_leaves_node");
            job_.result.stops.push_back({row, why, client_status, {}});
        }
    };
    take_out(classes_.migrate, stopped_for_migration, "");
    take_out(classes_.lost, lost_with_node, "lost");
    for (const auto& [id, row] : trials_) {
        if (untainted_.contains(id) || reschedule_now_.contains(id)) canaries_.emplace(id, row);
    }
}

// Groups that let a cut-off client stop its tasks by itself are given the time to do so.
void GroupRun::wait_for_stopping_clients() {
    for (const auto& [id, row] : classes_.lost) {
        const auto wait = state::time_to_stop_alone(*row);
        if (!wait) continue;
        WallTime since = job_.inputs.now;
        for (const auto& state : row->body.alloc_states()) {
            if (state.value() == "lost") since = WallTime{state.time()};
        }
        const WallTime over = since + *wait;
        if (over > job_.inputs.now) {
            SOMETIMES("scheduler.replacement_awaits_client_stop");
            lost_later_.push_back({row, over});
        }
    }
}

// Somebody has to look when the time of those is over that are out of reach.
void GroupRun::expect_its_end() {
    for (const auto* set : {&untainted_, &waiting_}) {
        for (const auto& [id, row] : *set) {
            const auto since = last_unknown(*row);
            const bool expires = row->client_status == state::ClientStatus::unknown &&
                                 since.has_value() && lost_after(*row) > Duration::zero();
            if (!expires) continue;
            const WallTime end = *since + lost_after(*row);
            if (!job_.inputs.looks.before(end)) unknown_later_.push_back({row, end});
        }
    }
}

// Evaluations for later, and the link to them in whatever is written about the allocation.
void GroupRun::note_later() {
    auto& result = job_.result;
    const auto link = [&](const std::map<Uuid, std::string>& ids,
                          const std::vector<RescheduleLater>& later) {
        for (const auto& one : later) {
            Note& note = result.notes[one.allocation->id];
            note.allocation = one.allocation;
            note.follow_up = ids.at(one.allocation->id);
        }
    };
    link(job_.follow_up(unknown_later_, "max-disconnect-timeout",
                        "created for delayed disconnect timeout"),
         unknown_later_);
    link(job_.follow_up(reschedule_later_, "alloc-reschedule", "created for delayed rescheduling"),
         reschedule_later_);
    const auto ids = job_.follow_up(lost_later_, "alloc-failure",
                                    "created for allocations that their client is to stop");
    job_.stop(classes_.lost, lost_with_node, "lost");
    if (!ids.empty()) {
        for (auto& one : result.stops) {  // these include the lost canaries
            if (const auto at = ids.find(one.allocation->id); at != ids.end())
                one.follow_up = at->second;
        }
    }
    desired_.set_stop(desired_.stop() + classes_.lost.size());
    desired_.set_reschedule_now(reschedule_now_.size());
    desired_.set_reschedule_later(reschedule_later_.size());
}

void GroupRun::stop(const state::AllocationPtr& row, const char* why) {
    job_.result.stops.push_back({row, why, {}, {}});
    desired_.set_stop(desired_.stop() + 1);
}

AllocationSet GroupRun::holders() const {
    AllocationSet all = untainted_;
    for (const auto* set : {&classes_.migrate, &classes_.lost, &reschedule_now_}) {
        all.insert(set->begin(), set->end());
    }
    return without(std::move(all), canaries_);
}

void GroupRun::stop_surplus() {
    auto turn = in_name_order(holders());
    // Who shares its name is the first to go.
    const std::size_t free = count_ > turn.size() ? count_ - turn.size() : 0;
    while (duplicates_.size() > free) {
        const auto last = std::prev(duplicates_.end());
        stop(last->second, not_needed);
        duplicates_.erase(last);
    }
    if (turn.size() > count_) {
        SOMETIMES("scheduler.group_scaled_down");
        std::stable_sort(turn.begin(), turn.end(), [&](const auto& a, const auto& b) {
            return attachment(classes_.migrate, *a) > attachment(classes_.migrate, *b);
        });
        const auto settled_end = std::ranges::find_if(
            turn, [&](const auto& row) { return attachment(classes_.migrate, *row) < 2; });
        // Canaries take the lowest names, and replace the allocations that have them.
        if (job_.inputs.survivors_first && trials_.empty())
            job_.inputs.survivors_first(group_.name(), {turn.begin(), settled_end});
        for (std::size_t i = count_; i < turn.size(); ++i) {
            const auto& row = turn[i];
            const bool is_told = classes_.lost.erase(row->id) > 0 || row->server_terminal() ||
                                 row->client_status == state::ClientStatus::complete;
            if (!is_told) stop(row, not_needed);
            for (auto* set : {&untainted_, &classes_.migrate, &reschedule_now_}) {
                set->erase(row->id);
            }
        }
    }
    for (const auto& [id, row] : holders()) names_.use(row->body.name());
}

void GroupRun::decide_updates() {
    const auto update_of = [&](const Uuid& id) {
        const auto known = job_.inputs.updates.find(id);
        return known == job_.inputs.updates.end() ? Update::none : known->second;
    };
    // An allocation that shares its name with a canary keeps its version until the promotion.
    std::set<std::string_view> on_trial;
    if (canarying()) {
        for (const auto& [id, row] : trials_) on_trial.insert(row->body.name());
    }
    for (const auto& [id, row] : untainted_) {
        Update update = update_of(id);
        const bool awaits_canary = on_trial.contains(row->body.name()) && !trials_.contains(id);
        if (update == Update::in_place && awaits_canary) update = Update::none;
        if (update == Update::destructive) destructive_.emplace(id, row);
        if (update == Update::in_place) {
            SOMETIMES("scheduler.updated_in_place");
            in_place_.emplace(id, row);
        }
        if (update == Update::none) desired_.set_ignore(desired_.ignore() + 1);
    }
    for (const auto& row : in_name_order(in_place_)) job_.result.in_place.push_back(row);
    // Else they would be outdated when they come back. Work that is done keeps its version,
    // because drop_old_batch() forgets it once its name has a newer one.
    std::set<std::string_view> done;
    for (const auto& [id, row] : untainted_) {
        if (row->client_status == state::ClientStatus::complete) done.insert(row->body.name());
    }
    for (const auto& [id, row] : waiting_) {
        if (done.contains(row->body.name())) continue;
        if (update_of(id) == Update::in_place) job_.result.in_place.push_back(row);
    }
    desired_.set_in_place_update(in_place_.size());
    if (!existing_) {
        state_.set_desired_total(
            static_cast<std::int32_t>(static_cast<std::size_t>(state_.desired_total()) +
                                      destructive_.size() + in_place_.size()));
    }
    if (canarying()) untainted_ = without(std::move(untainted_), canaries_);
}

void GroupRun::require_canaries() {
    const auto wanted = static_cast<std::size_t>(std::max(group_.update().canary(), 0));
    AllocationSet outdated = wanted > 0 ? destructive_ : AllocationSet{};
    for (const auto& [id, row] : classes_.migrate) {
        const auto update = job_.inputs.updates.find(id);
        if (update != job_.inputs.updates.end() && update->second == Update::destructive)
            outdated.emplace(id, row);
    }
    // Once a rollout has begun with canaries it needs them until their promotion, also while
    // everything of the version before is on its way to another node. One that began without them,
    // since nothing else ran, is not put on trial by somebody who comes back.
    const bool begins = !job_.result.current || job_.result.create;
    requires_canaries_ = has_update(group_) && canaries_.size() < wanted && !state_.promoted() &&
                         (canarying() || (begins && !outdated.empty()));
    if (!requires_canaries_) return;
    state_.set_desired_canaries(static_cast<std::int32_t>(wanted));
    if (job_.paused || job_.failed || awaits_clients()) return;
    NameSet taken, replaced;
    for (const auto& [id, row] : canaries_) taken.emplace(row->body.name());
    for (const auto& [id, row] : outdated) replaced.emplace(row->body.name());
    // The replacements of these keep their old version until the promotion.
    for (const auto& [id, row] : together(classes_.lost, reschedule_now_)) {
        if (!of_this_version(*row)) replaced.emplace(row->body.name());
    }
    const std::size_t missing = wanted - canaries_.size();
    // A canary that leaves passes on its name. Another name might be surplus after the promotion,
    // and a disconnected canary with the first name would be replaced again.
    std::vector<std::string> names;
    for (const auto& row : in_name_order(trials_)) {
        if (names.size() == missing || !taken.emplace(row->body.name()).second) continue;
        SOMETIMES("scheduler.canary_passes_on_name");
        names.emplace_back(row->body.name());
    }
    // Its replacement will have this version too, so a canary could not take over from it.
    for (const auto& [index, row] : forgotten()) {
        if (of_this_version(*row)) taken.emplace(row->body.name());
    }
    std::ranges::move(names_.next_canaries(missing - names.size(), taken, replaced),
                      std::back_inserter(names));
    desired_.set_canary(missing);
    SOMETIMES("scheduler.canaries_placed");
    for (auto& name : names) {
        Placement canary;
        canary.group = name_;
        canary.name = std::move(name);
        canary.canary = true;
        placements_.push_back(std::move(canary));
    }
}

std::size_t GroupRun::update_limit() const {
    if (!has_update(group_) || (destructive_.empty() && classes_.migrate.empty())) return count_;
    return free_steps();
}

// How many more allocations the rollout may have that are not healthy yet.
std::size_t GroupRun::free_steps() const {
    const auto most = static_cast<std::size_t>(group_.update().max_parallel());
    if (!job_.result.current || job_.result.create) return most;
    if (job_.paused || job_.failed || canarying()) return 0;
    std::size_t limit = most;
    for (const auto& [id, row] : untainted_) {
        if (row->body.deployment_id() != job_.result.current->id()) continue;
        const auto status = row->body.deployment_status();
        if (status.has_healthy() && !status.healthy()) {
            SOMETIMES("scheduler.unhealthy_halts_update");
            return 0;
        }
        if (!status.has_healthy() && limit > 0) --limit;
    }
    return limit;
}

Placement GroupRun::replacement_of(const state::AllocationPtr& allocation) const {
    Placement placement;
    placement.group = name_;
    placement.name = std::string{allocation->body.name()};
    placement.previous = allocation;
    // Only a rollout that still waits for its canaries has any.
    placement.canary = canarying() && trials_.contains(allocation->id);
    return placement;
}

// Those that are missed, by index: there was no room for another one at that moment.
std::map<std::uint64_t, state::AllocationPtr> GroupRun::forgotten() const {
    std::map<std::uint64_t, state::AllocationPtr> last;
    for (const auto& row : job_.rows_by_group[name_]) {
        // A canary had the name of another on purpose, and is asked for anew by itself.
        if (is_canary(*row)) continue;
        auto& newest = last[index_of(row->body.name())];
        if (!newest || state::held_name_later(*row, *newest)) newest = row;
    }
    std::erase_if(last, [](const auto& entry) { return !is_missed(*entry.second); });
    return last;
}

std::vector<Placement> GroupRun::missing_placements() {
    std::vector<Placement> place;
    for (const auto& row : in_name_order(reschedule_now_)) {
        place.push_back(replacement_of(row));
        place.back().reschedule = true;
    }
    for (const auto& row : in_name_order(classes_.lost)) place.push_back(replacement_of(row));
    const std::size_t existing = holders().size() + duplicates_.size();
    if (existing >= count_) return place;
    const auto before = forgotten();
    auto names = names_.next(count_ - existing);
    if (names.empty()) return place;
    // A halted deployment adds no new name, so what it has lost above the free ones keeps its own.
    const bool is_halted = job_.paused || job_.failed || canarying();
    auto above = is_halted ? before.upper_bound(index_of(names.back())) : before.end();
    const auto is_spare = [&](const state::AllocationPtr& row) {
        // A node that stops an allocation by itself reports it as complete.
        return (row->server_terminal() || row->client_status == state::ClientStatus::complete) &&
               !classes_.lost.contains(row->id);
    };
    for (auto& name : names) {
        if (const auto at = before.find(index_of(name)); at != before.end()) {
            SOMETIMES("scheduler.missed_allocation_replaced");
            place.push_back(replacement_of(at->second));
            continue;
        }
        while (above != before.end() && !is_spare(above->second)) ++above;
        if (above != before.end()) {
            if (canarying()) SOMETIMES("scheduler.high_name_kept_beside_canaries");
            if (!above->second->server_terminal()) SOMETIMES("scheduler.self_stopped_name_kept");
            place.push_back(replacement_of(above++->second));
            continue;
        }
        Placement placement;
        placement.group = name_;
        placement.name = std::move(name);
        place.push_back(std::move(placement));
    }
    return place;
}

}  // namespace drover::scheduler
