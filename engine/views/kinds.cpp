#include "engine/views/kinds.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/views/causes/words.hpp"

namespace drover::views {
namespace {

using View = schema::ViewQuery;

struct ViewKind {
    std::string_view name;
    View::Kind kind;
    Result<Json> (*compute)(Context&);
    std::string_view parameters{};  // named as the fields of ViewQuery

    [[nodiscard]] bool is_window() const { return kind >= View::JOBS; }
};

constexpr std::string_view window_parameters = "id search state filter order fields offset limit";

constexpr std::array view_kinds{
    ViewKind{"overview", View::OVERVIEW, overview},
    ViewKind{"rights", View::RIGHTS, rights, "id"},
    ViewKind{"node-map", View::NODE_MAP, node_map, "group job"},
    ViewKind{"job", View::JOB, job_view, "id"},
    ViewKind{"allocation", View::ALLOCATION, allocation_view, "id"},
    ViewKind{"node", View::NODE, node_view, "id"},
    ViewKind{"jobs", View::JOBS, job_window, "job"},
    ViewKind{"allocations", View::ALLOCATIONS, allocation_window, "job group node"},
    ViewKind{"nodes", View::NODES, node_window},
    ViewKind{"deployments", View::DEPLOYMENTS, deployment_window, "job"},
    ViewKind{"evaluations", View::EVALUATIONS, evaluation_window, "job"},
    ViewKind{"services", View::SERVICES, service_window, "job"},
    ViewKind{"variables", View::VARIABLES, variable_window, "job"},
    ViewKind{"host-volumes", View::HOST_VOLUMES, host_volume_window},
    ViewKind{"volume-claims", View::VOLUME_CLAIMS, volume_claim_window, "job"},
    ViewKind{"csi-volumes", View::CSI_VOLUMES, csi_volume_window},
    ViewKind{"csi-plugins", View::CSI_PLUGINS, csi_plugin_window},
    ViewKind{"namespaces", View::NAMESPACES, namespace_window},
    ViewKind{"node-pools", View::NODE_POOLS, node_pool_window},
    ViewKind{"quotas", View::QUOTAS, quota_window},
    ViewKind{"moves", View::MOVES, move_window, "job"},
    ViewKind{"waits", View::WAITS, wait_window, "job node"},
    ViewKind{"tokens", View::TOKENS, token_window},
    ViewKind{"policies", View::POLICIES, policy_window},
    ViewKind{"roles", View::ROLES, role_window},
    ViewKind{"auth-methods", View::AUTH_METHODS, auth_method_window},
    ViewKind{"binding-rules", View::BINDING_RULES, binding_rule_window},
};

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
    const auto* const kind = std::ranges::find(view_kinds, name, &ViewKind::name);
    if (kind == view_kinds.end())
        return fail(Errc::not_found, "there is no view " + quoted(name) + "; use one of " +
                                         listed(view_kinds, &ViewKind::name));
    std::vector<std::string_view> accepted =
        split(kind->is_window() ? window_parameters : "", ' ', EmptyParts::skip);
    std::ranges::copy(split(kind->parameters, ' ', EmptyParts::skip), std::back_inserter(accepted));
    View query;
    query.set_kind(kind->kind);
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
    const auto* const kind = std::ranges::find(view_kinds, context.query.kind(), &ViewKind::kind);
    if (kind == view_kinds.end())
        return fail(Errc::unsupported,
                    "this server's release does not have that view; upgrade the servers");
    return kind->compute(context);
}

}  // namespace drover::views
