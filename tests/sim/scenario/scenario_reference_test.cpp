// Tests that docs/simulator/scenario-reference.md and the scenario reader agree on all keys, types
// and defaults. The test gets the reader's keys from its error for the key `help`, which lists the
// valid keys. In the page, a heading such as "### `load.job`" gives the path of a section in the
// file.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <set>

#include "engine/base/strings.hpp"
#include "sim/run/run.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/predicate.hpp"
#include "sim/scenario/targets.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/script/verbs/verbs.hpp"

namespace drover::sim {
namespace {

using Words = std::set<std::string>;
constexpr const char* nonsense = "zzzzzz";
constexpr const char* job_text = R"(hcl: "job \"x\" {\ntask \"t\" {\ndriver = \"exec\"\n}\n}")";

// ---- parsing the reference page

Words quoted_words(std::string_view text) {
    const auto parts = split(text, '`');
    Words words;
    for (std::size_t i = 1; i + 1 < parts.size(); i += 2) words.emplace(parts[i]);
    return words;
}

std::vector<std::string> cells_of(std::string_view row) {
    const auto parts = split(row, '|');
    std::vector<std::string> cells;
    for (std::size_t i = 1; i + 1 < parts.size(); ++i) cells.emplace_back(trimmed(parts[i]));
    return cells;
}

struct Row {
    std::string place;  // the heading above the row, without backquotes
    std::string kind;   // the title of the table's first column, such as "Key" or "Verb"
    std::vector<std::string> cells;
};

std::vector<Row> read_page() {
    std::vector<Row> rows;
    std::ifstream in{DROVER_SOURCE_DIR "/docs/simulator/scenario-reference.md"};
    std::string place, kind;
    bool inside = false;
    for (std::string line; std::getline(in, line);) {
        if (line.starts_with("#")) {
            place = line.substr(line.find(' ') + 1);
            std::erase(place, '`');
        }
        const auto cells = cells_of(line);
        if (!line.starts_with("|")) {
            inside = false;
        } else if (!inside) {
            kind = cells.at(0);
            inside = true;
        } else if (!cells.at(0).starts_with("-")) {
            rows.push_back({place, kind, cells});
        }
    }
    return rows;
}

const std::vector<Row>& page() {
    static const std::vector<Row> rows = read_page();
    return rows;
}

// Returns the quoted words in the first column of every table whose first column has the title
// `kind`.
Words words_of(std::string_view kind) {
    Words words;
    for (const Row& row : page()) {
        if (row.kind == kind) words.merge(quoted_words(row.cells[0]));
    }
    return words;
}

void expect_same(const std::string& what, const Words& page, const Words& reader) {
    for (const auto& word : reader)
        EXPECT_TRUE(page.contains(word)) << what << " `" << word << "` is missing in the page";
    for (const auto& word : page)
        EXPECT_TRUE(reader.contains(word))
            << what << " `" << word << "` is not known to the reader";
}

// ---- probing the scenario reader

// Returns the other keys that a section needs before the reader accepts the key under test. Some
// sections have several variants.
std::vector<std::string> companions_at(const std::string& place) {
    if (place.empty()) return {"format: sim/1, name: x"};
    if (place == "load.job") return {"id: x", "id: x, type: batch", "id: x, copies: 2", job_text};
    if (place == "load.job.tasks") return {"name: t"};
    if (place == "load.job.service") return {"check: 1s"};
    if (place == "load.client") return {"kind: cas-register"};
    if (place == "phases") return {"name: chaos", "name: liveness"};
    if (place == "swarm") return {"families: loss"};
    if (place == "world.net.far") return {"between: [1, 2]"};
    if (place == "timeline.shape") return {"kind: isolate"};
    if (place != "timeline") return {""};
    std::vector<std::string> steps{"do: partition, target: leader, at: 1s"};
    for (const Verb* verb : all_verbs())
        steps.push_back("do: " + std::string{verb->form.name} + ", at: 1s");
    return steps;
}

std::string without(const std::string& companions, const std::string& key) {
    std::string kept;
    for (std::size_t begin = 0; begin < companions.size();) {
        const auto end = std::min(companions.find(", ", begin), companions.size());
        const std::string one = companions.substr(begin, end - begin);
        if (!one.starts_with(key + ":")) kept += one + ", ";
        begin = end + 2;
    }
    return kept;
}

// Returns a scenario that has `key` in the section `place`. `kind` selects a variant from
// companions_at().
std::string file_with(std::string place, const std::string& key, const std::string& value,
                      std::size_t kind = 0) {
    std::string text = without(companions_at(place)[kind], key) + key + ": " + value;
    while (!place.empty()) {
        const auto dot = place.rfind('.');
        const std::string last = place.substr(dot == place.npos ? 0 : dot + 1);
        text = last == "timeline" ? "[{" + text + "}]" : "{" + text + "}";
        const bool needs_job_file = place == "load.job.tasks";
        place = dot == place.npos ? "" : place.substr(0, dot);
        text =
            without(needs_job_file ? job_text : companions_at(place)[0], last) + last + ": " + text;
    }
    return "{" + text + "}\n";
}

std::string answer(const std::string& text) {
    const auto scenario = read_scenario(text, "page.yaml");
    return scenario ? "" : scenario.error().message;
}

Words list_after(const std::string& message, const std::string& heading) {
    Words words;
    auto begin = message.find(heading);
    if (begin == message.npos) return words;
    for (begin += heading.size(); begin < message.size();) {
        const auto end = std::min(message.find(", ", begin), message.size());
        words.insert(message.substr(begin, end - begin));
        begin = end + 2;
    }
    return words;
}

// Maps each key that the reader accepts in a section to the variant of companions_at() that it
// needs.
std::map<std::string, std::size_t> keys_at(const std::string& place) {
    std::map<std::string, std::size_t> keys;
    for (std::size_t kind = 0; kind < companions_at(place).size(); ++kind) {
        const std::string error_text = answer(file_with(place, "help", "1", kind));
        const Words known = list_after(error_text, "known here: ");
        EXPECT_FALSE(known.empty()) << place << ": " << error_text;
        for (const auto& key : known) keys.try_emplace(key, kind);
    }
    return keys;
}

bool has_keys(const std::string& place, const std::string& key, std::size_t kind) {
    const std::string scalar = answer(file_with(place, key, nonsense, kind));
    const std::string mapping = answer(file_with(place, key, "{help: 1}", kind));
    return scalar.find("must be a mapping") != scalar.npos ||
           scalar.find("must be a list of steps") != scalar.npos ||
           mapping.find("known here") != mapping.npos ||
           mapping.find("needs the key") != mapping.npos;
}

// Collects the path of every section that has keys, such as "", "cluster" and "cluster.nodes".
void collect_places(const std::string& place, std::vector<std::string>& places) {
    places.push_back(place);
    for (const auto& [key, kind] : keys_at(place)) {
        if (key == "regions") continue;  // it has a page of its own
        if (has_keys(place, key, kind))
            collect_places(place.empty() ? key : place + "." + key, places);
    }
}

std::string heading_of(const std::string& place) {
    return place.empty() ? "Keys" : place == "timeline" ? "Steps" : place;
}

TEST(ScenarioReference, has_every_key_in_its_section) {
    std::vector<std::string> places;
    collect_places("", places);
    EXPECT_GT(places.size(), 25U);
    std::map<std::string, Words> described;
    for (const Row& row : page()) {
        if (row.kind == "Key") described[row.place].merge(quoted_words(row.cells[0]));
    }
    for (const auto& place : places) {
        Words known;
        for (const auto& [key, kind] : keys_at(place)) known.insert(key);
        expect_same(heading_of(place) + ": key", described[heading_of(place)], known);
        described.erase(heading_of(place));
    }
    for (const auto& [place, keys] : described)
        ADD_FAILURE() << "the reader knows no place `" << place << "`";
}

// Derives a key's type from the reader's error for an invalid value. Returns an empty string if the
// error does not reveal the type.
std::string type_of(const std::string& place, const std::string& key, std::size_t kind) {
    const std::string error_text = answer(file_with(place, key, nonsense, kind));
    if (error_text.empty()) return "text";
    if (error_text.find("neither true nor false") != error_text.npos) return "true or false";
    for (const char* const type : {"duration", "size", "chance", "rate", "distribution", "seeds"}) {
        if (error_text.find(std::string{type} + " \"zzzzzz\"") != error_text.npos) return type;
    }
    if (error_text.find("count \"zzzzzz\"") == error_text.npos) return "";
    const std::string huge = answer(file_with(place, key, "99999999999999999", kind));
    const auto bounds = huge.find("is not between ");
    if (bounds == huge.npos) return "number";
    std::string range = huge.substr(bounds + 15);
    return range.replace(range.find(" and "), 5, " to ");
}

TEST(ScenarioReference, gives_the_type_of_each_key) {
    for (const Row& row : page()) {
        if (row.kind != "Key") continue;
        const std::string place = row.place == "Keys"    ? ""
                                  : row.place == "Steps" ? "timeline"
                                                         : row.place;
        const auto keys = keys_at(place);
        for (const auto& key : quoted_words(row.cells[0])) {
            if (!keys.contains(key)) continue;
            const std::string type = type_of(place, key, keys.at(key));
            EXPECT_TRUE(type.empty() || row.cells.at(1) == type)
                << place << "." << key << " takes: " << type;
            const Words words =
                list_after(answer(file_with(place, key, "help", keys.at(key))), "; known: ");
            const bool has_its_own_table =
                key == "do" || key == "families" || place == "load.job.tasks";
            if (!words.empty() && !has_its_own_table && !row.cells[1].contains("condition"))
                expect_same(place + "." + key + ":", quoted_words(row.cells[1]), words);
        }
    }
}

bool equal(const Scenario& a, const Scenario& b) {
    const Checks &x = a.checks, &y = b.checks;
    return a.large == b.large && a.budget == b.budget && a.cluster == b.cluster &&
           a.world == b.world && a.swarm == b.swarm && a.jobs == b.jobs && a.clients == b.clients &&
           a.phases == b.phases && a.expect.verdict == b.expect.verdict && x.raft == y.raft &&
           x.digest == y.digest && x.durable == y.durable;
}

// Setting a key to its documented default must leave the parsed scenario unchanged or, if the
// default comes from the engine, the run's hash.
TEST(ScenarioReference, gives_the_default_of_each_key) {
    std::size_t count = 0;
    for (const Row& row : page()) {
        if (row.kind != "Key" || row.place == "Steps" || row.place.starts_with("timeline"))
            continue;
        const Words written = quoted_words(row.cells.at(2));
        if (written.size() != 1 || row.cells[2].front() != '`') continue;
        const std::string place = row.place == "Keys" ? "" : row.place;
        const std::string key = *quoted_words(row.cells[0]).begin();
        const std::size_t kind = keys_at(place).at(key);
        const auto with = read_scenario(file_with(place, key, *written.begin(), kind), "page.yaml");
        ASSERT_TRUE(with) << place << "." << key << ": " << with.error().message;
        // Build the same scenario without the key.
        std::string plain = file_with(place, nonsense, "1", kind);
        const auto begin = plain.find("zzzzzz: 1");
        plain.replace(begin, 9, "");
        const auto without_it = read_scenario(plain, "page.yaml");
        ASSERT_TRUE(without_it) << plain << without_it.error().message;
        const bool same = equal(*with, *without_it) ||
                          run(*with, 1, nullptr).hash == run(*without_it, 1, nullptr).hash;
        EXPECT_TRUE(same) << place << "." << key << " is not " << *written.begin();
        ++count;
    }
    EXPECT_GT(count, 80U);
}

std::vector<std::string> reference_cells(const Verb& verb) {
    constexpr std::array actors{"", "servers", "nodes", "servers, nodes"};
    std::string keys;
    for (const KeyForm& key : verb.form.keys)
        keys.append(keys.empty() ? "`" : ", `").append(key.name) += '`';
    return {"`" + std::string{verb.form.name} + "`",
            actors.at(static_cast<std::size_t>(verb.form.actors)), keys, std::string{verb.summary}};
}

TEST(ScenarioReference, has_the_line_of_every_verb) {
    std::multiset<std::vector<std::string>> lines;
    for (const Row& row : page()) {
        if (row.kind == "Verb") lines.insert(row.cells);
    }
    for (const Verb* verb : all_verbs()) {
        const auto cells = reference_cells(*verb);
        EXPECT_EQ(lines.erase(cells), 1U)
            << "the page needs this line once:\n| " << cells[0] << " | " << cells[1] << " | "
            << cells[2] << " | " << cells[3] << " |";
    }
    for (const auto& cells : lines) ADD_FAILURE() << "no verb has the line of " << cells.at(0);
}

TEST(ScenarioReference, has_every_target_family_and_condition) {
    Words targets, families, conditions;
    for (const auto& target : target_forms) targets.emplace(target.form);
    for (const auto& [word, family] : family_words) families.emplace(word);
    const std::map<FactArgument, std::string> arguments{
        {FactArgument::nothing, ""},         {FactArgument::mark, "(MARK)"},
        {FactArgument::job, "(JOB)"},        {FactArgument::server, "(N)"},
        {FactArgument::node, "(N)"},         {FactArgument::name, "(NAME)"},
        {FactArgument::release, "(RELEASE)"}};
    for (const auto& fact : fact_forms)
        conditions.insert(std::string{fact.name} + arguments.at(fact.about));
    expect_same("target", words_of("Target"), targets);
    expect_same("family", words_of("Family"), families);
    expect_same("condition", words_of("Condition"), conditions);
}

TEST(ScenarioReference, has_every_mark_and_check) {
    Words marks, decisions, checks;
    for (const auto& mark : mark_forms) (mark.decided ? decisions : marks).emplace(mark.name);
    for (const auto& check : check_forms) checks.emplace(check.name);
    expect_same("mark", words_of("Mark"), marks);
    expect_same("mark with a refusal", words_of("Decision"), decisions);
    expect_same("check", words_of("Check"), checks);
    for (const Row& row : page()) {
        if (row.kind != "Check") continue;
        const CheckForm* const check = find_form(check_forms, *quoted_words(row.cells[0]).begin());
        if (check == nullptr) continue;
        EXPECT_EQ(row.cells.at(1), "`" + std::string{word_of(class_words, check->verdict)} + "`")
            << check->name;
    }
}

}  // namespace
}  // namespace drover::sim
