#include "sim/tools/replay/replay.hpp"

#include "engine/schema/node.pb.h"
#include "engine/schema/server.pb.h"
#include "sim/tools/replay/step_notes.hpp"

namespace drover::sim {
namespace {

namespace recording = io::recording;
using recording::Ending;

// Returns false at damage and at the end of the file, and notes which it was.
template <class Input>
bool read_step(recording::Reader& reader, recording::StepHead& head, std::vector<Input>& inputs,
               ReplayReport& report) {
    const auto record = reader.next();
    if (!record) {
        report.damage = record.error().message;
    } else if (!*record) {
        report.ending = Ending::cut_off;
    } else if (!recording::decode_step(**record, head, inputs)) {
        report.damage = "step " + std::to_string(report.steps + 1) + " is from another build";
    } else {
        report.ending = head.ending;
        return true;
    }
    return false;
}

template <class Input, class Effect, class Start>
Result<ReplayReport> replay_engine(recording::Reader& reader, Start start, std::string machine,
                                   const ReplayOptions& options) {
    const Instant began = start.now;
    auto engine = recording::start_engine(std::move(start));
    if (!engine) return tl::unexpected{engine.error()};
    ReplayReport report;
    report.machine = std::move(machine);
    StepNotes notes;
    recording::StepHead head;
    std::vector<Input> inputs;
    std::string buffer;
    for (std::uint64_t hash = 0; read_step(reader, head, inputs, report);) {
        report.last_step_differs = head.previous_hash != hash;
        if (report.last_step_differs) break;
        report.equal_steps = report.steps;
        if (head.ending != Ending::none || report.steps == options.last_step) break;
        ++report.steps;
        report.time = head.now - began;
        if (options.before_step) options.before_step(report.steps);
        std::vector<Effect> effects;
        engine->step(head.now, head.wall, inputs, effects);
        hash = recording::hash_effects(effects, buffer);
        if (!options.writes_timeline) continue;
        notes.begin_step(report.steps, report.time);
        notes.describe(*engine, inputs, effects);
    }
    if (report.steps == options.last_step) report.damage.clear();
    report.state = engine_state(*engine);
    if (options.writes_timeline) {
        report.timeline = notes.finish(
            report.machine, report.last_step_differs ? "the effects differ" : report.damage);
    }
    return report;
}

}  // namespace

Result<ReplayReport> replay(recording::Reader& reader, const ReplayOptions& options) {
    auto start = reader.next().and_then([](const auto& record) -> Result<recording::Start> {
        if (!record) return fail(Errc::corrupt, "the file ends inside step 0, the engine's start");
        return recording::decode_start(*record);
    });
    if (!start) return tl::unexpected{start.error()};
    if (auto* const own = std::get_if<recording::ServerStart>(&*start); own && own->config.self) {
        const std::string name = "server " + own->config.self->name();
        return replay_engine<server::Input, server::Effect>(reader, std::move(*own), name, options);
    }
    if (auto* const own = std::get_if<recording::ClientStart>(&*start); own && own->config.node) {
        const std::string name = "node " + own->config.node->name();
        return replay_engine<client::Input, client::Effect>(reader, std::move(*own), name, options);
    }
    return fail(Errc::corrupt, "the recording names no agent");
}

}  // namespace drover::sim
