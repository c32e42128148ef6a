// Evaluations: listed, counted, shown with those around them, and deleted by operators.
#include <map>
#include <set>
#include <string_view>

#include "agent/api/answers/list_answer.hpp"
#include "agent/api/http/web_interface.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

constexpr std::int32_t deleted_at_a_time = 7281;

// As a value in a filter expression.
std::string literal(const std::string& text) {
    std::string out = "\"";
    for (const char c : text) {
        if (c == '"' || c == '\\') out += '\\';
        out += c;
    }
    return out + "\"";
}

// The servers sort out what the parameters ask for, so that pages are full. False: answered.
bool fill_list(const ExchangePtr& exchange, schema::Query& query) {
    query.mutable_list_evaluations();
    std::string filter;
    for (const auto& [name, member] : {std::pair{"status", "Status"}, std::pair{"job", "JobID"}}) {
        const std::string value = exchange->text(name);
        if (value.empty()) continue;
        if (!filter.empty()) filter += " and ";
        filter += std::string{member} + " == " + literal(value);
    }
    if (!filter.empty() && !exchange->text("filter").empty()) {
        exchange->fail(400, "Filter expression cannot be used with other filter parameters");
        return false;
    }
    query.set_filter(filter);
    return true;
}

void list_evaluations(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    if (!fill_list(exchange, *request->mutable_query())) return;
    answer_list(exchange, std::move(request), [exchange](const schema::Response& response) {
        JsonValue::Array list;
        for (const auto& evaluation : response.evaluations().evaluations())
            list.push_back(evaluation_for(exchange->request(), evaluation));
        return list;
    });
}

void count_evaluations(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    if (!fill_list(exchange, *request->mutable_query())) return;
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        JsonValue json = JsonValue::Object{{"Count", response.evaluations().evaluations_size()}};
        add_query_meta(json, response);
        one.answer(json, &response);
    });
}

void answer_deleted(Exchange& exchange, std::uint64_t count, const schema::Response& response) {
    exchange.answer(JsonValue::Object{{"Count", count}, {"Index", response.index()}}, &response);
}

// What a filter matches is read in pages, and each page deleted: no leader walks over a million
// evaluations to find them.
void delete_page(const ExchangePtr& exchange, const std::string& filter, const std::string& token,
                 std::uint64_t before) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_evaluations();
    request->mutable_query()->set_filter(filter);
    request->mutable_query()->set_per_page(deleted_at_a_time);
    request->mutable_query()->set_next_token(token);
    exchange->ask(std::move(request), [exchange, filter, before](Exchange& one,
                                                                 const schema::Response& page) {
        auto deletion = one.envelope();
        auto& body = *deletion->mutable_delete_evaluations();
        body.set_skip_needed(true);
        for (const auto& evaluation : page.evaluations().evaluations()) {
            body.add_evaluation_ids(evaluation.id());
        }
        const std::string next = page.next_token();
        one.ask(std::move(deletion),
                [exchange, filter, next, before](Exchange& same, const schema::Response& response) {
                    const std::uint64_t count = before + response.evaluations_deleted().count();
                    if (next.empty()) return answer_deleted(same, count, response);
                    delete_page(exchange, filter, next, count);
                });
    });
}

void delete_evaluations(const ExchangePtr& exchange) {
    const auto body = exchange->body();
    if (!body) return;
    const JsonValue* const ids = body->find("EvalIDs");
    const JsonValue* const filter = body->find("Filter");
    const bool by_id = ids != nullptr && ids->array() != nullptr && !ids->array()->empty();
    const bool by_filter =
        filter != nullptr && filter->text() != nullptr && !filter->text()->empty();
    if (by_id == by_filter) {
        return exchange->fail(400, "evals must be deleted by either ID or filter");
    }
    if (by_filter) return delete_page(exchange, *filter->text(), "", 0);
    auto request = exchange->envelope();
    for (const JsonValue& item : *ids->array()) {
        const auto raw = item.text() == nullptr ? std::nullopt : raw_id(*item.text());
        if (!raw) return exchange->fail(400, "EvalIDs: " + print_json(item) + " is not a UUID");
        request->mutable_delete_evaluations()->add_evaluation_ids(*raw);
    }
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        answer_deleted(one, response.evaluations_deleted().count(), response);
    });
}

JsonValue evaluation_stub(const JsonValue& whole) {
    JsonValue::Object stub;
    for (const char* member :
         {"ID", "Priority", "Type", "TriggeredBy", "Namespace", "JobID", "NodeID", "DeploymentID",
          "Status", "StatusDescription", "WaitUntil", "NextEval", "PreviousEval", "BlockedEval",
          "CreateIndex", "ModifyIndex", "CreateTime", "ModifyTime"}) {
        const JsonValue* const value = whole.find(member);
        if (value != nullptr) stub.emplace_back(member, *value);
    }
    return stub;
}

// Those that led to it, that follow it and that wait because of it, as far as they are known.
JsonValue related_to(const io::HttpRequest& request, const schema::Evaluation& evaluation,
                     const schema::EvaluationList& of_job) {
    std::map<std::string, const schema::Evaluation*> known;
    for (const auto& one : of_job.evaluations()) known[one.id()] = &one;
    std::set<std::string> seen{evaluation.id()};
    std::vector<const schema::Evaluation*> open{&evaluation};
    JsonValue::Array related;
    while (!open.empty()) {
        const schema::Evaluation& from = *open.back();
        open.pop_back();
        for (const std::string* id :
             {&from.previous_eval(), &from.next_eval(), &from.blocked_eval()}) {
            const auto found = known.find(*id);
            if (found == known.end() || !seen.insert(*id).second) continue;
            open.push_back(found->second);
            related.push_back(evaluation_stub(evaluation_for(request, *found->second)));
        }
    }
    return related;
}

void show_with_related(Exchange& exchange, const schema::Response& response) {
    const schema::Evaluation& evaluation = response.evaluation();
    auto request = exchange.envelope();
    request->set_namespace_(evaluation.namespace_());
    request->mutable_query()->set_job_evaluations(evaluation.job_id());
    exchange.ask(std::move(request), [evaluation](Exchange& one, const schema::Response& of_job) {
        JsonValue json = evaluation_for(one.request(), evaluation);
        json.set("RelatedEvals", related_to(one.request(), evaluation, of_job.evaluations()));
        one.answer(json, &of_job);
    });
}

void show_evaluation(const ExchangePtr& exchange, const std::string& raw) {
    const auto related = exchange->truth("related");
    if (!related) return;
    auto request = exchange->envelope();
    request->mutable_query()->set_evaluation(raw);
    if (*related) return exchange->query(std::move(request), show_with_related);
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(evaluation_for(one.request(), response.evaluation()), &response);
    });
}

void list_evaluation_allocations(const ExchangePtr& exchange, const std::string& raw) {
    if (!exchange->truth("related")) return;  // it is checked, and changes nothing
    auto request = exchange->envelope();
    request->mutable_query()->set_evaluation_allocations(raw);
    query_allocations(exchange, std::move(request));
}

}  // namespace

Routes evaluation_routes() {
    return {
        {on_get, "/v1/evaluations", list_evaluations, "read-job", array_of<schema::Evaluation>()},
        {on_delete, "/v1/evaluations", delete_evaluations, "management", free_form, large_body()},
        {on_get, "/v1/evaluations/count", count_evaluations, "read-job"},
        {on_get, "/v1/evaluation/{id:uuid}", show_evaluation, "read-job",
         object_of<schema::Evaluation>("RelatedEvals")},
        {on_get, "/v1/evaluation/{id:uuid}/allocations", list_evaluation_allocations, "read-job"},
    };
}

}  // namespace drover::agent
