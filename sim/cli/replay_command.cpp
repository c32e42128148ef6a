// Implements `sim replay`.

#include <atomic>
#include <csignal>
#include <cstdio>
#include <iostream>

#include "engine/base/text.hpp"
#include "engine/schema/json_value.hpp"
#include "io/disk/whole_file.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/run/narration/table.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/tools/replay/replay.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t private_key_bytes_max = 1 << 16;
constexpr std::array ending_texts{"the recording continues", "the agent was stopped",
                                  "the recording reached max_bytes",
                                  "the agent died or still runs, so the last step has no hash"};

std::atomic<unsigned long long> replayed_step{0};

extern "C" void report_replay_crash(int /*signal*/) {
    std::fprintf(stderr, "sim: the engine crashed in step %llu\n", replayed_step.load());
    std::_Exit(exit_code(Class::crash));
}

void print_replay(const ReplayReport& report, const Arguments& arguments) {
    using Json = schema::JsonValue;
    const std::string end =
        report.last_step_differs
            ? "the effects of step " + std::to_string(report.steps) + " differ from the recording"
        : report.damage.empty() ? ending_texts.at(static_cast<std::size_t>(report.ending))
                                : report.damage;
    Table rows;
    Json::Array state;
    for (const StateLine& line : report.state) {
        if (!arguments.prints_state) break;
        rows.push_back({line.table, line.name, line.text});
        state.emplace_back(Json::Object{
            {"table", line.table}, {"id", line.id}, {"name", line.name}, {"state", line.text}});
    }
    if (arguments.json) {
        std::cout << schema::print_json(Json::Object{{"agent", report.machine},
                                                     {"steps", report.steps},
                                                     {"equal_steps", report.equal_steps},
                                                     {"time_ns", report.time.count()},
                                                     {"end", end},
                                                     {"state", std::move(state)}},
                                        true);
        return;
    }
    std::cout << table_text(rows) << escaped_for_terminal(report.machine) << ": "
              << report.equal_steps << " of " << report.steps << " steps have equal effects, in "
              << seconds(report.time) << "; " << end << "\n";
}

}  // namespace

int replay_command(const Arguments& arguments) {
    const std::string& file = arguments.files.front();
    const auto last = arguments.step.empty() ? UINT64_MAX : parse_count(arguments.step);
    if (!last) return usage_error("--step: " + last.error().message);
    const auto key = io::read_whole_file(arguments.key_file, private_key_bytes_max);
    if (!key) return usage_error("--key: " + key.error().message);
    auto reader = io::recording::Reader::open(file, *key);
    if (!reader) return usage_error(file + ": " + reader.error().message);
    for (const int signal : {SIGABRT, SIGSEGV}) std::signal(signal, report_replay_crash);
    Pace pace;
    const auto before_step = [&](std::uint64_t step) {
        replayed_step = step;
        if (pace.is_due()) std::cerr << "step " << step << ", " << reader->percent_read() << " %\n";
    };
    const auto report = replay(*reader, {*last, !arguments.timeline.empty(), before_step});
    if (!report) return usage_error(file + ": " + report.error().message);
    print_replay(*report, arguments);
    if (!arguments.timeline.empty() && !write_file(arguments.timeline, report->timeline))
        return exit_usage;
    if (report->last_step_differs) return exit_code(Class::nondeterministic);
    if (!report->damage.empty()) return exit_usage;
    if (arguments.step.empty() || report->steps == *last) return 0;
    return usage_error("--step " + arguments.step + ": the last step is " +
                       std::to_string(report->steps));
}

}  // namespace drover::sim
