// The remote data sources that the templates and `secret` blocks of one task can read.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "agent/client/templates/lookup.hpp"

namespace drover::schema {
class Secret;
}

namespace drover::agent {

// The lookup's value must be an object, whose members become ${secret.NAME.KEY}. An error fails the
// task.
using SecretProvider = std::function<Result<lookups::Lookup>(const schema::Secret& block)>;

struct TemplateSources {
    std::vector<lookups::AddFunctions> functions;
    std::map<std::string, SecretProvider> secret_providers;  // by the block's `provider`
};

}  // namespace drover::agent
