#include "sim/tools/hunt/search.hpp"

#include <algorithm>

#include "sim/script/draw/draw.hpp"
#include "sim/tools/hunt/corpus_folder.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;
using Origin = Candidate::Origin;

// So many texts compete for one run.
constexpr std::size_t draws_per_run = 12, mutations_per_run = 4;
// Mutations of a few early draws would all be alike.
constexpr std::size_t entries_before_mutations = 20;
constexpr double fading = 0.8;
// In features per second. A file that finds nothing keeps this share, however cheap its runs are.
constexpr double yield_min = 0.2;
// A drawn job has short timers. A real one may back off for an hour, and then start a rollout.
constexpr Duration real_jobs_converge = 3h;

bool draws(const ScenarioFile& file) { return !file.scenario.swarm.draw.empty(); }

}  // namespace

Search::Search(const std::vector<ScenarioFile>& sources, std::uint64_t seed)
    : files_{sources}, prng_{seed} {
    for (const ScenarioFile& file : sources) {
        sources_.push_back({Document::parse(file.text)});
        sources_.back().document.erase("seeds");
    }
}

Corpus::Change Search::resume(CorpusEntry entry) {
    const ScenarioWords words = words_of(entry.scenario);
    novelty_.count_run(words);
    novelty_.learn_cost(words, entry.cost);
    const std::uint64_t id = id_of(entry.scenario);
    auto& replays = sources_.at(entry.source).replays;
    // A short hunt gets to only some of them, and the next one should take others.
    replays.insert(replays.begin() + static_cast<std::ptrdiff_t>(prng_.below(replays.size() + 1)),
                   id);
    const CorpusEntry name{entry.source, entry.scenario, {}, {}};
    Corpus::Change change = corpus_.offer(id, std::move(entry));
    if (!change.is_kept) change.removed.push_back(name);
    return change;
}

Result<ScenarioFile> Search::read(std::size_t source, const Document& scenario) const {
    const Scenario& own = files_[source].scenario;
    std::string text = scenario.yaml();
    auto read = read_scenario(text, own.file, own.regions ? nullptr : own.cluster.state);
    if (!read) return tl::unexpected{read.error()};
    if (const auto sound = check_jobs(*read); !sound) return tl::unexpected{sound.error()};
    return ScenarioFile{std::move(text), std::move(*read)};
}

std::optional<Parent> Search::parent_of(std::size_t source, const Document& scenario) const {
    auto file = read(source, scenario);
    if (!file) return std::nullopt;
    ScenarioTraits traits = traits_of(file->scenario);
    return Parent{scenario, std::move(file->scenario), std::move(traits)};
}

// Each file runs once. After that, its share of the time follows the features that it still finds.
std::size_t Search::choose_source() {
    std::vector<double> weights;
    for (const Source& source : sources_) {
        if (source.started == 0) return weights.size();
        const double seconds = std::max(source.seconds, 0.05);
        weights.push_back((source.found / seconds + yield_min) / seconds);
    }
    return choose_by_weight(weights, prng_);
}

// Returns the origin that is furthest behind its share of the time.
Origin Search::choose_origin(std::size_t source) const {
    const Source& own = sources_[source];
    const bool is_drawn = draws(files_[source]);
    if (own.started == 0) return is_drawn ? Origin::choice : Origin::seed;
    // A choice avoids costly draws, whose clients may do what no text shows. Plain seeds keep them.
    const int mutations = !is_drawn                                              ? 80
                          : corpus_.entries().size() >= entries_before_mutations ? 30
                                                                                 : 0;
    const std::array shares{
        std::pair{Origin::choice, is_drawn ? 50 : 0}, std::pair{Origin::mutation, mutations},
        std::pair{Origin::replay, own.replays.empty() ? 0 : 33}, std::pair{Origin::seed, 20}};
    const auto used = [&](const std::pair<Origin, int>& one) {
        return one.second == 0 ? Duration::max()
                               : own.spent[static_cast<std::size_t>(one.first)] / one.second;
    };
    return std::ranges::min(shares, {}, used).first;
}

Document Search::worthiest(std::vector<Document> candidates) const {
    std::vector<double> worths;
    for (const Document& one : candidates) worths.push_back(novelty_.worth(words_of(one)));
    return std::move(
        candidates[static_cast<std::size_t>(std::ranges::max_element(worths) - worths.begin())]);
}

std::vector<Document> Search::draws_of(std::size_t source, std::size_t count) {
    std::vector<Document> drawn;
    while (drawn.size() < count)
        drawn.push_back(Document::parse(draw_scenario(files_[source].scenario, any_seed(prng_))));
    return drawn;
}

Document Search::with_new_seed(std::size_t source) {
    if (draws(files_[source])) return std::move(draws_of(source, 1).front());
    const Scenario& scenario = files_[source].scenario;
    // A file pins a seed because that one reaches its race.
    const bool is_pinned = sources_[source].started == 0 && scenario.seed;
    Document document = sources_[source].document;
    document.at("seed").value = std::to_string(is_pinned ? *scenario.seed : any_seed(prng_));
    return document;
}

std::vector<Document> Search::mutations_of(std::size_t source) {
    const bool is_drawn = draws(files_[source]);
    const CorpusEntry* const entry = corpus_.choose(source, prng_);
    const CorpusEntry* const other = corpus_.choose(source, prng_);
    // The file itself stays a parent, so that the search does not settle on its first few steps.
    const bool takes_file = !is_drawn && (entry == nullptr || prng_.chance(1, 3));
    if (entry == nullptr && !takes_file) return {};
    const auto parent = parent_of(source, takes_file ? sources_[source].document : entry->scenario);
    const auto donor =
        other == nullptr || other == entry ? std::nullopt : parent_of(source, other->scenario);
    std::vector<Document> mutations;
    while (parent && mutations.size() < mutations_per_run) {
        const MutationInputs inputs{*parent, donor ? &*donor : nullptr,
                                    takes_file ? RoundTime{} : corpus_.choose_time(*entry, prng_),
                                    is_drawn ? Duration{} : real_jobs_converge};
        mutations.push_back(mutate(inputs, prng_));
    }
    return mutations;
}

Candidate Search::next() {
    Candidate candidate;
    candidate.source = choose_source();
    Source& source = sources_[candidate.source];
    std::erase_if(source.replays,
                  [&](std::uint64_t id) { return !corpus_.entries().contains(id); });
    candidate.origin = choose_origin(candidate.source);
    std::vector<Document> rivals;
    if (candidate.origin == Origin::choice) rivals = draws_of(candidate.source, draws_per_run);
    if (candidate.origin == Origin::mutation) rivals = mutations_of(candidate.source);
    if (candidate.origin == Origin::replay) {
        candidate.scenario = corpus_.entries().at(source.replays.front()).scenario;
        source.replays.pop_front();
    } else if (rivals.empty()) {
        candidate.origin = Origin::seed;
        candidate.scenario = with_new_seed(candidate.source);
    } else {
        candidate.scenario = worthiest(std::move(rivals));
    }
    ++source.started;
    novelty_.count_run(words_of(candidate.scenario));
    return candidate;
}

Corpus::Change Search::record(const Candidate& candidate, Duration cost, Features features) {
    const std::uint64_t id = id_of(candidate.scenario);
    Corpus::Change change;
    if (!features.empty()) {
        change =
            corpus_.offer(id, {candidate.source, candidate.scenario, cost, std::move(features)});
        novelty_.learn_cost(words_of(candidate.scenario), cost);
    } else if (corpus_.entries().contains(id)) {
        change.removed.push_back(corpus_.remove(id));
    }
    Source& source = sources_[candidate.source];
    source.spent[static_cast<std::size_t>(candidate.origin)] += cost;
    const double weight = source.seconds == 0 ? 1 : 1 - fading;
    source.found += weight * (static_cast<double>(change.new_features) - source.found);
    source.seconds += weight * (std::chrono::duration<double>{cost}.count() - source.seconds);
    return change;
}

}  // namespace drover::sim
