#include "sim/tools/shrink/shrink.hpp"

#include <algorithm>
#include <sstream>

#include "sim/run/scenario_file.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/world/kernel/trace.hpp"

namespace drover::sim {
namespace {

// Any deletion shifts the timing of a run, so a race often returns only with another seed.
constexpr std::uint64_t seeds_max = 27;
// A timeline this short is easy to read, and not worth the runs with many seeds.
constexpr std::size_t few_steps = 5;

std::string without_numbers(const std::string& message) {
    std::istringstream words{message.substr(0, message.find('\n'))};
    std::string kept;
    for (std::string word; words >> word;) {
        if (word.find_first_of("0123456789") == std::string::npos) kept += word + " ";
    }
    return kept;
}

// Returns the end of the attribute or block that begins on the line at `begin`.
std::size_t end_of_statement(const std::string& hcl, std::size_t begin) {
    int depth = 0;
    for (std::size_t i = begin; i < hcl.size(); ++i) {
        if (hcl[i] == '{') ++depth;
        if (hcl[i] == '}' && --depth < 0) return begin;
        if (hcl[i] == '\n' && depth == 0) return i + 1;
    }
    return begin;
}

class Shrinker {
public:
    Shrinker(Shrunk failing, const ShrinkOptions& options)
        : best_{std::move(failing)}, options_{options} {}

    Shrunk result() && {
        seeds_ = seeds_max;
        if (options_.expanded) attempt({}, [&](Document& all) { all = *options_.expanded; });
        for (seeds_ = 1; seeds_ <= seeds_max && options_.goes_on(best_);) {
            const std::uint64_t before = accepted_;
            shrink_timeline();
            if (seeds_ == 1) simplify({});
            if (accepted_ == before && steps() <= few_steps) break;
            seeds_ = accepted_ == before ? seeds_ * 3 : 1;
        }
        best_.scenario.erase("seeds");
        best_.scenario.at("seed").value = std::to_string(best_.seed);
        return std::move(best_);
    }

private:
    using Path = std::vector<std::size_t>;

    static Document& follow(Document& root, const Path& path) {
        Document* node = &root;
        for (const std::size_t index : path) node = &node->children.at(index);
        return *node;
    }
    Document& current(const Path& path) { return follow(best_.scenario, path); }
    [[nodiscard]] std::size_t steps() const { return best_.scenario.count_items("timeline"); }

    // Keeps the edit if the scenario is still valid, and still fails in the same way.
    bool attempt(const Path& path, const std::function<void(Document&)>& edit) {
        if (!options_.goes_on(best_)) return false;
        Document candidate = best_.scenario;
        edit(follow(candidate, path));
        const std::string text = candidate.yaml();
        std::uint64_t& tried = seeds_tried_[fingerprint(text)];
        if (tried >= seeds_ || text == best_.scenario.yaml()) return false;
        const auto scenario = read_scenario(text, options_.file);
        if (!scenario || !check_jobs(*scenario)) return false;
        while (tried < seeds_ && options_.goes_on(best_)) {
            const std::uint64_t seed = best_.seed + tried++;
            Outcome outcome = options_.run(*scenario, seed);
            ++best_.runs;
            if (!outcome.is_like(best_.outcome)) continue;
            best_ = {std::move(candidate), seed, std::move(outcome), best_.runs};
            ++accepted_;
            return true;
        }
        return false;
    }

    // Deletes ever smaller runs of children, the last ones first.
    void delete_children(const Path& path) {
        for (auto chunk = std::ssize(current(path).children); chunk > 0; chunk /= 2) {
            for (auto end = std::ssize(current(path).children); end > 0; end -= chunk) {
                attempt(path, [&](Document& list) {
                    list.children.erase(
                        list.children.begin() + std::max<std::ptrdiff_t>(end - chunk, 0),
                        list.children.begin() + end);
                });
            }
        }
    }

    void shrink_timeline() {
        for (auto round = best_.scenario.count_items("phases") / 2; round > 0; --round)
            attempt({}, [&](Document& all) { delete_round(all, round); });
        for (const char* const list : {"timeline", "load", "jobs", "regions"})
            delete_items(list, {});
    }

    // Each region has its own lists, and so has the federation.
    void delete_items(std::string_view list, Path path) {
        if (current(path).kind == Document::Kind::list && current(path).key == list)
            return delete_children(path);
        const std::size_t children = current(path).children.size();
        for (path.push_back(0); path.back() < children; ++path.back()) delete_items(list, path);
    }

    // Deletes a chaos phase, its steps, and the rest beside it.
    static void delete_round(Document& all, std::size_t round) {
        auto& phases = all.at("phases").children;
        if (phases.size() < 4 || 2 * round > phases.size()) return;
        const auto first =
            phases.begin() + static_cast<std::ptrdiff_t>(round == 1 ? 0 : 2 * round - 3);
        phases.erase(first, first + 2);
        std::vector<Document> kept;
        for (Document& step : all.at("timeline", Document::Kind::list).children) {
            Document* const key = step.find("round");
            const std::uint64_t own = key == nullptr ? 1 : parse_count(key->value).value();
            if (own > round) key->value = std::to_string(own - 1);
            if (own != round) kept.push_back(std::move(step));
        }
        all.at("timeline").children = std::move(kept);
    }

    // A job without capacity, or a fault without an end, would fail with a correct engine too. Such
    // edits are made only if the failure is a broken invariant.
    [[nodiscard]] bool may_starve() const {
        return best_.outcome.verdict == Class::crash ||
               (best_.outcome.verdict == Class::safety && best_.outcome.check != "always");
    }

    void simplify(Path path) {
        const std::string key = current(path).key;
        const auto is_one_of = [&](std::initializer_list<std::string_view> keys) {
            return std::ranges::find(keys, key) != keys.end();
        };
        if (key == "budget" || (key == "nodes" && !may_starve())) return;
        const bool is_region = path.size() == 2 && current({path.front()}).key == "regions";
        if (path.empty() || is_region || key == "federation") {
            for (const char* const name : {"swarm", "world", "check"})
                attempt(path, [&](Document& section) { section.erase(name); });
        }
        if (is_one_of({"world", "knobs", "tasks", "families", "nodes", "servers", "check", "always",
                       "eventually"}) ||
            (key == "job" && may_starve()))
            delete_children(path);
        if (key == "hcl") delete_statements(path);
        if (is_one_of({"count", "servers", "copies"})) lower_number(path);
        if (is_one_of({"at", "for", "restart"})) round_time(path);
        const std::size_t children = current(path).children.size();
        for (path.push_back(0); path.back() < children; ++path.back()) simplify(path);
    }

    void delete_statements(const Path& path) {
        for (std::size_t begin = 0; begin < current(path).value.size();) {
            const std::string hcl = current(path).value;
            const std::size_t end = end_of_statement(hcl, begin);
            if (end > begin &&
                attempt(path, [&](Document& text) { text.value.erase(begin, end - begin); }))
                continue;
            begin = std::min(hcl.find('\n', begin), hcl.size()) + 1;
        }
    }

    void lower_number(const Path& path) {
        const std::uint64_t number = parse_count(current(path).value).value_or(0);
        for (const std::uint64_t lower : {std::uint64_t{1}, (number + 1) / 2, number - 1}) {
            if (lower > 0 && lower < number && set(path, std::to_string(lower))) return;
        }
    }

    void round_time(const Path& path) {
        const auto time = sim::parse_duration(current(path).value);
        if (!time || *time % std::chrono::seconds{1} == Duration{}) return;
        if (set(path, std::to_string(std::chrono::ceil<std::chrono::seconds>(*time).count()) + "s"))
            return;
        set(path,
            std::to_string(std::chrono::ceil<std::chrono::milliseconds>(*time).count()) + "ms");
    }

    bool set(const Path& path, const std::string& value) {
        return attempt(path, [&](Document& scalar) { scalar.value = value; });
    }

    Shrunk best_;
    const ShrinkOptions& options_;
    std::uint64_t seeds_{1};  // how many each candidate gets
    std::uint64_t accepted_{};
    std::map<std::uint64_t, std::uint64_t> seeds_tried_;  // by the fingerprint of a candidate
};

}  // namespace

bool Outcome::is_like(const Outcome& other) const {
    return verdict == other.verdict && check == other.check &&
           without_numbers(message) == without_numbers(other.message);
}

Shrunk shrink(Shrunk failing, const ShrinkOptions& options) {
    return Shrinker{std::move(failing), options}.result();
}

}  // namespace drover::sim
