// Runs a seed, and writes it as one self-contained HTML page.
#pragma once

#include <string>
#include <string_view>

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
    TimelineWriter();
    ~TimelineWriter();

    void add(RunNote note);
    // `machines` names the lanes.
    [[nodiscard]] std::string finish(const std::string& name, std::optional<std::uint64_t> seed,
                                     Duration end, const std::vector<std::string>& machines);

private:
    class FoldedEvents;
    std::vector<RunNote> notes_;
    std::unique_ptr<FoldedEvents> folded_;
};

// The build generates this from the files in page/. The run's data replaces its "@RUN@".
[[nodiscard]] std::string_view timeline_template();

}  // namespace drover::sim
