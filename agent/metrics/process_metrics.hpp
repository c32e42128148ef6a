// The process_* metrics that Prometheus's client libraries report for every program.
#pragma once

#include <string>

namespace drover::agent::metrics {

// In Prometheus's text format. A number that the kernel does not give is left out.
[[nodiscard]] std::string process_metrics_text();

}  // namespace drover::agent::metrics
