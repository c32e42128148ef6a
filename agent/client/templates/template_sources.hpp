// Where the templates and `secret` blocks of one task get data from that are not on the node.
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

// The lookup's value is an object: each member becomes ${secret.NAME.KEY}. An error fails the task.
using SecretProvider = std::function<Result<lookups::Lookup>(const schema::Secret& block)>;

struct TemplateSources {
    std::vector<lookups::AddFunctions> functions;
    std::map<std::string, SecretProvider> secret_providers;  // by the name in `provider`
};

}  // namespace drover::agent
