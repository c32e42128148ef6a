// Measures a permission check with 100 policies of ten rules each. A list makes one check per item.
#include <benchmark/benchmark.h>

#include <string>
#include <vector>

#include "engine/policy/permissions.hpp"

namespace drover::acl {
namespace {

constexpr int policy_count = 100, rules_each = 10;

// Builds a rule's name by replacing # in the pattern with the rule's number.
std::string numbered(std::string pattern, int number) {
    return pattern.replace(pattern.find('#'), 1, std::to_string(number));
}

std::vector<std::string> texts(const std::string& pattern) {
    std::vector<std::string> texts;
    for (int policy = 0; policy < policy_count; ++policy) {
        std::string& text = texts.emplace_back();
        for (int rule = 0; rule < rules_each; ++rule) {
            const std::string name = numbered(pattern, policy * rules_each + rule);
            text += "namespace \"" + name + "\" {\n  policy = \"read\"\n  variables { path \"" +
                    name + "/*\" { capabilities = [\"read\"] } }\n}\n";
        }
    }
    return texts;
}

std::vector<Policy> parsed(const std::vector<std::string>& texts) {
    std::vector<Policy> policies;
    for (const std::string& text : texts) policies.push_back(parse_stored_policy(text).value());
    return policies;
}

void check_namespace(benchmark::State& run, const std::string& pattern, const std::string& name) {
    const Permissions permissions{parsed(texts(pattern))};
    for (auto _ : run) {
        benchmark::DoNotOptimize(permissions.allows(name, NamespaceCapability::read_job));
    }
}
BENCHMARK_CAPTURE(check_namespace, by_name, "production-team-#", "production-team-517");
BENCHMARK_CAPTURE(check_namespace, by_beginning, "production-team-#-*", "production-team-517-web");
BENCHMARK_CAPTURE(check_namespace, by_ending, "*-production-team-#", "web-production-team-517");
BENCHMARK_CAPTURE(check_namespace, by_no_rule, "production-team-#-*", "production-team-x-web");

void check_variable(benchmark::State& run, const std::string& pattern, const std::string& name) {
    const Permissions permissions{parsed(texts(pattern))};
    const std::string path = name + "/password";
    for (auto _ : run) {
        benchmark::DoNotOptimize(permissions.allows_variable(name, path, VariableCapability::read));
    }
}
BENCHMARK_CAPTURE(check_variable, by_name, "production-team-#", "production-team-517");
BENCHMARK_CAPTURE(check_variable, by_beginning, "production-team-#-*", "production-team-517-web");
BENCHMARK_CAPTURE(check_variable, by_ending, "*-production-team-#", "web-production-team-517");

void merge(benchmark::State& run) {
    const std::vector<Policy> policies = parsed(texts("production-team-#-*"));
    for (auto _ : run) benchmark::DoNotOptimize(Permissions{policies});
}
BENCHMARK(merge)->Unit(benchmark::kMicrosecond);

void parse(benchmark::State& run) {
    const std::vector<std::string> all = texts("production-team-#-*");
    for (auto _ : run) benchmark::DoNotOptimize(parsed(all));
}
BENCHMARK(parse)->Unit(benchmark::kMicrosecond);

}  // namespace
}  // namespace drover::acl
