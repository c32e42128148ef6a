#include "agent/cli/complete.hpp"

#include <array>
#include <iostream>
#include <string_view>

#include "agent/cli/api_client.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

// Maps an argument in a command's usage string to its /v1/search context.
struct Kind {
    std::string_view argument, context;
};
constexpr std::array kinds{Kind{"job>", "jobs"},
                           Kind{"job]", "jobs"},
                           Kind{"allocation", "allocs"},
                           Kind{"evaluation", "evals"},
                           Kind{"deployment", "deployment"},
                           Kind{"[node]", "nodes"},
                           Kind{"<node-pool>", "node_pools"},
                           Kind{"<quota>", "quotas"},
                           Kind{"<namespace>", "namespaces"},
                           Kind{"[id]", "all"}};

std::string_view context_of(const Command& command, const Flags& flags) {
    if (flags.on("job")) return "jobs";  // with -job, the argument is a job
    for (const Kind& kind : kinds) {
        if (command.usage.find(kind.argument) != std::string_view::npos) return kind.context;
    }
    return {};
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
