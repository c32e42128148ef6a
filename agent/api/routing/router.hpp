// Selects the row of the route table for a request. The most specific pattern that matches the path
// decides, and the method selects among that pattern's rows. An unknown path therefore gets 404
// before a wrong method gets 405.
#pragma once

#include <map>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/api/routing/path_pattern.hpp"
#include "agent/api/routing/route.hpp"

namespace drover::agent {

// Thread-safe, because it never changes.
class Router {
public:
    explicit Router(const Routes& routes);

    // The path must be canonical: it has no empty segment, "." or "..".
    void dispatch(const ExchangePtr& exchange) const;
    // Returns the row that dispatch() would run, or null if it would answer 404 or 405 itself.
    [[nodiscard]] const Route* find(const io::HttpRequest& request) const;

    // The rule comes from the most specific row with a body, at or above the request's path. It
    // also holds for unknown paths and methods, so 403 and 413 come before 404 and 405.
    [[nodiscard]] BodyRule body_rule_for(const io::HttpRequest& request) const;

private:
    struct Row {
        Route route;
        PathPattern pattern;
    };
    struct Selection {
        const Row* row = nullptr;
        bool is_path_known = false;
    };
    // The first segment of a path, and below /v1 also the second. Both are words in every pattern.
    using Root = std::pair<std::string_view, std::string_view>;

    [[nodiscard]] std::span<const Row> rows_near(const io::HttpRequest& request) const;
    [[nodiscard]] static Selection select(std::span<const Row> rows,
                                          const io::HttpRequest& request);
    [[nodiscard]] static std::vector<std::string_view> job_rights(std::span<const Row> rows,
                                                                  std::string_view last_segment);

    // Each list is sorted by precedence, and the rows of one pattern are adjacent.
    std::map<Root, std::vector<Row>> rows_;
};

// Answers 404 with an empty body, as Nomad does for a path outside all of its routes.
void answer_unknown_path(const Exchange& exchange);

}  // namespace drover::agent
