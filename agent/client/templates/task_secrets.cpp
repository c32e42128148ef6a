// See task_secrets.hpp.
#include "agent/client/templates/task_secrets.hpp"

#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/client/interpolation.hpp"

namespace drover::agent {
namespace {

// Calls `visit` with the name, start and end of each ${secret...} reference in `text`.
template <class Visit>
void visit_secret_names(std::string_view text, Visit visit) {
    for (std::size_t open = text.find("${"); open != std::string_view::npos;
         open = text.find("${", open + 2)) {
        const std::size_t begin = text.find_first_not_of(' ', open + 2);
        if (begin == std::string_view::npos || !text.substr(begin).starts_with("secret.") ||
            (open > 0 && text[open - 1] == '$'))
            continue;
        const std::size_t close = text.find('}', begin);
        if (close == std::string_view::npos) return;
        const std::size_t last = text.find_last_not_of(' ', close - 1);
        visit(std::string{text.substr(begin, last + 1 - begin)}, open, close + 1);
        open = close - 1;
    }
}

}  // namespace

std::set<std::string> secret_names_in(std::string_view text) {
    std::set<std::string> names;
    visit_secret_names(
        text, [&](std::string name, std::size_t, std::size_t) { names.insert(std::move(name)); });
    return names;
}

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

Result<void> check_secret_names(const TaskOrigin& origin, const SecretValues& values) {
    std::set<std::string> names = origin.secrets_in_config;
    for (const auto& [variable, own] : origin.secrets_in_env) names.insert(own.begin(), own.end());
    for (const std::string& name : names) {
        if (values.contains(name)) continue;
        return fail(Errc::not_found, "${" + name +
                                         "} has no value: check the name of the secret block, "
                                         "and that the secret has this key");
    }
    return {};
}

Result<std::map<std::string, std::string>> variables_with_secrets(
    const std::map<std::string, std::string>& environment, const TaskOrigin& origin,
    const SecretValues& values) {
    std::map<std::string, std::string> changed;
    std::size_t inserted = 0;
    for (const auto& written : origin.secrets_in_env) {
        const auto variable = environment.find(written.first);
        if (variable == environment.end()) continue;
        const std::string& text = variable->second;
        std::string& out = changed[written.first];
        std::size_t done = 0;
        visit_secret_names(text, [&](const std::string& name, std::size_t begin, std::size_t end) {
            const auto value = values.find(name);
            if (value == values.end() || !written.second.contains(name)) return;
            inserted += value->second.size();
            if (inserted > client::Interpolation::inserted_bytes_max) return;
            out.append(text, done, begin - done).append(value->second);
            done = end;
        });
        out.append(text, done);
    }
    if (inserted > client::Interpolation::inserted_bytes_max)
        return fail(Errc::invalid_argument, client::Interpolation::exhausted_text);
    return changed;
}

Result<void> refuse_secrets_in_artifacts(const schema::Task& task) {
    if (task.secrets().empty()) return {};
    for (const auto& artifact : task.artifacts()) {
        std::string texts = artifact.getter_source();
        for (const auto& pair : artifact.getter_options()) texts += " " + pair.value();
        for (const auto& pair : artifact.getter_headers()) texts += " " + pair.value();
        const auto names = secret_names_in(texts);
        if (names.empty()) continue;
        return fail(Errc::unsupported, "an artifact cannot use ${" + *names.begin() +
                                           "}: secrets reach env and config only; fetch the file "
                                           "in a prestart task");
    }
    return {};
}

}  // namespace drover::agent
