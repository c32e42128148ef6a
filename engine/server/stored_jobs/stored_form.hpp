// Compares a job with its stored version by meaning. Nomad's servers add constraints, identities
// and port labels to a job, and an imported job still has them, while its file does not.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/identity/defaults.hpp"
#include "engine/state/types.hpp"

namespace drover::server {

// Each group and task of the canonical `job` that means the same as its stored version takes that
// version's form, so it is no change. Returns the names of such groups, which have their implied
// constraints already. Scaling policies keep their IDs. `stored` may be null.
[[nodiscard]] std::set<std::string> keep_stored_form(schema::Job& job, const state::JobPtr& stored,
                                                     const identity::Defaults& identities,
                                                     std::vector<std::string>& warnings);

}  // namespace drover::server
