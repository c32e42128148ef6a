// The routes of the HTTP API, each with a good request, and the parameters that the agent reads.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace drover::agent::awkward {

// Target and body may hold names such as <alloc>, which Subject fills in.
struct Sample {
    std::string method;
    std::string pattern;  // as "/v1/job/:job/scale"
    std::string target;
    unsigned status{};   // that the good request gets; 0: any
    bool may_wait{};     // its answer may take as long as a parameter says
    std::string type{};  // see fields_of()
    std::string body{};

    [[nodiscard]] std::string route() const { return method + " " + pattern; }
};

// At least one for each route. Throws where samples.tsv names a route that does not exist.
[[nodiscard]] std::vector<Sample> all_samples();
[[nodiscard]] std::set<std::string> all_parameters();

}  // namespace drover::agent::awkward
