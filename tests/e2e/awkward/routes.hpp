// Lists the HTTP API routes, each with a valid sample request, and the candidate query parameters.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace drover::agent::awkward {

// A valid request for one route. The target and body may contain placeholders such as <alloc>,
// which TargetCluster expands.
struct Sample {
    std::string method;
    std::string pattern;  // for example "/v1/job/:job/scale"
    std::string target;
    unsigned status{};   // expected status of the valid request; 0 accepts any
    bool may_wait{};     // a parameter controls how long the response takes
    std::string type{};  // see fields_of()
    std::string body{};

    [[nodiscard]] std::string route() const { return method + " " + pattern; }
};

// Returns at least one sample per route. Throws if samples.tsv names an unknown route.
[[nodiscard]] std::vector<Sample> all_samples();
[[nodiscard]] std::set<std::string> all_parameters();

}  // namespace drover::agent::awkward
