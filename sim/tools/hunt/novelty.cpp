#include "sim/tools/hunt/novelty.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>
#include <utility>

#include "engine/base/strings.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/tools/hunt/features.hpp"

namespace drover::sim {
namespace {

constexpr std::uint32_t slots = 1 << 18;
constexpr std::size_t samples_max = 512;
// A scenario has about five times as many pairs as words, and most pairs mean nothing.
constexpr double pair_weight = 0.05;
constexpr double learning_rate = 0.1;

std::uint32_t slot_of(Feature feature) {
    return static_cast<std::uint32_t>((feature >> 32) % slots);
}

// Leaves out blanks. A number keeps its value if it has one digit, and otherwise only its length.
std::string rounded_text(std::string_view text) {
    const auto is_digit = [&](std::size_t i) {
        return i < text.size() && text[i] >= '0' && text[i] <= '9';
    };
    std::string kept;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == ' ') continue;
        kept += is_digit(i) && (is_digit(i + 1) || is_digit(i - 1)) ? '#' : text[i];
    }
    return kept;
}

// A number keeps only its length, so a fault of minutes differs from one of seconds.
std::string masked_digits(std::string_view text) {
    std::string masked{text};
    std::ranges::replace_if(masked, [](char one) { return one >= '0' && one <= '9'; }, '#');
    return masked;
}

// A run also starts its cluster, and lets it converge.
double simulated_seconds(const ScenarioWords& scenario) {
    return 150 + std::chrono::duration<double>{scenario.chaos}.count();
}

class WordReader {
public:
    ScenarioWords read(const Document& scenario) && {
        visit(scenario, 0);
        for (auto* list : {&found_.words, &found_.pairs, &found_.cost_words}) {
            std::ranges::sort(*list);
            list->erase(std::ranges::unique(*list).begin(), list->end());
        }
        return std::move(found_);
    }

private:
    void visit(const Document& node, Feature parent) {
        if (node.key == "seed" || node.key == "budget" || node.key == "at") return;
        if (node.key == "hcl") return read_job(node.value);
        if (!node.text("do").empty()) return read_step(node);
        const Feature path = feature_of(parent, node.key, node.text("kind"));
        if (node.kind == Document::Kind::scalar)
            add_word(feature_of(path, rounded_text(node.value)));
        if (node.key == "client") add_cost_word(path);
        if (node.key == "servers") add_cost_word(feature_of(path, node.value, node.text("count")));
        if (node.kind == Document::Kind::list && node.children.size() > 2)
            add_cost_word(feature_of(path, std::bit_width(node.children.size())));
        if (node.text("name") == "chaos")
            found_.chaos += sim::parse_duration(node.text("for")).value_or(Duration{});
        for (const Document& child : node.children) visit(child, path);
    }

    void read_job(const std::string& hcl) {
        std::vector<Feature> blocks{0};
        std::vector<Feature>* lines = &job_lines_[""];
        for (const std::string_view line : split(hcl, '\n', EmptyParts::skip)) {
            const std::string text = rounded_text(line);
            if (text.starts_with("job\"")) {
                lines = &job_lines_[text.substr(4, text.find('"', 4) - 4)];
            } else if (text == "}") {
                if (blocks.size() > 1) blocks.pop_back();
            } else {
                add_word(feature_of(blocks.back(), text));
                lines->push_back(feature_of(blocks.back(), masked_digits(text)));
                if (text.ends_with('{')) blocks.push_back(feature_of(text));
            }
        }
    }

    void read_step(const Document& step) {
        const Feature verb = feature_of(step.text("do"));
        std::string job = rounded_text(step.text("job"));
        for (const Document& key : step.children) {
            if (key.key == "at" || key.key == "round") continue;
            add_word(feature_of(verb, key.key, masked_digits(key.value)));
            constexpr std::string_view holder = "holder(alloc=";
            if (key.value.starts_with(holder))
                job = rounded_text(
                    key.value.substr(holder.size(), key.value.find('[') - holder.size()));
        }
        found_.pairs.push_back(slot_of(feature_of(std::exchange(last_verb_, verb), verb)));
        for (const Feature line : job_lines_[job])
            found_.pairs.push_back(slot_of(feature_of(verb, line)));
    }

    void add_word(Feature word) { found_.words.push_back(slot_of(word)); }
    void add_cost_word(Feature word) { found_.cost_words.push_back(slot_of(word)); }

    ScenarioWords found_;
    std::map<std::string, std::vector<Feature>> job_lines_;
    Feature last_verb_{};
};

}  // namespace

ScenarioWords words_of(const Document& scenario) { return WordReader{}.read(scenario); }

Novelty::Novelty() : runs_(slots), shares_(slots) {}

double Novelty::log_cost(const std::vector<std::uint32_t>& words) const {
    double sum = mean_;
    for (const std::uint32_t word : words) sum += shares_[word];
    return sum;
}

double Novelty::worth(const ScenarioWords& scenario) const {
    double rarity = 0;
    for (const std::uint32_t word : scenario.words) rarity += 1.0 / (1 + runs_[word]);
    for (const std::uint32_t pair : scenario.pairs) rarity += pair_weight / (1 + runs_[pair]);
    return rarity / (std::exp(log_cost(scenario.cost_words)) * simulated_seconds(scenario));
}

void Novelty::count_run(const ScenarioWords& scenario) {
    for (const std::uint32_t word : scenario.words) ++runs_[word];
    for (const std::uint32_t pair : scenario.pairs) ++runs_[pair];
}

// This is one pass of normalized least mean squares over the latest runs.
void Novelty::learn_cost(const ScenarioWords& scenario, Duration cost) {
    samples_.push_back({scenario.cost_words, std::log(static_cast<double>(cost.count() + 1) /
                                                      simulated_seconds(scenario))});
    if (samples_.size() > samples_max) samples_.pop_front();
    mean_ = 0;
    for (const Sample& sample : samples_)
        mean_ += sample.log_cost / static_cast<double>(samples_.size());
    for (const Sample& sample : samples_) {
        const double error = sample.log_cost - log_cost(sample.words);
        for (const std::uint32_t word : sample.words)
            shares_[word] += static_cast<float>(learning_rate * error /
                                                static_cast<double>(sample.words.size()));
    }
}

}  // namespace drover::sim
