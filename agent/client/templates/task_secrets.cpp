#include "agent/client/templates/task_secrets.hpp"

#include <utility>

#include "engine/base/quoted.hpp"

namespace drover::agent {

Result<SecretValues> read_secrets(const std::vector<schema::Secret>& blocks,
                                  const TemplateSources& sources,
                                  lookups::LookupResolver& resolver) {
    SecretValues values;
    for (const schema::Secret& block : blocks) {
        const std::string label = "secret " + drover::quoted(block.name()) + ": ";
        const auto provider = sources.secret_providers.find(block.provider());
        if (provider == sources.secret_providers.end()) {
            std::string known;
            for (const auto& [name, other] : sources.secret_providers)
                known += (known.empty() ? "" : " or ") + name;
            return fail(Errc::unsupported, label + "this node has no provider " +
                                               drover::quoted(block.provider()) + ": use " + known);
        }
        auto lookup = provider->second(block);
        if (!lookup) return fail(lookup.error().code, label + lookup.error().message);
        const schema::JsonValue* const found = resolver.ask(std::move(*lookup));
        if (found == nullptr || found->object() == nullptr) continue;
        for (const auto& [key, value] : *found->object()) {
            values["secret." + block.name() + "." + key] =
                value.text() != nullptr ? *value.text() : schema::print_json(value);
        }
    }
    return values;
}

}  // namespace drover::agent
