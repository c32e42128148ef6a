// Reports a swarm's fault to the observers, in the words of the timeline step that has the same
// effect.
#pragma once

#include <set>
#include <string>

#include "sim/world/network/network.hpp"

namespace drover::sim {

// Returns a text such as "12.000000500s".
[[nodiscard]] std::string exact_seconds(Duration time);

class World;

// Returns ", KEY: 1500000ns".
[[nodiscard]] std::string time_key(std::string_view key, Duration time);
// Returns a target such as "server(1)" or "[server(1), node(3)]".
[[nodiscard]] std::string target_text(const World& world, const std::set<Endpoint>& machines);

void report_step(World& world, const std::string& verb_and_keys);
void report_step(World& world, std::string_view verb, Endpoint machine,
                 const std::string& keys = {});
void report_cut(World& world, const std::set<Endpoint>& from, const std::set<Endpoint>& to,
                bool one_way, Duration lasting);

}  // namespace drover::sim
