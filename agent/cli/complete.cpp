#include "agent/cli/complete.hpp"

#include <algorithm>
#include <iostream>
#include <string_view>

#include "agent/cli/api_client.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/objects/declarations.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

// Returns the context of /v1/search that has the objects which the command takes as its argument.
std::string_view context_of(const Command& command, const Flags& flags) {
    if (flags.on("job")) return "jobs";  // with -job, the argument is a job
    const auto takes = [&](std::string_view argument) { return command.usage.contains(argument); };
    for (const schema::SearchContext& context : schema::search_contexts()) {
        if (std::ranges::any_of(split(context.options->completes(), ' ', EmptyParts::skip), takes))
            return context.name();
    }
    return takes("[id]") ? "all" : "";
}

// Services need their own requests, because /v1/search does not cover them.
int complete_services(ApiClient& api, const Flags& flags, const std::string& prefix) {
    const bool wants_id = !flags.positional().empty();
    const auto reply = wants_id ? api.get("/v1/service/" + segment(flags.positional().front()))
                                : api.get("/v1/services");
    if (!reply) return 0;
    const auto offer = [&](const std::string& word) {
        if (word.starts_with(prefix)) std::cout << word << "\n";
    };
    for (const JsonValue& one : elements(reply->json)) {
        if (wants_id) offer(text(one, "ID"));
        for (const JsonValue& service : list(one, "Services")) offer(text(service, "ServiceName"));
    }
    return 0;
}

}  // namespace

int complete_ids(const std::vector<std::string>& words) {
    if (words.empty()) return 0;
    std::vector<std::string> before{words.begin() + 1, words.end()};
    const bool wants_node = !before.empty() && before.back() == "-node-id";
    if (wants_node) before.pop_back();
    const Found found = find_command(before);
    if (found.command == nullptr || !found.command->uses_api) return 0;
    const auto flags =
        Flags::parse(flags_of(*found.command),
                     {before.begin() + static_cast<std::ptrdiff_t>(found.words), before.end()});
    if (!flags) return 0;
    const std::string_view context = wants_node ? "nodes" : context_of(*found.command, *flags);
    auto api = ApiClient::create(*flags);
    if (api && noun_of(*found.command) == "service" &&
        flags->positional().size() < found.command->arguments.max)
        return complete_services(*api, *flags, words.front());
    if (context.empty() || !api) return 0;
    const auto reply = api->put("/v1/search", JsonValue::Object{{"Prefix", words.front()},
                                                                {"Context", std::string{context}}});
    if (!reply) return 0;
    for (const auto& [kind, ids] : object(reply->json, "Matches")) {
        for (const JsonValue& id : elements(ids)) {
            if (id.text() != nullptr) std::cout << on_one_line(*id.text()) << "\n";
        }
    }
    return 0;
}

}  // namespace drover::agent::cli
