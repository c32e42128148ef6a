#include "agent/api/routing/router.hpp"

#include <algorithm>
#include <tuple>

#include "agent/rpc/login_calls.hpp"
#include "engine/base/match.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent {
namespace {

static_assert(open_body_bytes_max == login::call_bytes_max);

MethodSet method_of(const io::HttpRequest& request) {
    const std::string_view method = request.method;
    if (method == "GET" || method == "HEAD") return on_get;
    if (method == "PUT") return on_put;
    if (method == "POST") return on_post;
    return method == "DELETE" ? on_delete : on_other;
}

template <class Segments>
std::pair<std::string_view, std::string_view> root_of(const Segments& segments) {
    if (segments.empty()) return {};
    if (segments.size() < 2 || segments[0] != "v1") return {segments[0], std::string_view{}};
    return {segments[0], segments[1]};
}

}  // namespace

Router::Router(const Routes& routes) {
    for (const Route& route : routes) {
        const Root root = root_of(split(route.pattern, '/', EmptyParts::skip));
        rows_[root].push_back({route, PathPattern{route.pattern}});
    }
    // `on_any` is the largest set, so such a row gets the methods that its pattern's others leave.
    const auto precedence = [](const Row& row) {
        return std::tie(row.pattern, row.route.pattern, row.route.methods);
    };
    for (auto& [root, rows] : rows_) {
        std::ranges::sort(
            rows, [&](const Row& a, const Row& b) { return precedence(a) < precedence(b); });
    }
}

std::span<const Router::Row> Router::rows_near(const io::HttpRequest& request) const {
    const auto found = rows_.find(root_of(request.segments));
    if (found == rows_.end()) return {};
    return found->second;
}

Router::Selection Router::select(std::span<const Row> rows, const io::HttpRequest& request) {
    const MethodSet method = method_of(request);
    const Row* matched = nullptr;  // by its path alone
    for (const Row& row : rows) {
        if (matched != nullptr && row.route.pattern != matched->route.pattern) break;
        if (!row.pattern.matches(request)) continue;
        matched = &row;
        if ((row.route.methods & method) == 0) continue;
        if (!std::holds_alternative<NextPattern>(row.route.handler)) return {&row, true};
        matched = nullptr;
    }
    return {nullptr, matched != nullptr};
}

const Route* Router::find(const io::HttpRequest& request) const {
    const Row* const row = select(rows_near(request), request).row;
    return row == nullptr ? nullptr : &row->route;
}

void Router::dispatch(const ExchangePtr& exchange) const {
    const io::HttpRequest& request = exchange->request();
    const std::span<const Row> rows = rows_near(request);
    if (rows.empty()) return answer_unknown_path(*exchange);
    const auto [row, is_path_known] = select(rows, request);
    if (row == nullptr) return is_path_known ? exchange->invalid_method() : exchange->fail(404, "");
    std::vector<std::string> parameters = row->pattern.parameters_in(request.segments);
    const auto parameter = [&parameters](std::size_t at) {
        return at < parameters.size() ? std::move(parameters[at]) : std::string{};
    };
    std::visit(Match{[&](PlainHandler handle) { handle(exchange); },
                     [&](UnaryHandler handle) { handle(exchange, parameter(0)); },
                     [&](BinaryHandler handle) { handle(exchange, parameter(0), parameter(1)); },
                     [&](Rejection error) { exchange->fail(error.status, error.text); },
                     [](NextPattern) {}},  // select() returns no such row
               row->route.handler);
}

// The last segment is either an operation or the end of a job's ID, so both rights count.
std::vector<std::string_view> Router::job_rights(std::span<const Row> rows,
                                                 std::string_view last_segment) {
    std::vector<std::string_view> rights{"register-job"};
    for (const auto& [route, pattern] : rows) {
        const PathPattern::Part& last = pattern.parts().back();
        if (route.is_endpoint() && route.body.sender == RouteBody::Sender::with_job_right &&
            last.kind == PathPattern::Kind::word && last.name == last_segment)
            rights.push_back(route.right);
    }
    return rights;
}

BodyRule Router::body_rule_for(const io::HttpRequest& request) const {
    using enum RouteBody::Sender;
    const MethodSet method = method_of(request);
    const auto& segments = request.segments;
    if ((method & (on_write | on_delete)) == 0 || segments.empty() || segments[0] != "v1")
        return {open_body_bytes_max, true};
    const std::span<const Row> rows = rows_near(request);
    for (const auto& [route, pattern] : rows) {
        const RouteBody& body = route.body;
        if (body.bytes_max == 0 || !pattern.matches_start_of(segments)) continue;
        if (body.sender == with_job_right && method == on_delete) break;  // it sends no job
        BodyRule rule{body.bytes_max, body.sender == unknown, {}, body.is_global};
        if (body.sender == with_right) rule.one_of = {route.right};
        if (body.sender == with_job_right) rule.one_of = job_rights(rows, segments.back());
        return rule;
    }
    return {small_body().bytes_max};
}

void answer_unknown_path(const Exchange& exchange) {
    exchange.responder().respond({404, {{"Content-Type", "text/plain; charset=utf-8"}}, {}});
}

}  // namespace drover::agent
