#include "sim/run/assertions.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "engine/state/view.hpp"
#include "sim/run/job_report.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr const char* start_hint =
    "\n  it was false from the start; to let the cluster start first, write time > 30s -> P";

// Returns a line with the value of each fact in the assertion.
std::string values_seen(const Facts& facts, const Assertion& assertion) {
    std::set<std::string> values = assertion.conclusion.values_in(facts);
    if (assertion.premise) values.merge(assertion.premise->values_in(facts));
    std::string text;
    for (const std::string& value : values) text += (text.empty() ? "\n  saw " : ", ") + value;
    return text;
}

// What is known of the jobs that a condition is about.
std::string tell_jobs(const World& world, const Predicate& condition) {
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr) return {};
    std::set<std::string> jobs;
    condition.each_fact([&](const FactForm& form, std::string_view argument) {
        if (form.about == FactArgument::job) jobs.emplace(argument);
    });
    std::string text;
    for (const auto& job : jobs) {
        const std::string told = tell_job(world, server->view(), job);
        if (!told.empty()) text += "\n  job " + job + ":" + told;
    }
    return text;
}

std::uint64_t step_marks(const World& world) {
    std::uint64_t count = 0;
    for (const auto& [name, times] : world.marks.all()) count += name.starts_with(step_mark);
    return count;
}

// Whether anything but the step of `mark` may have acted since that many steps had their marks.
bool has_other_faults(const World& world, std::uint64_t steps, const std::string& mark) {
    const auto goes_on = [&](const Step& step) {
        const std::string own = std::string{step_mark} + step.id;
        const std::string started = own + std::string{step_start};
        return step.every ||
               (started != mark && world.marks.count(started) > world.marks.count(own));
    };
    return world.scenario.swarm.enabled || step_marks(world) > steps ||
           std::ranges::any_of(world.scenario.timeline, goes_on);
}

}  // namespace

Assertions::Assertions(const Checks& checks)
    : checks_{&checks},
      unmet_since_(checks.always.size()),
      unmet_values_(checks.always.size()),
      sometimes_(checks.sometimes.size()),
      eventually_(checks.eventually.size()),
      since_step_(checks.eventually.size()) {}

Instant Assertions::now_of(const World& world) { return world.now(); }

void Assertions::look(World& world, const Facts& facts) {
    look_always(world, facts);
    for (std::size_t i = 0; i < sometimes_.size(); ++i) {
        if (!sometimes_[i]) sometimes_[i] = checks_->sometimes[i].conclusion.holds(facts);
    }
    for (std::size_t i = 0; i < eventually_.size(); ++i) {
        const Assertion& one = checks_->eventually[i];
        if (eventually_[i]) continue;
        if (!one.since.empty())
            look_since_step(world, facts, i);
        else if (healed_at_ && !is_overdue(world, one))
            eventually_[i] = one.conclusion.holds(facts);
    }
}

// A fault takes a while to show, so it proves nothing that the condition still holds at the step.
// It must turn true before the deadline, or hold from then on until something else happens.
void Assertions::look_since_step(World& world, const Facts& facts, std::size_t number) {
    const Assertion& one = checks_->eventually[number];
    std::optional<SinceStep>& since = since_step_[number];
    if (!since && facts.fact("mark", one.since) == 0) return;
    const bool holds = one.conclusion.holds(facts);
    if (!since) since = SinceStep{world.now() + one.within, holds, step_marks(world)};
    const bool held = std::exchange(since->holds, holds);
    if (world.now() <= since->deadline) {
        eventually_[number] = holds && !held;
    } else if (held && !holds && has_other_faults(world, since->steps, one.since)) {
        eventually_[number] = true;
    } else if ((!held || !holds) && !world.failure()) {
        world.fail("eventually", (held ? "the step showed only after the deadline: "
                                       : "has not come true in time: ") +
                                     one.text + values_seen(facts, one) +
                                     tell_jobs(world, one.conclusion));
    }
}

void Assertions::look_always(World& world, const Facts& facts) {
    for (std::size_t i = 0; i < checks_->always.size(); ++i) {
        const Assertion& one = checks_->always[i];
        std::optional<Instant>& since = unmet_since_[i];
        // It has been false up to this event, even if the event makes it true.
        const bool too_long = since && world.now() - *since > one.within;
        const bool unmet =
            (!one.premise || one.premise->holds(facts)) && !one.conclusion.holds(facts);
        if (unmet && (!since || too_long)) unmet_values_[i] = values_seen(facts, one);
        if ((too_long || (unmet && one.within.count() == 0)) && !world.failure()) {
            const bool is_from_start = since.value_or(world.now()) == Instant{};
            world.fail("always", "did not hold: " + one.text + unmet_values_[i] +
                                     tell_jobs(world, one.conclusion) +
                                     (is_from_start ? start_hint : ""));
        }
        since = unmet ? std::optional{since.value_or(world.now())} : std::nullopt;
    }
}

bool Assertions::is_overdue(const World& world, const Assertion& one) const {
    return healed_at_ && one.since.empty() && one.within.count() != 0 &&
           world.now() - *healed_at_ > one.within;
}

void Assertions::check_deadlines(World& world) const {
    for (std::size_t i = 0; i < eventually_.size(); ++i) {
        const Assertion& one = checks_->eventually[i];
        if (eventually_[i] || !is_overdue(world, one)) continue;
        world.fail("eventually",
                   "has not come true in time: " + one.text + values_seen(world, one) +
                       tell_jobs(world, one.conclusion));
    }
}

const Assertion* Assertions::false_now(const Facts& facts) const {
    for (const Assertion& one : checks_->eventually) {
        if (!one.conclusion.holds(facts)) return &one;
    }
    return nullptr;
}

void Assertions::check_end(World& world, const Facts& facts) const {
    const Assertion* const one = false_now(facts);
    if (one == nullptr) return;
    world.fail("eventually", "held for a while, but is false in the end: " + one->text +
                                 values_seen(facts, *one) + tell_jobs(world, one->conclusion));
}

std::string Assertions::outstanding(const World& world, bool in_full) const {
    for (std::size_t i = 0; i < eventually_.size(); ++i) {
        const Assertion& one = checks_->eventually[i];
        if (eventually_[i] || (!one.since.empty() && one.conclusion.holds(world))) continue;
        return "not yet true: " + one.text +
               (in_full ? values_seen(world, one) + tell_jobs(world, one.conclusion) : "");
    }
    return {};
}

}  // namespace drover::sim
