#include "sim/model/access/reads.hpp"

#include <google/protobuf/util/message_differencer.h>

#include <algorithm>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"
#include "sim/model/access/filter.hpp"
#include "sim/model/access/visibility.hpp"

namespace drover::sim::model::access {
namespace {

enum class Shape : std::uint8_t {
    single,    // the object whose ID is the query's subject
    pages,     // a list that takes a namespace, a prefix, a filter and pagination
    children,  // a whole list in any order
};

struct ReadForm {
    std::string_view kind, table, type;
    Shape shape;
    std::string_view owner{};  // the field of a row that must equal the query's subject
};

constexpr ReadForm read_forms[]{
    {"job", "jobs", "Job", Shape::single},
    {"job_summary", "job_summaries", "JobSummary", Shape::single},
    {"allocation", "allocations", "Allocation", Shape::single},
    {"evaluation", "evaluations", "Evaluation", Shape::single},
    {"deployment", "deployments", "Deployment", Shape::single},
    {"node", "nodes", "Node", Shape::single},
    {"node_pool", "node_pools", "NodePool", Shape::single},
    {"namespace", "namespaces", "Namespace", Shape::single},
    {"variable", "variables", "Variable", Shape::single},
    {"scaling_policy", "scaling_policies", "ScalingPolicy", Shape::single},
    {"acl_policy", "acl_policies", "AclPolicy", Shape::single},
    {"acl_role", "acl_roles", "AclRole", Shape::single},
    {"acl_token", "acl_tokens", "AclToken", Shape::single},
    {"auth_method", "auth_methods", "AclAuthMethod", Shape::single},
    {"binding_rule", "binding_rules", "AclBindingRule", Shape::single},
    {"list_jobs", "jobs", "Job", Shape::pages},
    {"list_allocations", "allocations", "Allocation", Shape::pages},
    {"list_evaluations", "evaluations", "Evaluation", Shape::pages},
    {"list_deployments", "deployments", "Deployment", Shape::pages},
    {"list_nodes", "nodes", "Node", Shape::pages},
    {"list_node_pools", "node_pools", "NodePool", Shape::pages},
    {"list_namespaces", "namespaces", "Namespace", Shape::pages},
    {"list_variables", "variables", "Variable", Shape::pages},
    {"list_scaling_policies", "scaling_policies", "ScalingPolicy", Shape::pages},
    {"list_acl_policies", "acl_policies", "AclPolicy", Shape::pages},
    {"list_acl_roles", "acl_roles", "AclRole", Shape::pages},
    {"list_acl_tokens", "acl_tokens", "AclToken", Shape::pages},
    {"node_pool_jobs", "jobs", "Job", Shape::pages, "node_pool"},
    {"node_pool_nodes", "nodes", "Node", Shape::pages, "node_pool"},
    {"own_acl_policies", "acl_policies", "AclPolicy", Shape::children},
    {"job_versions", "job_versions", "Job", Shape::children, "id"},
    {"job_allocations", "allocations", "Allocation", Shape::children, "job_id"},
    {"job_evaluations", "evaluations", "Evaluation", Shape::children, "job_id"},
    {"job_deployments", "deployments", "Deployment", Shape::children, "job_id"},
    {"node_allocations", "allocations", "Allocation", Shape::children, "node_id"},
    {"evaluation_allocations", "allocations", "Allocation", Shape::children, "eval_id"},
    {"deployment_allocations", "allocations", "Allocation", Shape::children, "deployment_id"},
    {"allocation_services", "services", "ServiceRegistration", Shape::children, "alloc_id"},
    {"job_services", "services", "ServiceRegistration", Shape::children, "job_id"},
    {"service", "services", "ServiceRegistration", Shape::children, "service_name"},
};

std::vector<const Message*> returned_objects(const schema::Response& response,
                                             std::string_view type) {
    const auto is_other = [&](const Message* one) { return one->GetDescriptor()->name() != type; };
    std::vector<const Message*> objects = parts_of(response);
    std::erase(objects, &response.rows());
    if (!objects.empty() && is_other(objects.front())) objects = parts_of(*objects.front());
    std::erase_if(objects, is_other);
    return objects;
}

bool passes_options(const AnsweredQuery& read, const Row& row) {
    const schema::Query& query = read.request.query();
    if (query.list_acl_tokens().only_global()) return row.as<schema::AclToken>().global();
    if (const std::string& job = query.list_scaling_policies().job_id(); !job.empty())
        return as_map(row.as<schema::ScalingPolicy>().target())["Job"] == job;
    return true;
}

bool is_listed_for(const AnsweredQuery& read, const ReadForm& form, const Row& row) {
    if (form.type == "Job" && form.shape == Shape::pages && read.request.query().has_job_stubs())
        return read.caller.may_in(row.space, "list-jobs");
    return read.caller.kind == Caller::Kind::node ||
           may_see(read.caller, *row.body).value_or(false);
}

std::vector<Row> selected_rows(const AnsweredQuery& read, const ReadForm& form) {
    const schema::Query& query = read.request.query();
    const std::string subject = subject_of(read.request) + query.job_allocations().job_id() +
                                query.job_deployments().job_id();
    const std::string space = target_space(read.request);
    // A UUID names its object in whichever namespace it is.
    const bool is_anywhere =
        form.shape == Shape::pages ? space == "*" : Uuid::from_text(subject).has_value();
    const auto is_selected = [&](const Row& row) {
        if (!is_anywhere && !row.space.empty() && row.space != space) return false;
        if (form.shape == Shape::single) return row.id == subject;
        const bool is_owned = form.owner.empty() || query.node_pool_nodes() == "all" ||
                              text_in(*row.body, std::string{form.owner}) == subject;
        return is_owned && row.id.starts_with(query.prefix()) && passes_options(read, row) &&
               passes_filter(query.filter(), *row.body) && is_listed_for(read, form, row);
    };
    const auto is_subject = [&](const Row& row) { return row.space == space && row.id == subject; };
    if (query.has_job_services() && std::ranges::none_of(read.store.rows("jobs"), is_subject))
        return {};
    std::vector<Row> rows;
    std::ranges::copy_if(read.store.rows(form.table), std::back_inserter(rows), is_selected);
    return rows;
}

// UUIDs are listed by age, unless a prefix selects them.
std::pair<std::string, std::string> sort_key(const std::string& token, const schema::Query& query) {
    if (const auto id = Uuid::from_text(token); id && query.prefix().empty())
        return {id->raw(), ""};
    return {token.substr(0, token.find('.')), token};
}

// Reduces the rows to the requested page, and returns the token of the next page.
std::string cut_page(std::vector<Row>& rows, const schema::Query& query) {
    std::map<std::pair<std::string, std::string>, Row> sorted;
    const auto token_of = [](const Row& row) {
        return Uuid::from_text(row.id) ? row.id : row.key();
    };
    for (const Row& row : rows) sorted.emplace(sort_key(token_of(row), query), row);
    rows.clear();
    const auto first = sort_key(query.next_token(), query);
    for (const auto& [key, row] : sorted) {
        if (query.next_token().empty() || (query.reverse() ? key <= first : key >= first))
            rows.push_back(row);
    }
    if (query.reverse()) std::ranges::reverse(rows);
    const auto size = static_cast<std::size_t>(query.per_page());
    if (size == 0 || rows.size() <= size) return {};
    std::string next = token_of(rows[size]);
    rows.resize(size);
    return next;
}

std::string listing(const std::vector<const Message*>& objects, Shape shape,
                    const std::string& next) {
    std::vector<std::string> lines;
    for (const Message* const object : objects)
        lines.push_back(id_of(*object) + "@" + std::to_string(number_in(*object, "modify_index")));
    if (shape == Shape::children) std::ranges::sort(lines);
    std::string text;
    for (const std::string& line : lines) text += (text.empty() ? "" : " ") + line;
    return "[" + text + "]" + (next.empty() ? "" : " before " + next);
}

// A list may leave fields out, but not these.
std::string stub_fault(const std::vector<const Message*>& stored,
                       const std::vector<const Message*>& returned) {
    constexpr std::string_view shown =
        "namespace name type priority datacenters node_pool dispatched stop parent_id status "
        "status_description version submit_time create_index job_modify_index job_id node_id "
        "client_status desired_status deployment_status datacenter address port tags";
    if (returned.empty()) return {};
    std::vector<const google::protobuf::FieldDescriptor*> fields;
    for (const std::string_view name : words_of(shown)) {
        if (const auto* const field =
                returned[0]->GetDescriptor()->FindFieldByName(std::string{name}))
            fields.push_back(field);
    }
    const auto is_last = [&](const Message* one) {
        return google::protobuf::util::MessageDifferencer{}.CompareWithFields(
            *one, *returned.back(), fields, fields);
    };
    return std::any_of(stored.rbegin(), stored.rend(), is_last)
               ? ""
               : "changed " + id_of(*returned.back());
}

bool is_covered(const AnsweredQuery& read, const ReadForm& form) {
    const schema::Query& query = read.request.query();
    // The model does not tell a job from an earlier one of the same name.
    if (query.has_job_allocations()) return query.job_allocations().all();
    if (query.has_job_deployments()) return query.job_deployments().all();
    return form.owner != "node_pool" ||
           read.store.find("node_pools", subject_of(read.request)) != nullptr;
}

}  // namespace

std::optional<std::string> read_fault(const AnsweredQuery& read) {
    if (read.response.has_fuzzy_matches()) return search_fault(read);
    const auto* const form = std::ranges::find(read_forms, kind_of(read.request), &ReadForm::kind);
    if (form == std::end(read_forms) || !is_covered(read, *form)) return std::nullopt;
    std::vector<Row> rows = selected_rows(read, *form);
    const std::string next =
        form->shape == Shape::pages ? cut_page(rows, read.request.query()) : "";
    std::vector<const Message*> stored;
    // The list's readers judge whether a row that is left out is the one that they hold.
    const auto& known = read.response.rows().known_positions();
    if (!known.empty() && std::cmp_not_equal(known.size(), rows.size()))
        return "has the wrong number of rows";
    for (int i = 0; const Row& row : rows) {
        if (known.empty() || known[i++] == 0) stored.push_back(row.body.get());
    }
    const auto returned = returned_objects(read.response, form->type);
    const std::string expected = listing(stored, form->shape, next);
    const std::string actual = listing(returned, form->shape, read.response.next_token());
    if (actual != expected) return "returned " + actual + " instead of " + expected;
    if (form->shape != Shape::single) return stub_fault(stored, returned);
    if (stored.empty()) {
        const bool says_so = static_cast<Errc>(read.response.failure().code()) == Errc::not_found;
        return says_so ? "" : "did not report that the object is missing";
    }
    // The servers add computed fields to the other types.
    const bool is_verbatim =
        has_word("Job JobSummary Evaluation Deployment Variable AclPolicy", form->type);
    return !is_verbatim || are_equal(*stored[0], *returned[0], "lock") ? "" : "changed the object";
}

}  // namespace drover::sim::model::access
