#include "sim/scenario/reader/step_keys.hpp"

#include <algorithm>

#include "engine/base/release.hpp"
#include "engine/state/features.hpp"
#include "sim/scenario/reader/references.hpp"
#include "sim/scenario/targets.hpp"
#include "sim/scenario/verb.hpp"

namespace drover::sim {
namespace {

Selector read_target(const YAML::Node& node, const VerbForm& form, const Scenario& scenario) {
    const std::string text = scalar_text(node, "a target");
    auto selector = parse_selector(text);
    if (!selector) throw ReadingError{position_of(node), selector.error().message};
    const std::string verb{form.name};
    if (selector->kind == Selector::Kind::site &&
        (form.actors == Actors::servers || form.actors == Actors::nodes)) {
        throw ReadingError{position_of(node),
                           verb +
                               " does not act on both servers and nodes; write "
                               "server(datacenter=NAME) or node(datacenter=NAME)"};
    }
    if (form.actors == Actors::servers && selector->means_nodes()) {
        throw ReadingError{position_of(node),
                           verb + " acts on servers, and " + text +
                               " is a node; write leader, follower, server(N) or random"};
    }
    if (form.actors == Actors::nodes && !selector->means_nodes()) {
        throw ReadingError{position_of(node),
                           verb + " acts on nodes, and " + text +
                               " is a server; write node(N), node(random), node(pool=NAME; N) "
                               "or holder(alloc=JOB[N])"};
    }
    check_target(scenario, *selector, position_of(node));
    return *selector;
}

PartitionShape read_shape_word(const StepInput& in, const std::string& word) {
    if (word == "isolate" || word == "split") return PartitionShape::split;
    if (word != "ring" && word != "bridge" && word != "groups") {
        in.refuse(
            "write ring, bridge, groups, isolate, split or {kind: asymmetric, from: …, to: …}");
    }
    if (in.section.has("from")) in.section.refuse("from", "this shape takes a target");
    if (word == "ring") return PartitionShape::ring;
    return word == "bridge" ? PartitionShape::bridge : PartitionShape::groups;
}

void read_shape_mapping(const StepInput& in, Section shape) {
    const std::string kind = shape.required_text("kind");
    (void)shape.choice("kind", {"isolate", "split", "asymmetric"});
    in.step.from = in.targets(shape, "from");
    in.step.to = in.targets(shape, "to");
    if (shape.has("target")) in.step.targets = in.targets(shape, "target");
    if (kind == "asymmetric" && (in.step.from.empty() || in.step.to.empty()))
        shape.refuse("kind", "asymmetric needs from and to");
    shape.finish();
}

}  // namespace

std::vector<Selector> StepInput::targets(Section& from, std::string_view name) const {
    std::vector<Selector> selectors;
    from.each(name, [&](const YAML::Node& item) {
        selectors.push_back(read_target(item, step.verb->form, scenario));
    });
    return selectors;
}

void StepInput::need(bool is_there, std::string_view what) const {
    if (is_there) return;
    throw ReadingError{step.position, section.path() + ": " + std::string{step.verb->form.name} +
                                          " needs " + std::string{what}};
}

PartitionShape read_shape(const StepInput& in) {
    if (in.section.has(in.key)) {
        const YAML::Node node = in.section.child(in.key);
        if (!node.IsScalar()) {
            read_shape_mapping(in, Section{node, in.section.path() + ".shape"});
        } else if (const auto shape = read_shape_word(in, node.Scalar());
                   shape != PartitionShape::split) {
            return shape;
        }
    }
    if (in.section.has("from")) {
        in.step.from = in.targets(in.section, "from");
        in.step.to = in.targets(in.section, "to");
        if (in.step.to.empty()) in.section.refuse("from", "a one-way partition needs to as well");
    }
    return PartitionShape::split;
}

Persist read_persist(const StepInput& in) {
    const auto& targets = in.step.targets;
    if (in.section.has(in.key) && !targets.empty() &&
        std::ranges::all_of(targets, &Selector::means_nodes))
        in.refuse("only servers have a disk that loses what was not synced");
    return read_word<persist_words>(in);
}

std::optional<std::string> read_step_release(const StepInput& in) {
    return read_release(in.section);
}

std::optional<std::uint32_t> read_level(const StepInput& in) {
    if (in.step[release_key] && in.section.has(in.key))
        in.refuse("a release implies its level; set either release or level");
    return read_optional_number<state::oldest_level, state::rehearsal_level>(in);
}

std::optional<std::string> read_release(Section& section) {
    const auto written = section.text("release");
    if (!written) return std::nullopt;
    if (*written == "HEAD" || *written == own_release) return std::string{};
    const auto is_part = [](char one) { return one == '.' || (one >= '0' && one <= '9'); };
    const bool is_number = std::ranges::all_of(*written, is_part) &&
                           std::ranges::count(*written, '.') == 2 && written->size() >= 5;
    if (!is_number)
        section.refuse("release", "write a release such as 0.2.0, or HEAD for this build");
    return written;
}

}  // namespace drover::sim
