// Verifies the migration tokens of agent/streams/migration_token.hpp on a server.
#pragma once

#include "agent/server/keyring/front_end.hpp"

namespace drover::agent {

void serve_migration_token_checks(FrontEnd& front_end);

}  // namespace drover::agent
