// Tests the corpus, the mutations and the search of `sim hunt`. tests/sim/cli/commands_test runs
// the command.
#include <gtest/gtest.h>

#include "sim/script/draw/draw.hpp"
#include "sim/tools/hunt/corpus_folder.hpp"
#include "sim/tools/hunt/search.hpp"
#include "tests/long_form.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

constexpr const char* hunted_shop = R"(format: sim/1
name: shop
cluster: {servers: 1, nodes: [{count: 2}]}
load:
  - job:
      hcl: |
        job "shop" {
          group "main" {
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {id: hold, at: 5s, do: hold-cluster, for: 2s}
  - {at: 8s, do: pause, target: node(1), optional: true}
phases: [{name: chaos, for: 10s}]
check: {always: ["nodes.up <= 2"]}
)";

ScenarioFile hunted_file(const std::string& text) {
    return {text, read_scenario(text, "hunted.yaml").value()};
}

Parent parent_from(const std::string& text) {
    Scenario scenario = hunted_file(text).scenario;
    ScenarioTraits traits = traits_of(scenario);
    return {Document::parse(text), std::move(scenario), std::move(traits)};
}

CorpusEntry entry_with(Duration cost, std::initializer_list<Feature> features) {
    CorpusEntry entry{.source = 0, .scenario = {}, .cost = cost, .features = {}};
    for (const Feature feature : features) entry.features[feature] = {};
    return entry;
}

TEST(HuntCorpus, KeepsOnlyWhatIsNewOrMuchCheaper) {
    Corpus corpus;
    EXPECT_EQ(corpus.offer(1, entry_with(4s, {10, 11})).new_features, 2U);
    EXPECT_FALSE(corpus.offer(2, entry_with(3s, {10, 11})).is_kept);
    EXPECT_TRUE(corpus.offer(3, entry_with(9s, {10, 12})).is_kept);
    const Corpus::Change cheaper = corpus.offer(4, entry_with(1s, {10, 11}));
    EXPECT_EQ(cheaper.new_features, 0U);
    ASSERT_EQ(cheaper.removed.size(), 1U);
    EXPECT_EQ(cheaper.removed.front().cost, 4s);
    EXPECT_EQ(corpus.entries().size(), 2U);
    EXPECT_EQ(corpus.features(), 3U);
}

TEST(HuntCorpus, StaysWithinItsLimit) {
    Corpus corpus;
    for (std::uint64_t id = 1; id <= Corpus::entries_max + 5; ++id)
        EXPECT_TRUE(corpus.offer(id, entry_with(1s, {id})).is_kept);
    EXPECT_EQ(corpus.entries().size(), Corpus::entries_max);
}

TEST(HuntCorpus, PrefersTheEntryWithRareFeatures) {
    Corpus corpus;
    corpus.offer(1, entry_with(1s, {10}));
    corpus.offer(2, entry_with(1s, {11}));
    for (std::uint64_t id = 3; id < 13; ++id) corpus.offer(id, entry_with(1s, {10}));
    Prng prng{1};
    int rare = 0;
    for (int i = 0; i < 100; ++i) rare += corpus.choose(0, prng)->features.contains(11) ? 1 : 0;
    EXPECT_GT(rare, 90);
}

TEST(HuntFeatures, TheObserverDoesNotChangeTheRun) {
    const Scenario scenario = hunted_file(hunted_shop).scenario;
    const CoveredRun covered = run_with_features(scenario, 1);
    EXPECT_EQ(covered.report.hash, run(scenario, 1, nullptr).hash);
    EXPECT_GT(covered.features.size(), 50U);
    EXPECT_EQ(parse_features(features_text(covered.features)).size(), covered.features.size());
}

TEST(HuntFeatures, ADrainShowsPairsOfStatesAtItsTime) {
    std::string drained = hunted_shop;
    drained.replace(drained.find("pause, target: node(1)"), 22, "drain, target: nodes");
    const Features before = run_with_features(hunted_file(hunted_shop).scenario, 1).features;
    int at_the_drain = 0;
    for (const auto& [feature, time] : run_with_features(hunted_file(drained).scenario, 1).features)
        at_the_drain += !before.contains(feature) && time.round == 1 && time.at >= 8s ? 1 : 0;
    EXPECT_GT(at_the_drain, 5);
}

TEST(HuntMutations, KeepWrittenStepsAndDropWrittenConditions) {
    const Parent parent = parent_from(hunted_shop);
    Prng prng{1};
    std::set<std::uint64_t> distinct;
    for (int i = 0; i < 30; ++i) {
        const Document mutated = mutate({parent}, prng);
        distinct.insert(id_of(*mutated.find("timeline")));
        const auto scenario = read_scenario(mutated.yaml(), "hunted.yaml");
        if (!scenario) continue;  // a drawn step may name a rack that the cluster lacks
        EXPECT_EQ(scenario->timeline.front().id, "hold");
        EXPECT_EQ(scenario->timeline.front().at, 5s);
        EXPECT_TRUE(scenario->checks.always.empty());
        EXPECT_TRUE(scenario->jobs.front().may_wait);
    }
    EXPECT_GT(distinct.size(), 20U);
}

TEST(HuntMutations, GetAnOperatorOnlyIfAStepEndsAWait) {
    const auto has_operator = [](const std::string& text) {
        Prng prng{1};
        return mutate({parent_from(text)}, prng).yaml().contains("wait-operator");
    };
    constexpr std::string_view hold = "hold-cluster, for: 2s";
    std::string ended = hunted_shop;
    ended.replace(ended.find(hold), hold.size(), "end-wait");
    EXPECT_TRUE(has_operator(ended));
    EXPECT_FALSE(has_operator(hunted_shop));
}

TEST(HuntMutations, LetADonorsJobWait) {
    const Parent parent = parent_from(hunted_shop);
    Prng prng{1};
    std::size_t taken = 0;
    for (int i = 0; i < 60; ++i) {
        const auto scenario = read_scenario(mutate({parent, &parent}, prng).yaml(), "hunted.yaml");
        if (!scenario) continue;
        taken += scenario->jobs.size() - 1;
        EXPECT_TRUE(std::ranges::all_of(scenario->jobs, &JobLoad::may_wait));
    }
    EXPECT_GT(taken, 0U);
}

TEST(HuntMutations, AddNoFaultThatCouldLoseTheRequestThatEndsAHold) {
    const Parent parent = parent_from(R"(format: sim/1
name: held
cluster: {servers: 1, nodes: [{count: 1}]}
load: [{job: {id: web}}]
timeline: [{at: 5s, do: hold-cluster}, {at: 9s, do: release-cluster}]
phases: [{name: chaos, for: 10s}, {name: liveness, converge: 1m}]
)");
    Prng prng{1};
    Document mutated = mutate({parent}, prng);
    mutated.erase("seed");
    EXPECT_EQ(mutated.yaml(), parent.document.yaml());
}

TEST(HuntMutations, OfDrawnScenariosAreValid) {
    const Scenario swarm =
        hunted_file("format: sim/1\nname: all\nswarm: {draw: everything}").scenario;
    Prng prng{1};
    Parent donor = parent_from(draw_scenario(swarm, 1));
    int tried = 0, invalid = 0;
    for (std::uint64_t seed = 2; seed <= (is_long_form() ? 300U : 20U); ++seed, ++tried) {
        Parent parent = parent_from(draw_scenario(swarm, seed));
        const Document mutated = mutate({parent, &donor, {1, 30s}}, prng);
        invalid += read_scenario(mutated.yaml(), "hunted.yaml") ? 0 : 1;
        donor = std::move(parent);
    }
    EXPECT_LE(invalid, tried / 10);
}

TEST(HuntNovelty, PrefersUnseenWordsAndCheapOnes) {
    const auto words = [](const std::string& client) {
        return words_of(Document::parse("load: [{client: {kind: " + client + "}}]"));
    };
    Novelty novelty;
    for (int i = 0; i < 5; ++i) {
        for (const char* const client : {"watcher", "tenant"}) novelty.count_run(words(client));
        novelty.learn_cost(words("watcher"), 1s);
        novelty.learn_cost(words("tenant"), 10s);
    }
    EXPECT_GT(novelty.worth(words("watcher")), 2 * novelty.worth(words("tenant")));
    EXPECT_GT(novelty.worth(words("operator")), novelty.worth(words("watcher")));
}

TEST(HuntSearch, GivesLittleTimeToACheapFileThatFindsNothing) {
    const std::vector<ScenarioFile> files{hunted_file(hunted_shop), hunted_file(hunted_shop)};
    constexpr std::array<Duration, 2> costs{50ms, 1s};
    std::array<Duration, 2> spent{};
    Search search{files, 1};
    for (Feature next_feature = 0; spent[1] < 30s;) {
        const Candidate next = search.next();
        Features features;
        if (next.source == 1) features = {{++next_feature, {}}, {++next_feature, {}}};
        search.record(next, costs.at(next.source), std::move(features));
        spent.at(next.source) += costs.at(next.source);
    }
    EXPECT_LT(spent[0], 10s);
}

TEST(HuntSearch, MutatesAFileAndReachesMoreThanItsSeeds) {
    const std::vector<ScenarioFile> files{hunted_file(hunted_shop)};
    Search search{files, 1};
    std::size_t by_mutations = 0, by_later_seeds = 0;
    for (int i = 0; i < 6; ++i) {
        const Candidate next = search.next();
        const auto file = search.read(next.source, next.scenario);
        if (!file) continue;
        CoveredRun covered = run_with_features(file->scenario, file->scenario.seed.value());
        ASSERT_EQ(covered.report.verdict, Class::pass) << covered.report.message << file->text;
        const Duration cost = covered.report.events * 10us;
        const std::size_t found =
            search.record(next, cost, std::move(covered.features)).new_features;
        if (i > 0)
            (next.origin == Candidate::Origin::seed ? by_later_seeds : by_mutations) += found;
    }
    EXPECT_GT(by_mutations, 2 * by_later_seeds + 20);
}

}  // namespace
}  // namespace drover::sim
