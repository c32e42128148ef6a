// The process_* metrics that Prometheus's client libraries report for every program.
#pragma once

#include <string>

namespace drover::agent::metrics {

// Returns the metrics in Prometheus's text format, and omits those that the kernel does not
// provide.
[[nodiscard]] std::string process_metrics_text();

inline void add_process_metric(std::string& text, const std::string& name,
                               const std::string& value) {
    const std::string family = "process_" + name;
    text += "# HELP " + family + " " + family + "\n# TYPE " + family +
            (name.ends_with("_total") ? " counter\n" : " gauge\n") + family + " " + value + "\n";
}

}  // namespace drover::agent::metrics
