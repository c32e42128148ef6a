// The output of `sim run --json`.
#pragma once

#include "engine/schema/json_value.hpp"
#include "sim/run/sweep.hpp"

namespace drover::sim {

[[nodiscard]] schema::JsonValue sweep_json(const Scenario& scenario, const SweepReport& report);
// Prints the whole document.
void print_run_json(Class verdict, schema::JsonValue::Array sweeps);

}  // namespace drover::sim
