// See expand.hpp.
#include "sim/shrink/expand.hpp"

#include "sim/scenario/job_source.hpp"
#include "sim/scenario/yaml_document.hpp"

namespace drover::sim {

Document expand(const ScenarioFile& file, std::uint64_t seed) {
    Document scenario = Document::parse(file.text);
    scenario.erase("seeds");
    scenario.at("seed").value = std::to_string(seed);
    return scenario;
}

std::string text_for_file(const Document& scenario, const std::string& from,
                          const std::string& to) {
    const YAML::Node moved = load_document(scenario.yaml());
    move_job_paths(moved, from, to);
    return Document::parse(YAML::Dump(moved)).yaml();
}

}  // namespace drover::sim
