// Verifies the migration tokens of agent/streams/migration_token.hpp on a server.
#pragma once

#include "agent/server/keyring/front_end.hpp"

namespace drover::agent {

void answer_data_proof_checks(Reception& reception);

}  // namespace drover::agent
