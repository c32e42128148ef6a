// /v1/search: what has an id that begins so, by kind. `drover status ID` and Nomad's own command
// line ask it first, to find out what an id names.
#include <array>
#include <cctype>
#include <set>

#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/json/body.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

constexpr std::size_t matches_max = 20;

// One kind of object: how its list is asked for, and the ids in the answer.
struct Kind {
    const char* name;
    bool by_uuid;
    void (*ask)(schema::Query&);
    std::vector<std::string> (*ids)(const schema::Response&);
};

template <class Rows>
std::vector<std::string> uuids(const Rows& rows) {
    std::vector<std::string> ids;
    for (const auto& row : rows) ids.push_back(id_text(row.id()));
    return ids;
}

template <class Rows>
std::vector<std::string> names(const Rows& rows) {
    std::vector<std::string> all;
    for (const auto& row : rows) all.push_back(row.name());
    return all;
}

std::vector<std::string> csi_ids(const schema::Response& response) {
    std::vector<std::string> ids;
    for (const auto& one : response.csi().volumes()) ids.emplace_back(one.id());
    for (const auto& one : response.csi().plugins()) ids.emplace_back(one.id());
    return ids;
}

constexpr std::array kinds{
    Kind{"jobs", false,
         [](schema::Query& query) {
             query.mutable_list_jobs();
             query.mutable_job_stubs();
         },
         [](const schema::Response& response) {
             std::vector<std::string> ids;
             for (const auto& job : response.jobs().jobs()) ids.push_back(job.id());
             return ids;
         }},
    Kind{"allocs", true, [](schema::Query& query) { query.mutable_list_allocations(); },
         [](const schema::Response& response) {
             return uuids(response.allocations().allocations());
         }},
    Kind{"evals", true, [](schema::Query& query) { query.mutable_list_evaluations(); },
         [](const schema::Response& response) {
             return uuids(response.evaluations().evaluations());
         }},
    Kind{"deployment", true, [](schema::Query& query) { query.mutable_list_deployments(); },
         [](const schema::Response& response) {
             return uuids(response.deployments().deployments());
         }},
    Kind{"nodes", true, [](schema::Query& query) { query.mutable_list_nodes(); },
         [](const schema::Response& response) { return uuids(response.nodes().nodes()); }},
    Kind{"node_pools", false, [](schema::Query& query) { query.mutable_list_node_pools(); },
         [](const schema::Response& response) { return names(response.node_pools().pools()); }},
    Kind{
        "namespaces", false, [](schema::Query& query) { query.mutable_list_namespaces(); },
        [](const schema::Response& response) { return names(response.namespaces().namespaces()); }},
    Kind{"scaling_policy", true,
         [](schema::Query& query) { query.mutable_list_scaling_policies(); },
         [](const schema::Response& response) {
             std::vector<std::string> ids;  // a policy has its id as text
             for (const auto& one : response.scaling_policies().policies()) ids.push_back(one.id());
             return ids;
         }},
    Kind{"host_volumes", false, [](schema::Query& query) { query.mutable_list_host_volumes(); },
         [](const schema::Response& response) { return uuids(response.host_volumes().volumes()); }},
    Kind{"volumes", false, [](schema::Query& query) { query.mutable_list_csi_volumes(); }, csi_ids},
    Kind{"plugins", false, [](schema::Query& query) { query.mutable_list_csi_plugins(); }, csi_ids},
    Kind{"vars", false, [](schema::Query& query) { query.mutable_list_variables(); },
         [](const schema::Response& response) {
             std::vector<std::string> paths;
             for (const auto& row : response.variables().variables()) paths.push_back(row.path());
             return paths;
         }},
};

// Servers of earlier releases cannot list these.
constexpr std::array<std::string_view, 4> later_kinds{"vars", "host_volumes", "plugins", "volumes"};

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
        while (at_ < kinds.size() && !is_wanted(kinds[at_])) ++at_;
        if (at_ == kinds.size()) return finish();
        const Kind& kind = kinds[at_++];
        auto request = exchange_->envelope();
        kind.ask(*request->mutable_query());
        request->mutable_query()->set_prefix(prefix_);
        request->mutable_query()->set_per_page(matches_max + 1);
        exchange_->consult(
            std::move(request),
            [self = shared_from_this(), &kind](Exchange& one, const schema::Response& response) {
                if (!response.has_failure()) {
                    self->take(kind, kind.ids(response), response);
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
        if (kind.by_uuid && !may_begin_uuid(prefix_)) return false;
        return wanted_ == "all" || wanted_ == kind.name;
    }
    // A search of all kinds leaves out what the caller may not see, and what servers of release
    // 0.2.0 do not know. A credential that is not valid has no caller.
    bool may_leave_out(const Kind& kind, const schema::Response& response) {
        if (wanted_ != "all") return false;
        if (response.failure().code() != static_cast<std::uint32_t>(Errc::permission_denied))
            return std::ranges::count(later_kinds, kind.name) != 0;
        refusal_ = response;
        return !response.caller().empty();
    }
    [[nodiscard]] bool may_read_instead(const Kind& kind, const schema::Response& response) const {
        return std::string_view{kind.name} == "jobs" && !prefix_.empty() &&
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
        matches_.set(kind.name, std::move(shown));
        truncations_.set(kind.name, ids.size() > matches_max);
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

}  // namespace

void route_search(const ExchangePtr& exchange, const Rest& rest) {
    if (!rest.empty()) return exchange->fail(404, "");
    if (!exchange->is_write()) return exchange->invalid_method();
    const auto body = exchange->body();
    if (!body) return;
    std::string wanted = string_of(*body, "Context");
    if (wanted.empty()) wanted = "all";
    std::set<std::string> known{"all"};
    for (const auto& kind : kinds) known.insert(kind.name);
    if (!known.contains(wanted)) {
        return exchange->fail(
            400, "Context \"" + wanted +
                     "\": must be all, allocs, deployment, evals, host_volumes, jobs, "
                     "namespaces, node_pools, nodes, plugins, scaling_policy, vars or volumes");
    }
    const auto search =
        std::make_shared<Search>(exchange, string_of(*body, "Prefix"), std::move(wanted));
    // A prefix that no id can have is answered without a further question.
    exchange->require("known", [search](Exchange&) { search->next(); });
}

}  // namespace drover::agent
