// Tests how the router selects a row and a body rule, without an agent.
#include "agent/api/routing/router.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>

#include "agent/api/routes/routes.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent {
namespace {

const std::string some_uuid = "0191e9b4-3df9-7000-8000-000000000000";

io::HttpRequest request_to(const std::string& method, const std::string& path) {
    io::HttpRequest request;
    request.method = method;
    request.path = path;
    request.segments = io::parse_http_target(path).value().segments;
    return request;
}

TEST(RouteTable, the_most_specific_pattern_wins_in_any_order_of_the_rows) {
    Routes rows{
        {on_get, "/v1/a/{id+}", Rejection{}},       {on_write, "/v1/a/{id+}/plan", Rejection{}},
        {on_write, "/v1/a/{id+}/run", Rejection{}}, {on_any, "/v1/a/{id+}/run", NextPattern{}},
        {on_get, "/v1/b/*", Rejection{}},           {on_get, "/v1/b/self", Rejection{}},
        {on_get, "/v1/b/{id}", Rejection{}},        {on_get, "/v1/b/{id:uuid}", Rejection{}},
        {on_get, "/v1/b/{id}/", Rejection{}}};
    struct Case {
        std::string method, path, pattern;
    };
    const std::vector<Case> cases{{"HEAD", "/v1/a/x/y/", "/v1/a/{id+}"},
                                  {"GET", "/v1/a/plan", "/v1/a/{id+}"},
                                  {"POST", "/v1/a/x/y/plan", "/v1/a/{id+}/plan"},
                                  {"GET", "/v1/a/x/plan", "none"},
                                  {"GET", "/v1/a/x%2Fplan", "/v1/a/{id+}"},
                                  {"GET", "/v1/a/x/run", "/v1/a/{id+}"},
                                  {"PATCH", "/v1/a/x", "none"},
                                  {"GET", "/v1/a", "none"},
                                  {"GET", "/v1/b", "/v1/b/*"},
                                  {"GET", "/v1/b/x/y", "/v1/b/*"},
                                  {"GET", "/v1/b/self", "/v1/b/self"},
                                  {"GET", "/v1/b/x", "/v1/b/{id}"},
                                  {"GET", "/v1/b/" + some_uuid, "/v1/b/{id:uuid}"},
                                  {"GET", "/v1/b/self/", "/v1/b/{id}/"}};
    for (int round = 0; round < 2; ++round) {
        const Router router{rows};
        for (const auto& [method, path, pattern] : cases) {
            const Route* const row = router.find(request_to(method, path));
            EXPECT_EQ(row == nullptr ? "none" : row->pattern, pattern) << method << " " << path;
        }
        std::ranges::reverse(rows);
    }
}

TEST(RouteTable, parameters_are_decoded_and_joined) {
    const PathPattern pattern{"/v1/a/{id+}/of/{owner:uuid}"};
    EXPECT_EQ(pattern.parameters_in(request_to("GET", "/v1/a/x%20y/of/of/" + some_uuid).segments),
              (std::vector<std::string>{"x y/of", raw_id(some_uuid).value()}));
}

TEST(RouteTable, no_row_is_hidden_by_another) {
    const Routes table = all_routes();
    const Router router{table};
    for (const Route& row : table) {
        if (std::holds_alternative<NextPattern>(row.handler)) continue;
        std::string path;
        for (const std::string_view part : split(row.pattern.substr(1), '/')) {
            const std::string parameter = part.ends_with(":uuid}") ? some_uuid : "x";
            path += part == "*" ? "/x/y/z"
                                : "/" + (part.starts_with('{') ? parameter : std::string{part});
        }
        const auto reaches = [&](const char* method) {
            const Route* const found = router.find(request_to(method, path));
            return found != nullptr && found->pattern == row.pattern &&
                   found->methods == row.methods;
        };
        EXPECT_TRUE(std::ranges::any_of(std::array{"GET", "POST", "DELETE", "PATCH"}, reaches))
            << row.pattern;
    }
}

TEST(RouteTable, a_body_rule_also_holds_below_its_row_and_for_other_methods) {
    const Router router{all_routes()};
    const auto rule = [&](const char* method, const char* path) {
        const BodyRule found = router.body_rule_for(request_to(method, path));
        return std::to_string(found.bytes_max >> 10) + " KiB " +
               (found.is_open ? "open" : joined(found.one_of, " "));
    };
    EXPECT_EQ(rule("GET", "/v1/jobs"), "96 KiB open");
    EXPECT_EQ(rule("DELETE", "/v1/jobs/unknown"), "32768 KiB register-job");
    EXPECT_EQ(rule("PUT", "/v1/jobs/statuses"), "1024 KiB ");
    EXPECT_EQ(rule("PUT", "/v1/acl/login"), "96 KiB open");
    EXPECT_EQ(rule("PUT", "/v1/job/web/plan"), "32768 KiB register-job plan-job");
    EXPECT_EQ(rule("DELETE", "/v1/job/web"), "1024 KiB ");
    EXPECT_EQ(rule("PUT", "/v1/unknown"), "1024 KiB ");
}

}  // namespace
}  // namespace drover::agent
