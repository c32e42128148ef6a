#include "sim/tools/hunt/mutations.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <span>
#include <utility>

#include "sim/script/draw/step_kinds.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

// After these, the cluster recovers whatever its jobs are.
constexpr std::array harmless_families{
    "loss",      "dup",        "delay",       "reorder",         "partition",
    "pause",     "crash",      "agent-crash", "small-snapshots", "crash-after-append",
    "slow-disk", "slow-plans", "slow-steps",  "followers-plan",  "slow-cleanups"};
// A drawn timeline aims at a few jobs, also where an imported cluster has thousands.
constexpr std::size_t drawn_jobs_max = 4;

void replace_text(std::string& text, const std::string& from, const std::string& to) {
    if (const std::size_t at = text.find(from); at != std::string::npos)
        text.replace(at, from.size(), to);
}

class Mutator {
public:
    Mutator(const MutationInputs& inputs, Prng& prng)
        : in_{inputs},
          traits_{inputs.parent.traits},
          prng_{prng},
          variant_{inputs.parent.document, inputs.parent.scenario, inputs.converge} {}

    Document result() && {
        if (traits_.jobs.empty()) {
            variant_.seed = any_seed(prng_);
            if (variant_.rounds() == 1) add_family();
        } else if (in_.rare.round != 0 && in_.rare.round <= variant_.rounds() && percent(50)) {
            strike_rare_state();
        } else {
            variant_.seed = any_seed(prng_);
            if (variant_.steps.empty()) redraw_round();
            for (auto left = prng_.between(1, 3); left > 0; --left) edit();
        }
        while (variant_.steps.size() > Variant::steps_max)
            variant_.steps.erase(variant_.steps.begin() +
                                 static_cast<std::ptrdiff_t>(prng_.below(variant_.steps.size())));
        return variant_.finish();
    }

private:
    bool percent(std::uint64_t share) { return prng_.chance(share, 100); }
    template <class List>
    auto& one_of(List& list) {
        return list[prng_.below(list.size())];
    }
    std::uint32_t any_round() {
        return static_cast<std::uint32_t>(prng_.between(1, variant_.rounds()));
    }
    // Each order of magnitude is about equally likely.
    Duration any_delay(std::uint64_t most_ms) {
        return std::chrono::milliseconds{Drawer{Prng{prng_.next()}}.number(1, most_ms)};
    }
    // Rare bugs need several events at nearly the same time, so most times follow another step.
    RoundTime any_time() {
        if (!variant_.steps.empty() && percent(80)) {
            const RoundTime other = one_of(variant_.steps).time;
            return {other.round, other.at + any_delay(8'000)};
        }
        const std::uint32_t round = any_round();
        return {round, prng_.between(Duration{}, variant_.chaos[round - 1])};
    }

    void edit() {
        using Edit = void (Mutator::*)();
        static constexpr std::array<Edit, 12> edits{
            &Mutator::add_steps,    &Mutator::add_steps,    &Mutator::add_steps,
            &Mutator::redraw_round, &Mutator::add_round,    &Mutator::drop_rounds,
            &Mutator::race_step,    &Mutator::repeat_steps, &Mutator::take_steps,
            &Mutator::take_steps,   &Mutator::take_job,     &Mutator::take_world};
        (this->*one_of(edits))();
    }

    // ---- drawn steps

    // Returns the steps of one round, in order.
    std::vector<TimedDocument> draw_round() {
        std::vector<DrawnJob> jobs = traits_.jobs;
        if (jobs.size() > drawn_jobs_max) {
            jobs.clear();
            while (jobs.size() < drawn_jobs_max) jobs.push_back(one_of(traits_.jobs));
        }
        // These traits only invite steps, so any scenario of the newest level may have them.
        for (const char* const trait : {"quotas", "crowded"}) {
            if (!traits_.cluster.traits.contains("current") || !percent(15)) continue;
            for (DrawnJob& job : jobs) job.traits.emplace(trait);
        }
        const std::string text = draw_timeline(Drawer{Prng{prng_.next()}},
                                               in_.parent.scenario.verbs, traits_.cluster, jobs);
        // Parsing takes most of a mutation's time, so the later rounds are cut off first.
        return movable_steps(Document::parse(text.substr(0, text.find("  - {round: 2,"))));
    }

    // Adds a few neighbouring steps of one round, with their distances.
    void insert_some(std::span<const TimedDocument> steps, RoundTime time) {
        if (steps.empty()) return;
        steps = steps.subspan(prng_.below(steps.size()));
        steps = steps.first(std::min<std::size_t>(steps.size(), prng_.between(1, 5)));
        for (const TimedDocument& one : steps) {
            if (one.time.round != steps.front().time.round) return;
            variant_.steps.push_back(
                {{time.round, time.at + (one.time.at - steps.front().time.at)}, one.step});
        }
    }

    // The seed stays, so the run is the same as the parent's until the first new step.
    void strike_rare_state() {
        const RoundTime time{in_.rare.round, in_.rare.at + any_delay(3'000)};
        if (percent(70)) variant_.drop_rounds_after(time.round);
        insert_some(draw_round(), time);
    }

    void add_steps() {
        const RoundTime time = any_time();
        insert_some(draw_round(), time);
    }

    void fill_round(std::uint32_t round) {
        std::erase_if(variant_.steps,
                      [&](const TimedDocument& one) { return one.time.round == round; });
        for (TimedDocument& one : draw_round()) {
            one.time.round = round;
            variant_.steps.push_back(std::move(one));
        }
    }
    void redraw_round() { fill_round(any_round()); }
    void add_round() {
        if (variant_.rounds() >= Variant::rounds_max) return;
        variant_.chaos.emplace_back(1s);
        fill_round(variant_.rounds());
    }

    // ---- the parent's own steps

    void drop_rounds() { variant_.drop_rounds_after(any_round()); }
    void race_step() {
        const RoundTime time = any_time();
        if (!variant_.steps.empty()) one_of(variant_.steps).time = time;
    }
    void repeat_steps() {
        const RoundTime time = any_time();
        insert_some(movable_steps(in_.parent.document), time);
    }

    // ---- parts of the donor

    // A verb fits if the swarm of everything could have drawn it for this job.
    [[nodiscard]] bool fits(std::string_view verb, const DrawnJob& job) {
        if (kinds_.empty()) kinds_ = step_kinds(in_.parent.scenario.verbs);
        return std::ranges::any_of(kinds_, [&](const StepKind& kind) {
            return meets(job.traits, kind.needs) && std::string_view{kind.pattern}.contains(verb);
        });
    }

    // Returns the donor's steps that fit. Those for its job `theirs` then name the job `ours`, and
    // those for its other jobs are left out.
    std::vector<TimedDocument> donor_steps(const DrawnJob& theirs, const DrawnJob& ours) {
        const std::string holder = "holder(alloc=";
        std::vector<TimedDocument> kept;
        for (TimedDocument& one : movable_steps(in_.donor->document)) {
            bool is_kept = fits(one.step.text("do"), ours);
            for (Document& key : one.step.children) {
                if (key.key == "job") {
                    is_kept = is_kept && std::exchange(key.value, ours.id) == theirs.id;
                } else if (key.value.starts_with(holder)) {
                    is_kept = is_kept && key.value.starts_with(holder + theirs.id + "[");
                    replace_text(key.value, "=" + theirs.id, "=" + ours.id);
                }
                renumber(key.value, "node(", traits_.cluster.nodes);
                renumber(key.value, "server(", traits_.cluster.servers);
            }
            if (is_kept) kept.push_back(std::move(one));
        }
        return kept;
    }

    static void renumber(std::string& target, const std::string& kind, std::uint64_t count) {
        if (!target.starts_with(kind)) return;
        if (std::strtoull(target.c_str() + kind.size(), nullptr, 10) > count)
            target = kind + std::to_string(count) + ")";
    }

    [[nodiscard]] bool has_donor() const {
        return in_.donor != nullptr && !in_.donor->traits.jobs.empty();
    }

    void take_steps() {
        if (!has_donor()) return add_steps();
        const DrawnJob& theirs = one_of(in_.donor->traits.jobs);
        const DrawnJob& ours = one_of(traits_.jobs);
        const auto is_alike = [&](const char* trait) {
            return theirs.traits.contains(trait) == ours.traits.contains(trait);
        };
        if (!std::ranges::all_of(std::array{"finite", "counted", "current", "peers"}, is_alike))
            return add_steps();
        const RoundTime time = any_time();
        insert_some(donor_steps(theirs, ours), time);
    }

    // The donor's job comes with some of its steps. A job with a volume or a template needs the
    // clients of its own scenario.
    void take_job() {
        const Document* const theirs = has_donor() ? in_.donor->document.find("load") : nullptr;
        Document* const ours = variant_.document.find("load");
        if (theirs == nullptr || ours == nullptr || ours->kind != Document::Kind::list ||
            ours->children.size() > drawn_jobs_max * 2 ||
            in_.donor->traits.cluster.level != traits_.cluster.level)
            return;
        const DrawnJob& job = one_of(in_.donor->traits.jobs);
        const std::string header = "job \"" + job.id + "\"";
        for (Document item : theirs->children) {
            Document* const spec = item.find("job");
            Document* const hcl = spec != nullptr ? spec->find("hcl") : nullptr;
            if (hcl == nullptr || !hcl->value.starts_with(header) ||
                hcl->value.contains("volume") || hcl->value.contains("template"))
                continue;
            DrawnJob taken{
                job.id.substr(0, job.id.find('-')) + "-" + std::to_string(prng_.between(10, 99)),
                job.traits,
                {}};
            for (const std::string& trait : in_.donor->traits.cluster.traits)
                taken.traits.erase(trait);
            taken.traits.insert(traits_.cluster.traits.begin(), traits_.cluster.traits.end());
            replace_text(hcl->value, job.id, taken.id);
            spec->erase("at");
            spec->at("may_wait").value = "true";
            ours->children.push_back(std::move(item));
            const RoundTime time = any_time();
            return insert_some(donor_steps(job, taken), time);
        }
    }

    void take_world() {
        if (const Document* const world = has_donor() ? in_.donor->document.find("world") : nullptr)
            variant_.document.at("world") = *world;
    }

    void add_family() {
        Document& swarm = variant_.document.at("swarm", Document::Kind::map);
        Document& families = swarm.at("families", Document::Kind::list);
        if (families.kind == Document::Kind::scalar)
            families = {Document::Kind::list, "families", "", {{.value = families.value}}};
        for (int left = 2; left > 0; --left) {
            const std::string family = one_of(harmless_families);
            if (std::ranges::count(families.children, family, &Document::value) == 0)
                families.children.push_back({.value = family});
        }
    }

    const MutationInputs& in_;
    const ScenarioTraits& traits_;
    Prng& prng_;
    Variant variant_;
    std::vector<StepKind> kinds_;
};

}  // namespace

Document mutate(const MutationInputs& inputs, Prng& prng) {
    if (!inputs.parent.traits.is_fixed) return Mutator{inputs, prng}.result();
    Document same = inputs.parent.document;
    same.at("seed").value = std::to_string(any_seed(prng));
    return same;
}

}  // namespace drover::sim
