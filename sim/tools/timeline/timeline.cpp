#include "sim/tools/timeline/timeline.hpp"

#include <numeric>

#include "engine/base/text.hpp"
#include "engine/schema/json_value.hpp"
#include "sim/run/narration/narrator.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using JsonList = schema::JsonValue::Array;

constexpr std::size_t note_bytes_max = 3'800'000;
constexpr std::size_t note_text_max = 2'000;
constexpr std::size_t ancestors_max = 500;
constexpr std::size_t fold_cells_max = 20'000;

std::int64_t microseconds_of(Duration time) { return time.count() / 1000; }
std::int64_t lane_of(std::optional<std::uint32_t> machine) {
    return machine ? std::int64_t{*machine} : -1;
}

// The JSON stands inside a script element, which a "<" could end.
std::string embedded_json(const schema::JsonValue& value) {
    std::string text;
    for (const char letter : schema::print_json(value))
        letter == '<' ? text += "\\u003c" : text += letter;
    return text;
}

// page/model.ts reads this layout.
std::string note_json(NoteId id, const RunNote& note) {
    JsonList causes;
    for (const NoteId cause : note.causes) causes.emplace_back(std::int64_t{cause});
    JsonList row{std::int64_t{id},
                 microseconds_of(note.at.time_since_epoch()),
                 std::string{note_kind_names[static_cast<std::size_t>(note.kind)]},
                 lane_of(note.machine),
                 lane_of(note.receiver),
                 microseconds_of(note.length),
                 clean_text(note.text, note_text_max),
                 causes};
    if (!note.table.empty()) row.insert(row.end(), {note.table, note.subject, note.job});
    return embedded_json(row);
}

std::vector<NoteId> by_importance(const std::vector<RunNote>& notes) {
    std::vector<NoteId> ancestors;
    std::vector<bool> is_ancestor(notes.size() + 1);
    if (!notes.empty() && notes.back().kind == RunNote::Kind::violation)
        ancestors.push_back(static_cast<NoteId>(notes.size()));
    for (std::size_t i = 0; i < std::min(ancestors.size(), ancestors_max); ++i) {
        if (is_ancestor[ancestors[i]]) continue;
        is_ancestor[ancestors[i]] = true;
        const auto& causes = notes[ancestors[i] - 1].causes;
        ancestors.insert(ancestors.end(), causes.begin(), causes.end());
    }
    std::vector<NoteId> order(notes.size());
    std::iota(order.rbegin(), order.rend(), 1);
    std::ranges::stable_sort(order, {}, [&](NoteId id) {
        return is_ancestor[id] ? RunNote::Kind::violation : notes[id - 1].kind;
    });
    return order;
}

}  // namespace

// The interval doubles whenever there are too many counters.
void TimelineWriter::fold(const RunNote& note) {
    const std::string kind =
        note.kind >= RunNote::Kind::message
            ? note.text
            : std::string{note_kind_names[static_cast<std::size_t>(note.kind)]};
    const auto slot = note.at.time_since_epoch() / interval_;
    ++folded_[{lane_of(note.machine), kind, slot}];
    if (folded_.size() <= fold_cells_max || slot == 0) return;
    interval_ *= 2;
    for (const auto& [key, count] : std::exchange(folded_, {}))
        folded_[{std::get<0>(key), std::get<1>(key), std::get<2>(key) / 2}] += count;
}

void TimelineWriter::add(RunNote note) {
    if (note.kind == RunNote::Kind::routine) return fold(note);
    notes_.push_back(std::move(note));
}

std::string TimelineWriter::finish(const std::string& name, std::optional<std::uint64_t> seed,
                                   Duration end, const std::vector<std::string>& machines) {
    std::string rows;
    for (const NoteId id : by_importance(notes_)) {
        if (rows.size() < note_bytes_max) {
            rows += (rows.empty() ? "" : ",\n") + note_json(id, notes_[id - 1]);
        } else {
            fold(notes_[id - 1]);
        }
    }
    JsonList cells;
    for (const auto& [key, count] : folded_)
        cells.emplace_back(JsonList{std::get<0>(key), std::get<1>(key), std::get<2>(key), count});
    const schema::JsonValue::Object folded{{"interval", microseconds_of(interval_)},
                                           {"cells", cells}};
    const schema::JsonValue::Object header{{"name", name},
                                           {"seed", seed ? std::to_string(*seed) : ""},
                                           {"end", microseconds_of(end)},
                                           {"machines", JsonList(machines.begin(), machines.end())},
                                           {"folded", folded}};
    constexpr std::string_view placeholder = "@RUN@";
    std::string html{timeline_template()};
    html.replace(html.find(placeholder), placeholder.size(),
                 "[" + embedded_json(header) + ",[" + rows + "]]");
    return html;
}

TimelinePage record_timeline(const Scenario& scenario, std::uint64_t seed,
                             const RunProgress& progress) {
    TimelineWriter writer;
    std::vector<std::string> machines;
    const auto collect = [&](World&, RunNote note) { writer.add(std::move(note)); };
    const auto conclude = [&](World& world) {
        world.part<Narrator>().conclude(world);
        for (Endpoint one = 0; one < world.hardware.size(); ++one)
            machines.emplace_back(world.machine_name(one));
    };
    RunReport report =
        run(scenario, seed,
            RunOptions{.progress = progress,
                       .add_parts = [&](Parts& parts) { parts.add(Narrator{collect}); },
                       .at_end = conclude});

    std::string html = writer.finish(scenario.name, seed, report.simulated, machines);
    return {std::move(report), std::move(html)};
}

}  // namespace drover::sim
