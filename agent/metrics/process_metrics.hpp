// The process_* metrics that Prometheus's client libraries report for every program.
#pragma once

#include <string>

namespace drover::agent::metrics {

// Returns the metrics in Prometheus's text format, and omits those that the kernel does not
// provide.
[[nodiscard]] std::string process_metrics_text();

}  // namespace drover::agent::metrics
