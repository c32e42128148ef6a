// /v1/search/fuzzy: finds objects whose name contains a text. The limits come from the
// configuration of the agent that receives the request.
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json/body.hpp"
#include "engine/schema/objects/declarations.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

void answer_matches(Exchange& exchange, const std::string& requested,
                    const schema::Response& response) {
    JsonValue matches = JsonValue::Object{}, truncations = JsonValue::Object{};
    for (const schema::SearchContext& context : schema::search_contexts_by_name()) {
        if (requested != "all" && requested != context.name()) continue;
        truncations.set(context.name(), false);
        if (context.options->shown_empty()) matches.set(context.name(), JsonValue::Array{});
    }
    for (const auto& context : response.fuzzy_matches().contexts()) {
        if (context.is_truncated()) truncations.set(context.name(), true);
        JsonValue::Array list;
        for (const auto& match : context.matches()) {
            JsonValue json = JsonValue::Object{};
            json.set("ID", match.id());
            if (!match.scope().empty())
                json.set("Scope", JsonValue::Array(match.scope().begin(), match.scope().end()));
            list.push_back(std::move(json));
        }
        if (!list.empty()) matches.set(context.name(), std::move(list));
    }
    JsonValue json = JsonValue::Object{{"Matches", matches}, {"Truncations", truncations}};
    add_query_meta(json, response);
    exchange.answer(json, &response);
}

void search_by_name(const ExchangePtr& exchange) {
    const auto body = exchange->body();
    if (!body) return;
    const SearchBlock limits = exchange->backend().config().server.search;
    if (!limits.fuzzy_enabled) return exchange->fail(500, "fuzzy search is not enabled");
    auto request = exchange->envelope();
    auto& search = *request->mutable_query()->mutable_fuzzy_search();
    search.set_text(string_of(*body, "Text"));
    search.set_limit_query(limits.limit_query);
    search.set_limit_results(limits.limit_results);
    if (std::ssize(search.text()) < limits.min_term_length) {
        return exchange->fail(500, "fuzzy search query must be at least " +
                                       std::to_string(limits.min_term_length) +
                                       " characters, got " + std::to_string(search.text().size()));
    }
    std::string requested = string_of(*body, "Context"), valid_names = "all";
    if (requested.empty()) requested = "all";
    for (const schema::SearchContext& context : schema::search_contexts_by_name()) {
        valid_names.append(", ").append(context.name());
        if (requested == "all" || requested == context.name()) search.add_contexts(context.name());
    }
    if (search.contexts().empty())
        return exchange->fail(
            400, "Context " + drover::quoted(requested) + ": must be one of " + valid_names);
    exchange->query(std::move(request),
                    [requested](Exchange& one, const schema::Response& response) {
                        answer_matches(one, requested, response);
                    });
}

}  // namespace

Routes fuzzy_search_routes() {
    return {
        {on_write, "/v1/search/fuzzy", search_by_name, by_content, free_form, small_body()},
    };
}

}  // namespace drover::agent
