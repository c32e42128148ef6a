// See periodic.hpp.
#include "engine/control/watchers/periodic.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/periodic_launch.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/rules/children.hpp"
#include "engine/state/rules/future_times.hpp"
#include "engine/state/rules/holding.hpp"

namespace drover::control {
namespace {

constexpr std::int64_t ns_per_s = 1'000'000'000;
// Wall clocks jump: nobody sleeps longer than this towards a time that one of them names.
constexpr Duration sleep_max = std::chrono::minutes{1};
constexpr Duration retry_pause = std::chrono::seconds{1};

WallTime whole_seconds(WallTime time) { return WallTime{time.value() / ns_per_s * ns_per_s}; }

std::string periodic_child_id(const schema::Job& parent, WallTime launch) {
    return parent.id() + "/periodic-" + std::to_string(launch.value() / ns_per_s);
}

// A clock that was ahead may have used the id of this second. That child would not run again.
WallTime first_unused_second(const state::StateView& view, const schema::Job& parent,
                             WallTime launch) {
    for (Duration later{}; later < state::clock_tolerance; later += std::chrono::seconds{1}) {
        if (!view.job({parent.namespace_(), periodic_child_id(parent, launch + later)}))
            return launch + later;
    }
    return launch;
}

}  // namespace

schema::Job periodic_child(const schema::Job& parent, WallTime launch, WallTime now) {
    schema::Job child = parent;
    child.set_id(periodic_child_id(parent, launch));
    child.set_name(child.id());
    child.set_parent_id(parent.id());
    child.clear_periodic();
    child.clear_status();
    child.clear_status_description();
    child.clear_version_tag();
    child.set_stable(false);
    child.set_submit_time(now.value());
    return child;
}

void fill_launch(schema::JobRegistration& registration, const schema::Job& parent, WallTime launch,
                 const Mint& mint) {
    *registration.mutable_job() = periodic_child(parent, launch, mint.wall);
    *registration.mutable_evaluation() = new_evaluation(mint, registration.job(), "periodic-job");
    registration.set_periodic_launch_ns(launch.value());
}

bool has_running_launch(const state::StateView& view, const schema::Job& parent) {
    // A launch that was stopped or purged is dead before its tasks have ended.
    for (const state::AllocationPtr& row : state::ending_allocations(view.tables())) {
        if (row->job->parent_id() == parent.id() && row->job->namespace_() == parent.namespace_() &&
            state::may_still_run(view.tables(), *row))
            return true;
    }
    const auto children = state::children_of(view.tables(), state::key_of(parent));
    return std::any_of(children.begin(), children.end(), [&](const state::JobPtr& child) {
        if (child->status() == "pending" && !view.allocations_of(state::key_of(*child)).empty())
            SOMETIMES("control.finished_launch_pending_again");
        return child->status() != "dead";
    });
}

Periodic::Periodic(std::shared_ptr<const TimeZones> zones) : zones_{std::move(zones)} {}

void Periodic::take_over(const state::StateView& view, Moment moment) {
    // Below it, nothing may note when a job was launched.
    if (state::effective_level(view.feature_level()) < state::launches_level) return;
    for (const state::JobPtr& job : view.jobs()) watch(job, view, moment);
    look_at_next(moment);
}

void Periodic::changed(const schema::Entry& entry, const state::Changes& changes,
                       const state::StateView& after, Moment moment) {
    if (state::effective_level(after.feature_level()) < state::launches_level) return;
    if (entry.has_change_feature_level() || entry.has_restore_state()) {
        watched_.clear();
        due_.clear();
        flights_.clear();
        launching_.clear();
        return take_over(after, moment);
    }
    land(state::to_uuid(entry.request_id()), true);
    for (const state::JobPtr& row : changes.of<state::Jobs>()) {
        if (!row->has_periodic() && !watched_.contains(state::key_of(*row))) continue;
        const state::JobPtr stored = after.job(state::key_of(*row));
        if (stored) {
            watch(stored, after, moment);
        } else {
            forget(state::key_of(*row));
        }
    }
    for (const state::PeriodicLaunchPtr& launch : changes.of<state::PeriodicLaunches>()) {
        const state::JobPtr job = after.job({launch->namespace_(), launch->job_id()});
        if (job) watch(job, after, moment);
    }
    look_at_next(moment);
}

void Periodic::watch(const state::JobPtr& job, const state::StateView& view, Moment moment) {
    const state::JobKey key = state::key_of(*job);
    if (!cron::is_launched_by_time(*job)) return forget(key);
    const auto known = watched_.find(key);
    const state::PeriodicLaunchPtr noted = view.periodic_launch(key);
    // One that was registered before launches were noted begins as we first see it.
    WallTime launched = known != watched_.end() ? known->second.launched : moment.wall;
    const auto ignored = known != watched_.end() ? known->second.ignored : std::nullopt;
    if (noted && ignored != WallTime{noted->launch()}) launched = WallTime{noted->launch()};
    std::string config = job->periodic().SerializeAsString();
    if (known != watched_.end() && known->second.launched == launched &&
        known->second.config == config) {
        return;  // a launch that was left out, because another runs, stays so
    }
    forget(key);
    auto schedule = cron::Schedule::of(job->periodic(), zones_ ? *zones_ : TimeZones{});
    if (!schedule) return;  // it was registered by a server that knew more zones than this one
    Watched& watched =
        watched_.emplace(key, Watched{std::move(config), launched, std::move(*schedule)})
            .first->second;
    watched.ignored = ignored;
    if (!launching_.contains(key)) wait_after(key, watched, launched);
}

void Periodic::forget(const state::JobKey& job) {
    const auto known = watched_.find(job);
    if (known == watched_.end()) return;
    if (known->second.due) due_.erase({*known->second.due, job});
    watched_.erase(known);
}

void Periodic::wait_until(const state::JobKey& job, Watched& watched, std::optional<WallTime> due) {
    if (watched.due) due_.erase({*watched.due, job});
    watched.due = due;
    if (due) due_.insert({*due, job});
}

void Periodic::wait_after(const state::JobKey& job, Watched& watched, WallTime time) {
    watched.counted_from = time;
    latest_ = std::max(latest_, time);
    wait_until(job, watched, watched.schedule.next(time));
}

void Periodic::rewind(const state::StateView& view, Moment moment) {
    latest_ = {};
    for (auto& [job, watched] : watched_) {
        if (launching_.contains(job)) continue;  // it waits anew when its launch is decided
        if (state::is_in_future(watched.launched, moment.wall)) {
            SOMETIMES("control.launch_dated_in_future");
            const state::PeriodicLaunchPtr noted = view.periodic_launch(job);
            watched.ignored = noted ? WallTime{noted->launch()} : watched.launched;
            watched.launched = moment.wall;
        }
        if (state::is_in_future(watched.counted_from, moment.wall)) {
            wait_after(job, watched, moment.wall);
        }
        latest_ = std::max(latest_, watched.counted_from);
    }
    look_at_next(moment);
}

void Periodic::trust_notes_again(WallTime wall) {
    for (auto& [job, watched] : watched_) {
        if (!watched.ignored || state::is_in_future(*watched.ignored, wall)) continue;
        watched.launched = std::max(watched.launched, *watched.ignored);
        watched.ignored.reset();
        if (!launching_.contains(job)) wait_after(job, watched, watched.launched);
    }
}

bool Periodic::land(const Uuid& request, bool launched) {
    const auto flight = flights_.find(request);
    if (flight == flights_.end()) return false;
    const auto [job, launch] = flight->second;
    flights_.erase(flight);
    launching_.erase(job);
    const auto known = watched_.find(job);
    if (known == watched_.end()) return false;
    Watched& watched = known->second;
    // Below level 4 the state keeps a note that lies in the future.
    if (launched && watched.ignored) {
        SOMETIMES("control.launch_after_wrong_clock");
        watched.launched = launch;
    }
    // No launch is repeated, whatever the note says.
    if (launched) watched.launched = std::max(watched.launched, launch);
    wait_after(job, watched, watched.launched);
    return true;
}

void Periodic::look_at_next(Moment moment) {
    next_look_.reset();
    if (due_.empty()) return;
    const Duration wait = due_.begin()->first - moment.wall;
    next_look_ = moment.now + std::clamp<Duration>(wait, Duration::zero(), sleep_max);
}

void Periodic::refused(const Uuid& request, Instant now) {
    if (land(request, false)) next_look_ = now + retry_pause;
}

std::vector<EntryPtr> Periodic::work(const state::StateView& applied, Future& future, Moment moment,
                                     Prng& prng) {
    std::vector<EntryPtr> entries;
    const Moment last = std::exchange(last_work_, moment).value_or(moment);
    if (state::is_in_future(moment.wall, last.wall + (moment.now - last.now))) {
        SOMETIMES("control.clock_jumps_ahead");
        trust_notes_again(moment.wall);
    }
    if (state::is_in_future(latest_, moment.wall)) rewind(applied, moment);
    if (!next_look_ || moment.now < *next_look_) return entries;
    while (!due_.empty() && due_.begin()->first <= moment.wall) {
        const auto [due, key] = *due_.begin();
        Watched& watched = watched_.at(key);
        const state::JobPtr job = applied.job(key);
        // One due time is kept to the second; if there were more, one launch now makes up for all.
        const auto following = watched.schedule.next(due);
        const bool missed = following && *following <= moment.wall;
        WallTime launch = missed ? whole_seconds(moment.wall) : due;
        // The job's stop or purge may be in the log already, and a launch must not follow it.
        if (const state::JobPtr later = future.view(applied).job(key);
            !later || !cron::is_launched_by_time(*later)) {
            wait_after(key, watched, launch);
            continue;
        }
        if (job && job->periodic().prohibit_overlap() && has_running_launch(applied, *job)) {
            SOMETIMES("control.launch_would_overlap");
            wait_after(key, watched, launch);
            continue;
        }
        wait_until(key, watched, std::nullopt);
        if (!job) continue;
        launch = first_unused_second(applied, *job, launch);
        const Mint mint{moment.wall, prng};
        auto entry = new_entry(mint);
        fill_launch(*entry->mutable_register_job(), *job, launch, mint);
        seal(*entry);
        // The note of the launch that it brings along says when the next one is due.
        flights_.emplace(state::to_uuid(entry->request_id()), Flight{key, launch});
        launching_.insert(key);
        entries.push_back(std::move(entry));
    }
    look_at_next(moment);
    return entries;
}

}  // namespace drover::control
