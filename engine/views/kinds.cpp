#include "engine/views/kinds.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/objects/declarations.hpp"
#include "engine/views/causes/words.hpp"

namespace drover::views {
namespace {

using View = schema::ViewQuery;

struct ComputedView {
    View::Kind kind;
    Result<Json> (*compute)(Context&);
};

constexpr std::string_view window_parameters = "id search state filter order fields offset limit";

// An error lists the views in this order. A window with declared columns needs no row, and then
// comes last.
constexpr std::array computed_views{
    ComputedView{View::OVERVIEW, overview},
    ComputedView{View::RIGHTS, rights},
    ComputedView{View::NODE_MAP, node_map},
    ComputedView{View::JOB, job_view},
    ComputedView{View::ALLOCATION, allocation_view},
    ComputedView{View::NODE, node_view},
    ComputedView{View::JOBS, job_window},
    ComputedView{View::ALLOCATIONS, allocation_window},
    ComputedView{View::NODES, node_window},
    ComputedView{View::DEPLOYMENTS, deployment_window},
    ComputedView{View::EVALUATIONS, evaluation_window},
    ComputedView{View::SERVICES, service_window},
    ComputedView{View::VARIABLES, variable_window},
    ComputedView{View::HOST_VOLUMES, host_volume_window},
    ComputedView{View::VOLUME_CLAIMS, declared_window},
    ComputedView{View::CSI_VOLUMES, csi_volume_window},
    ComputedView{View::CSI_PLUGINS, csi_plugin_window},
    ComputedView{View::NAMESPACES, namespace_window},
    ComputedView{View::NODE_POOLS, node_pool_window},
    ComputedView{View::QUOTAS, quota_window},
    ComputedView{View::MOVES, move_window},
    ComputedView{View::WAITS, wait_window},
    ComputedView{View::TOKENS, token_window},
    ComputedView{View::POLICIES, policy_window},
    ComputedView{View::ROLES, role_window},
    ComputedView{View::AUTH_METHODS, auth_method_window},
};

const ComputedView* find_computed(int kind) {
    return std::ranges::find(computed_views, static_cast<View::Kind>(kind), &ComputedView::kind);
}

std::string names_of_views() {
    auto kinds = schema::view_kinds();
    std::ranges::stable_sort(kinds, {}, [](auto* kind) { return find_computed(kind->number()); });
    return listed(kinds, [](auto* kind) { return schema::view_name(*kind); });
}

Result<void> set_parameter(View& query, const std::string& name, const std::string& value) {
    const auto* const field = View::descriptor()->FindFieldByName(name);
    ENSURE(field != nullptr);
    if (!is_utf8(value)) return fail(Errc::invalid_argument, name + " is not valid UTF-8");
    if (field->type() == google::protobuf::FieldDescriptor::TYPE_STRING) {
        View::GetReflection()->SetString(&query, field, value);
        return {};
    }
    std::uint32_t number = 0;
    const char* const end = value.data() + value.size();
    if (std::from_chars(value.data(), end, number) != std::from_chars_result{end, {}})
        return fail(Errc::invalid_argument,
                    name + " is " + quoted(value) + "; write a number from 0 to 4294967295");
    View::GetReflection()->SetUInt32(&query, field, number);
    return {};
}

}  // namespace

Result<View> parse_query(std::string_view name,
                         const std::vector<std::pair<std::string, std::string>>& parameters) {
    const auto kinds = schema::view_kinds();
    const auto kind =
        std::ranges::find(kinds, name, [](auto* one) { return schema::view_name(*one); });
    if (kind == kinds.end())
        return fail(Errc::not_found,
                    "there is no view " + quoted(name) + "; use one of " + names_of_views());
    View query;
    query.set_kind(static_cast<View::Kind>((*kind)->number()));
    std::vector<std::string_view> accepted =
        split(schema::is_window(**kind) ? window_parameters : "", ' ', EmptyParts::skip);
    std::ranges::copy(split(schema::declaration_of(query).parameters(), ' ', EmptyParts::skip),
                      std::back_inserter(accepted));
    for (const auto& [parameter, value] : parameters) {
        if (std::ranges::count(accepted, parameter) == 0) {
            accepted.emplace_back("namespace");
            return fail(Errc::invalid_argument, "the view " + quoted(name) + " has no parameter " +
                                                    quoted(parameter) + "; it has " +
                                                    listed(accepted));
        }
        if (auto set = set_parameter(query, parameter, value); !set)
            return tl::unexpected{set.error()};
    }
    return query;
}

Result<Json> compute(Context& context) {
    if (!schema::declaration_of(context.query).columns().empty()) return declared_window(context);
    const ComputedView* const view = find_computed(context.query.kind());
    if (view == computed_views.end())
        return fail(Errc::unsupported,
                    "this server's release does not have that view; upgrade the servers");
    return view->compute(context);
}

}  // namespace drover::views
