// The size limits and permissions for request bodies, by route. See body_rules.hpp.
#include "agent/api/http/body_rules.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "agent/api/http/snapshot_restore.hpp"
#include "agent/rpc/login_calls.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t default_body_bytes_max = std::size_t{1} << 20;
constexpr std::size_t large_body_bytes_max = std::size_t{32} << 20;
// Parsed JSON takes many times the size of its text, so even a small body may use this much memory.
constexpr std::size_t body_memory_floor = std::size_t{32} << 20;

static_assert(open_body_bytes_max == login::call_bytes_max);

struct RouteNeed {
    std::string_view route, need;
};

constexpr std::array<std::string_view, 5> open_routes{"acl/bootstrap", "acl/login", "acl/oidc",
                                                      "acl/token/onetime/exchange",
                                                      "operator/upgrade/finalize"};

constexpr std::array<std::string_view, 5> global_routes{"acl", "quota", "namespace", "node/pool",
                                                        "node/pools"};

// The first matching row applies. An empty `need` accepts any valid token.
constexpr std::array needs_of_routes{RouteNeed{"jobs/statuses", ""},
                                     RouteNeed{"jobs/restart", ""},
                                     RouteNeed{"jobs/parse", "parse-job"},
                                     RouteNeed{"jobs", "register-job"},
                                     RouteNeed{"validate", "read-job"},
                                     RouteNeed{"acl/token/onetime", ""},
                                     RouteNeed{"acl/identity", "node:write"},
                                     RouteNeed{"acl", "management"},
                                     RouteNeed{"namespace", "management"},
                                     RouteNeed{"evaluations", "management"},
                                     RouteNeed{"system", "management"},
                                     RouteNeed{"node/pool", ""},
                                     RouteNeed{"node/pools", ""},
                                     RouteNeed{"node", "node:write"},
                                     RouteNeed{"client/metadata", "node:write"},
                                     RouteNeed{"agent", "agent:write"},
                                     RouteNeed{"operator/autopilot", "operator:write"},
                                     RouteNeed{"operator/rebalance", "operator:write"},
                                     RouteNeed{"operator/scheduler", "operator:write"}};

// These rows match the last path segment below /v1/job. That segment may also be the end of a job's
// id, so register-job is always accepted too.
constexpr std::array needs_of_job_routes{
    RouteNeed{"plan", "plan-job"},           RouteNeed{"dispatch", "dispatch-job"},
    RouteNeed{"payload", "dispatch-job"},    RouteNeed{"scale", "scale-job"},
    RouteNeed{"revert", "revert-job"},       RouteNeed{"stable", "stable-job"},
    RouteNeed{"tag", "tag-job-version"},     RouteNeed{"evaluate", "evaluate-job"},
    RouteNeed{"force", "force-periodic-job"}};

// Whether the path segments after "v1" begin with the route's segments.
bool is_below_route(const std::vector<std::string>& segments, std::string_view route) {
    for (std::size_t i = 1; i < segments.size(); ++i) {
        const std::size_t slash = route.find('/');
        if (segments[i] != route.substr(0, slash)) return false;
        if (slash == std::string_view::npos) return true;
        route.remove_prefix(slash + 1);
    }
    return false;
}

}  // namespace

BodyRule body_rule_for(const io::HttpRequest& request) {
    const auto& segments = request.segments;
    const auto is_below = [&](std::string_view route) { return is_below_route(segments, route); };
    const bool is_write = request.method == "PUT" || request.method == "POST";
    const bool is_delete = request.method == "DELETE";
    if ((!is_write && !is_delete) || segments.empty() || segments[0] != "v1" ||
        std::ranges::any_of(open_routes, is_below))
        return {open_body_bytes_max, true};
    if (is_below("operator/snapshot")) return {snapshot_bytes_max, false, {"management"}};
    if (is_write && is_below("job")) {
        BodyRule rule{large_body_bytes_max, false, {"register-job"}};
        for (const auto& [last, need] : needs_of_job_routes) {
            if (segments.back() == last) rule.one_of.push_back(need);
        }
        return rule;
    }
    const auto found = std::ranges::find_if(needs_of_routes, is_below, &RouteNeed::route);
    const bool is_global = std::ranges::any_of(global_routes, is_below);
    if (found == needs_of_routes.end() || found->need.empty())
        return {default_body_bytes_max, false, {}, is_global};
    return {large_body_bytes_max, false, {found->need}, is_global};
}

// These two budgets and the body itself add up to ten times the body's size.
std::size_t json_memory_max(std::size_t body_bytes) {
    return std::max(body_memory_floor, 6 * body_bytes);
}

std::size_t job_memory_max(std::size_t body_bytes) {
    return std::max(body_memory_floor, 3 * body_bytes);
}

}  // namespace drover::agent
