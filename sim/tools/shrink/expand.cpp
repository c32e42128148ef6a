#include "sim/tools/shrink/expand.hpp"

#include "sim/run/regions/federated_worlds.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/reader/job_source.hpp"
#include "sim/scenario/reader/regions_reader.hpp"
#include "sim/scenario/reader/yaml_document.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/script/faults/step_text.hpp"
#include "sim/script/faults/swarm.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// The key is the name of a region, or empty for a single cluster.
using Strikes = std::map<std::string, std::vector<Document>>;

class StrikeRecorder final : public Observer {
public:
    explicit StrikeRecorder(Strikes& strikes) : strikes_{&strikes} {}

    void swarm_struck(World& world, const std::string& step) override {
        const Duration at = world.now().time_since_epoch();
        if (at > world.scenario.phases.chaos) return;
        Document plain =
            Document::parse("{at: " + exact_seconds(at) + ", do: " + step + ", optional: true}");
        if (find_verb(world.scenario.verbs, plain.at("do").value)->form.takes("exclusive"))
            plain.at("exclusive").value = "false";
        (*strikes_)[std::string{world.trace.region()}].push_back(std::move(plain));
    }

private:
    Strikes* strikes_;
};

Strikes record_strikes(const Scenario& scenario, std::uint64_t seed) {
    Strikes strikes;
    (void)run(scenario, seed,
              RunOptions{.add_parts = [&](Parts& parts) { parts.add(StrikeRecorder{strikes}); },
                         .observes_all_regions = true,
                         .until = scenario.phases.chaos});
    return strikes;
}

// `document` is a whole scenario, or one of its regions.
void replace_strikes(Document& document, const Scenario& scenario,
                     const std::vector<Document>& strikes) {
    std::vector<Document>& steps = document.at("timeline", Document::Kind::list).children;
    steps.insert(steps.end(), strikes.begin(), strikes.end());
    Document kept{Document::Kind::list, "families"};
    for (const Family family : scenario.swarm.families) {
        if (!strikes_at_moments(family))
            kept.children.push_back({.value = std::string{word_of(family_words, family)}});
    }
    document.at("swarm").at("families") = kept;
    document.at("swarm").erase("stability");
    if (kept.children.empty() && !scenario.swarm.unlimited) document.erase("swarm");
    // One seed need not show all that the whole swarm must show.
    if (Document* const check = document.find("check")) check->erase("sometimes");
}

void expand_regions(Document& document, const Scenario& scenario, std::uint64_t seed) {
    const RegionsScenario& all = *scenario.regions;
    Strikes strikes = record_strikes(scenario, seed);
    for (std::size_t i = 0; i < all.regions.size(); ++i) {
        const RegionSpec& spec = all.regions[i];
        if (!spec.scenario.swarm.enabled) continue;
        Document& region = document.at("regions").children.at(i);
        if (region.find("swarm") == nullptr) region.children.push_back(*document.find("swarm"));
        replace_strikes(region, spec.scenario, strikes[spec.name]);
    }
    document.erase("swarm");
    if (!all.has_swarm) return;
    Document& federation = document.at("federation");
    federation.erase("swarm");
    std::vector<Document>& steps = federation.at("timeline", Document::Kind::list).children;
    for (const RegionStep& step : FederatedWorlds{all, seed}.drawn_steps())
        steps.push_back(Document::parse(drawn_step_yaml(step, all)));
}

}  // namespace

Document expand(const ScenarioFile& file, std::uint64_t seed) {
    Document scenario = Document::parse(file.text);
    scenario.erase("seeds");
    scenario.at("seed").value = std::to_string(seed);
    if (file.scenario.regions) {
        expand_regions(scenario, file.scenario, seed);
    } else if (file.scenario.swarm.enabled) {
        replace_strikes(scenario, file.scenario, record_strikes(file.scenario, seed)[""]);
    }
    return scenario;
}

std::string text_for_file(const Document& scenario, const std::string& from,
                          const std::string& to) {
    const YAML::Node moved = load_document(scenario.yaml());
    move_job_paths(moved, from, to);
    return Document::parse(YAML::Dump(moved)).yaml();
}

}  // namespace drover::sim
