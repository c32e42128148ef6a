// Runs a seed, and writes it as one self-contained HTML page.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <tuple>

#include "sim/run/narration/note.hpp"
#include "sim/run/run.hpp"

namespace drover::sim {

struct TimelinePage {
    RunReport report;
    std::string html;
};

// The page stays under 5 MB. If the run has more events than fit, the least important and oldest
// ones are only counted.
[[nodiscard]] TimelinePage record_timeline(const Scenario& scenario, std::uint64_t seed,
                                           const RunProgress& progress = {});

// Collects notes in the order of their time, and writes the page.
class TimelineWriter {
public:
    void add(RunNote note);
    // `machines` names the lanes.
    [[nodiscard]] std::string finish(const std::string& name, std::optional<std::uint64_t> seed,
                                     Duration end, const std::vector<std::string>& machines);

private:
    void fold(const RunNote& note);

    std::vector<RunNote> notes_;
    // The events that are only counted, by lane, kind and interval.
    std::map<std::tuple<std::int64_t, std::string, std::int64_t>, std::int64_t> folded_;
    Duration interval_{std::chrono::seconds{1}};
};

// The build generates this from the files in page/. The run's data replaces its "@RUN@".
[[nodiscard]] std::string_view timeline_template();

}  // namespace drover::sim
