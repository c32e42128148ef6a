#include "engine/control/backups/snapshot_schedule.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::control {
namespace {

constexpr std::int64_t ns_per_second = 1'000'000'000;
constexpr Duration snapshot_retry_delay = std::chrono::seconds{30};

}  // namespace

// Windows allows no colon in a file name.
std::string SnapshotSchedule::name_of(Second second) const {
    std::string time = schema::rfc3339_text(second * ns_per_second);
    std::ranges::replace(time, ':', '.');
    return rules_.prefix + time + ".snap";
}

std::optional<SnapshotSchedule::Second> SnapshotSchedule::second_of(const std::string& name) const {
    if (!name.starts_with(rules_.prefix)) return std::nullopt;
    std::string time =
        name.substr(rules_.prefix.size(), std::string_view{"2000-01-01T00.00.00Z"}.size());
    std::ranges::replace(time, '.', ':');
    const Second second = schema::from_rfc3339(time).value_or(0) / ns_per_second;
    return name_of(second) == name ? std::optional{second} : std::nullopt;
}

// Snapshots after the verified one are another leader's, or from a wrong clock. They do not count.
std::optional<SnapshotSchedule::Second> SnapshotSchedule::surplus(const Term& term) const {
    if (!term.verified || rules_.retain == 0 || term.stored.size() <= rules_.retain)
        return std::nullopt;
    const Second last_needed =
        *std::next(term.stored.begin(), static_cast<std::ptrdiff_t>(rules_.retain));
    return last_needed <= *term.verified ? std::optional{*term.stored.begin()} : std::nullopt;
}

// Saving comes before removing, so a store that forbids deletions still gets its snapshots.
std::optional<SnapshotWork> SnapshotSchedule::next_work(const Term& term, Instant now,
                                                        WallTime wall) const {
    using enum SnapshotWork::Kind;
    if (term.needs_list) return SnapshotWork{list, rules_.prefix};
    if (term.unverified) return SnapshotWork{verify, name_of(*term.unverified)};
    if (term.damaged) return SnapshotWork{remove, name_of(*term.damaged)};
    if (now >= term.save_at) {
        Second second = wall.value() / ns_per_second;
        while (term.stored.contains(second)) ++second;
        return SnapshotWork{save, name_of(second)};
    }
    if (const auto oldest = surplus(term)) return SnapshotWork{remove, name_of(*oldest)};
    return std::nullopt;
}

// The work of an earlier leadership ends before the next one begins.
void SnapshotSchedule::step(Instant now, WallTime wall, bool leads,
                            std::vector<SnapshotEffect>& effects) {
    if (!leads) return term_.reset();
    if (in_flight_) return;
    if (!term_) term_ = Term{wall, now, now};
    if (now < term_->not_before) return;
    in_flight_ = next_work(*term_, now, wall);
    if (!in_flight_) return;
    effects.emplace_back(*in_flight_);
    if (in_flight_->kind == SnapshotWork::Kind::save)
        term_->save_at = saturating_add(now, rules_.interval);
}

// The last leader may have died before it verified the newest snapshot.
void SnapshotSchedule::take_list(Term& term, const std::vector<std::string>& names,
                                 WallTime wall) const {
    term.needs_list = false;
    term.stored.clear();
    for (const std::string& name : names) {
        if (const auto second = second_of(name)) term.stored.insert(*second);
    }
    const auto future = term.stored.upper_bound(wall.value() / ns_per_second + 1);
    if (term.verified || term.unverified || future == term.stored.begin() ||
        rules_.interval == Duration{})
        return;
    SOMETIMES("control.snapshot_inherited");
    term.unverified = *std::prev(future);
}

void SnapshotSchedule::finish(Instant now, WallTime wall,
                              const Result<std::vector<std::string>>& outcome,
                              std::vector<SnapshotEffect>& effects) {
    using enum SnapshotWork::Kind;
    const SnapshotWork work = std::exchange(in_flight_, std::nullopt).value_or(SnapshotWork{});
    if (!term_) return;
    Term& term = *term_;
    const Second second = second_of(work.name).value_or(0);
    if (work.kind == verify) term.unverified.reset();
    if (work.kind == remove) term.damaged.reset();
    if (!outcome) {
        constexpr std::array verbs{"list ", "save ", "verify ", "remove "};
        term.error = std::string{"cannot "} + verbs.at(static_cast<std::size_t>(work.kind)) +
                     work.name + ": " + outcome.error().message;
        effects.emplace_back(Report{Severity::error, term.error});
        if (work.kind == save || work.kind == verify) term.save_at = now;
        if (work.kind == verify && outcome.error().code == Errc::corrupt) term.damaged = second;
        term.not_before =
            now + (rules_.interval == Duration{} ? snapshot_retry_delay
                                                 : std::min(rules_.interval, snapshot_retry_delay));
        return;
    }
    if (work.kind == list) return take_list(term, *outcome, wall);
    if (work.kind == remove) term.stored.erase(second);
    if (work.kind == save) {
        term.unverified = second;
        term.needs_list = true;
    }
    if (work.kind != verify) return;
    term.verified = second;
    term.error.clear();
    // Only the name dates another leader's snapshot. The wall clock may have jumped since our own.
    const Duration age =
        std::clamp(wall - WallTime{second * ns_per_second}, Duration{}, rules_.interval);
    const Duration wait = term.save_at > now ? term.save_at - now : rules_.interval - age;
    // The pause lets the removals run even if a snapshot takes longer than the interval.
    term.save_at = rules_.interval == Duration{}
                       ? Instant::max()
                       : saturating_add(now, std::max<Duration>(wait, std::chrono::seconds{1}));
    effects.emplace_back(Report{Severity::info, "verified " + work.name});
}

std::optional<Instant> SnapshotSchedule::next_deadline() const {
    if (!term_ || in_flight_) return std::nullopt;
    if (term_->needs_list || term_->unverified || term_->damaged || surplus(*term_))
        return term_->not_before;
    if (term_->save_at == Instant::max()) return std::nullopt;
    return std::max(term_->save_at, term_->not_before);
}

std::optional<SnapshotStatus> SnapshotSchedule::status() const {
    if (!term_) return std::nullopt;
    const std::optional<Second>& newest = term_->verified;
    return SnapshotStatus{newest ? name_of(*newest) : "",
                          newest ? WallTime{*newest * ns_per_second} : term_->began,
                          term_->stored.size(), term_->error};
}

BrokenInvariant SnapshotSchedule::broken_invariant() const {
    if (term_ && in_flight_ && in_flight_->kind == SnapshotWork::Kind::remove &&
        second_of(in_flight_->name) == term_->verified)
        return "the newest verified snapshot is being removed";
    return std::nullopt;
}

}  // namespace drover::control
