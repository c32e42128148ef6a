#include "sim/scenario/reader/assertion_reader.hpp"

#include "engine/base/strings.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/reader/timeline_reader.hpp"
#include "sim/scenario/scalars.hpp"

namespace drover::sim {
namespace {

// Removes " of START" from the end of the text. Returns the mark of that step, or an empty string
// for the phase liveness.
std::string take_start(std::string_view& time) {
    for (const std::string_view word : {" of ", " after "}) {
        const auto at = time.find(word);
        if (at == std::string_view::npos) continue;
        const std::string start{trimmed(time.substr(at + word.size()))};
        time = time.substr(0, at);
        if (start == "liveness") return {};
        return start.starts_with(step_mark) ? start : std::string{step_mark} + start;
    }
    return {};
}

// "P", "P within D", "P within D of START" or "P -> Q within D".
Assertion read_assertion(const YAML::Node& node) {
    const std::string text = scalar_text(node, "a condition");
    std::string_view rest = text;
    Duration within{};
    std::string since;
    if (const auto at = rest.rfind(" within "); at != std::string_view::npos) {
        std::string_view time = rest.substr(at + 8);
        since = take_start(time);
        const auto duration = sim::parse_duration(time);
        if (!duration) throw ReadingError{position_of(node), duration.error().message};
        within = *duration;
        rest = rest.substr(0, at);
    }
    std::optional<Predicate> premise;
    if (const auto arrow = rest.find("->"); arrow != std::string_view::npos) {
        premise = read_predicate(node, rest.substr(0, arrow));
        rest.remove_prefix(arrow + 2);
    }
    return {position_of(node), text, premise, read_predicate(node, rest), within, since};
}

}  // namespace

std::vector<Assertion> read_assertions(Section& section, std::string_view key) {
    std::vector<Assertion> assertions;
    section.each(key, [&](const YAML::Node& node) {
        const Assertion& one = assertions.emplace_back(read_assertion(node));
        const auto refuse_if = [&](bool is_wrong, const std::string& message) {
            if (is_wrong) throw ReadingError{one.position, message};
        };
        refuse_if(one.premise && key != "always", "\"->\" is for check.always only; write P && Q");
        refuse_if(one.within.count() != 0 && key == "sometimes",
                  "check.sometimes does not support \"within\"; leave it out");
        refuse_if(!one.since.empty() && key != "eventually",
                  "only check.eventually counts from a step; move the condition there, or write "
                  "mark(" +
                      one.since + ") -> P within D");
    });
    return assertions;
}

std::vector<Assertion> assertions_of_forced_sites(const YAML::Node& timeline,
                                                  const std::vector<Step>& steps) {
    std::vector<Assertion> assertions;
    for (std::size_t number = 0; number < timeline.size(); ++number) {
        const YAML::Node site = timeline[number]["site"];
        if (!site || steps[number].is_optional) continue;
        const std::string mark = "mark(probe.site." + site.Scalar() + ")";
        assertions.push_back({position_of(site),
                              mark + ", so the step on line " +
                                  std::to_string(steps[number].position.line) +
                                  " has forced nothing; add load that reaches the site",
                              std::nullopt, read_predicate(site, mark)});
    }
    return assertions;
}

}  // namespace drover::sim
