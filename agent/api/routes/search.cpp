// /v1/search: what has an id that begins so, by kind. `drover status ID` and Nomad's own command
// line ask it first, to find out what an id names.
#include <cctype>
#include <set>

#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/json/body.hpp"
#include "engine/schema/objects/declarations.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

constexpr std::size_t matches_max = 20;

using Kind = schema::SearchContext;

// Returns "all, allocs, ... or volumes".
std::string context_names() {
    const std::vector<Kind> all = schema::search_contexts_by_name();
    std::string text = "all";
    for (const Kind& kind : all) text += (&kind == &all.back() ? " or " : ", ") + kind.name();
    return text;
}

bool may_begin_uuid(const std::string& prefix) {
    return std::all_of(prefix.begin(), prefix.end(),
                       [](unsigned char c) { return std::isxdigit(c) != 0 || c == '-'; });
}

// Asks for one kind after the other.
class Search : public std::enable_shared_from_this<Search> {
public:
    Search(ExchangePtr exchange, std::string prefix, std::string wanted)
        : exchange_{std::move(exchange)}, prefix_{std::move(prefix)}, wanted_{std::move(wanted)} {}

    void next() {
        const std::vector<Kind>& kinds = schema::search_contexts();
        while (at_ < kinds.size() && !is_wanted(kinds[at_])) ++at_;
        if (at_ == kinds.size()) return finish();
        const Kind& kind = kinds[at_++];
        auto request = exchange_->envelope();
        schema::Query::GetReflection()->MutableMessage(request->mutable_query(), kind.query);
        if (request->query().has_list_jobs()) request->mutable_query()->mutable_job_stubs();
        request->mutable_query()->set_prefix(prefix_);
        request->mutable_query()->set_per_page(matches_max + 1);
        exchange_->consult(
            std::move(request),
            [self = shared_from_this(), &kind](Exchange& one, const schema::Response& response) {
                if (!response.has_failure()) {
                    self->take(kind, schema::listed_ids(kind, response), response);
                } else if (self->may_read_instead(kind, response)) {
                    return self->read_job(kind, response);
                } else if (!self->may_leave_out(kind, response)) {
                    return one.fail(response);
                }
                self->next();
            });
    }

private:
    [[nodiscard]] bool is_wanted(const Kind& kind) const {
        if (kind.options->uuid_prefix() && !may_begin_uuid(prefix_)) return false;
        return wanted_ == "all" || wanted_ == kind.name();
    }
    // A search of all kinds leaves out what the caller may not see, and what servers of release
    // 0.2.0 do not know. A credential that is not valid has no caller.
    bool may_leave_out(const Kind& kind, const schema::Response& response) {
        if (wanted_ != "all") return false;
        if (response.failure().code() != static_cast<std::uint32_t>(Errc::permission_denied))
            return kind.options->may_be_missing();
        refusal_ = response;
        return !response.caller().empty();
    }
    [[nodiscard]] bool may_read_instead(const Kind& kind, const schema::Response& response) const {
        return kind.name() == "jobs" && !prefix_.empty() &&
               response.failure().code() == static_cast<std::uint32_t>(Errc::permission_denied);
    }
    // A caller who may read jobs and not list them finds a job by its whole id.
    void read_job(const Kind& kind, const schema::Response& refusal) {
        auto request = exchange_->envelope();
        request->mutable_query()->set_job(prefix_);
        exchange_->consult(std::move(request), [self = shared_from_this(), &kind, refusal](
                                                   Exchange& one,
                                                   const schema::Response& response) {
            if (!response.has_failure()) {
                self->take(kind, {self->prefix_}, response);
            } else if (response.failure().code() == static_cast<std::uint32_t>(Errc::not_found)) {
                self->take(kind, {}, response);
            } else if (!self->may_leave_out(kind, refusal)) {
                return one.fail(refusal);
            }
            self->next();
        });
    }
    void take(const Kind& kind, const std::vector<std::string>& ids,
              const schema::Response& response) {
        JsonValue::Array shown;
        for (std::size_t i = 0; i < ids.size() && i < matches_max; ++i) shown.emplace_back(ids[i]);
        matches_.set(kind.name(), std::move(shown));
        truncations_.set(kind.name(), ids.size() > matches_max);
        last_.set_index(std::max(last_.index(), response.index()));
        last_.set_known_leader(response.known_leader());
        last_.set_last_contact_ns(response.last_contact_ns());
    }
    void finish() {
        if (refusal_.has_failure() && matches_.object()->empty()) return exchange_->fail(refusal_);
        JsonValue json = JsonValue::Object{{"Matches", matches_}, {"Truncations", truncations_}};
        add_query_meta(json, last_);
        exchange_->answer(json, &last_);
    }

    ExchangePtr exchange_;
    std::string prefix_, wanted_;
    std::size_t at_ = 0;
    JsonValue matches_ = JsonValue::Object{};
    JsonValue truncations_ = JsonValue::Object{};
    schema::Response last_, refusal_;
};

void search_by_prefix(const ExchangePtr& exchange) {
    const auto body = exchange->body();
    if (!body) return;
    std::string wanted = string_of(*body, "Context");
    if (wanted.empty()) wanted = "all";
    std::set<std::string> known{"all"};
    for (const auto& kind : schema::search_contexts()) known.insert(kind.name());
    if (!known.contains(wanted)) {
        return exchange->fail(400, "Context \"" + wanted + "\": must be " + context_names());
    }
    const auto search =
        std::make_shared<Search>(exchange, string_of(*body, "Prefix"), std::move(wanted));
    // A prefix that no id can have is answered without a further question.
    exchange->require("known", [search](Exchange&) { search->next(); });
}

}  // namespace

Routes search_routes() {
    return {
        {on_write, "/v1/search", search_by_prefix, by_content, free_form, small_body()},
    };
}

}  // namespace drover::agent
