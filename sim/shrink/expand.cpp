// See expand.hpp.
#include "sim/shrink/expand.hpp"

#include "sim/cluster/world.hpp"
#include "sim/faults/step_text.hpp"
#include "sim/faults/swarm.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/reader/job_source.hpp"
#include "sim/scenario/reader/yaml_document.hpp"
#include "sim/scenario/verbs.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace drover::sim {
namespace {

class StrikeRecorder final : public Observer {
public:
    explicit StrikeRecorder(std::vector<Document>& steps) : steps_{&steps} {}

    void swarm_struck(World& world, const std::string& step) override {
        const Duration at = world.now().time_since_epoch();
        if (at > world.scenario.phases.chaos) return;
        Document plain =
            Document::parse("{at: " + exact_seconds(at) + ", do: " + step + ", optional: true}");
        if (find_form(verb_forms, plain.at("do").value)->takes("exclusive"))
            plain.at("exclusive").value = "false";
        steps_->push_back(std::move(plain));
    }

private:
    std::vector<Document>* steps_;
};

void replace_strikes(Document& document, const Scenario& scenario, std::uint64_t seed) {
    std::vector<Document>& steps = document.at("timeline", Document::Kind::list).children;
    (void)run(scenario, seed,
              RunOptions{.add_parts = [&](Parts& parts) { parts.add(StrikeRecorder{steps}); },
                         .until = scenario.phases.chaos});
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

}  // namespace

Document expand(const ScenarioFile& file, std::uint64_t seed) {
    Document scenario = Document::parse(file.text);
    scenario.erase("seeds");
    scenario.at("seed").value = std::to_string(seed);
    if (file.scenario.swarm.enabled) replace_strikes(scenario, file.scenario, seed);
    return scenario;
}

std::string text_for_file(const Document& scenario, const std::string& from,
                          const std::string& to) {
    const YAML::Node moved = load_document(scenario.yaml());
    move_job_paths(moved, from, to);
    return Document::parse(YAML::Dump(moved)).yaml();
}

}  // namespace drover::sim
