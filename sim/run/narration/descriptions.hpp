// Describes machines, stored objects, requests and log entries in one line each, with their names.
#pragma once

#include <string>
#include <vector>

#include "engine/schema/entry.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"

namespace drover::sim {

class World;

// One line of the cluster's state.
struct StateLine {
    std::string table;  // such as "allocations"
    std::string id, name, job, text;
    std::uint64_t modify_index{};
    std::vector<std::string> aliases{};  // by which the message of a check may refer to it
};

// Returns the nodes, jobs, deployments, evaluations, allocations, volume claims and variables that
// have changed after that index.
[[nodiscard]] std::vector<StateLine> state_lines(const state::StateView& view, std::uint64_t after);
// Returns the index of the last change to the table "claims" or "variables", and 0 for other
// tables.
[[nodiscard]] std::uint64_t last_data_change(const state::StateView& view, std::string_view table);
// Whether the object of a line from state_lines() still exists.
[[nodiscard]] bool is_stored(const state::StateView& view, const StateLine& line);
[[nodiscard]] StateLine machine_line(const World& world, std::uint32_t machine);

// Returns text such as "web.group[2] (1f3a09c2)".
[[nodiscard]] std::string allocation_label(const state::StateView& view, const Uuid& id);
[[nodiscard]] std::string request_text(const state::StateView& view,
                                       const schema::Request& request);
[[nodiscard]] std::string entry_text(const state::StateView& view, const schema::Entry& entry);

}  // namespace drover::sim
